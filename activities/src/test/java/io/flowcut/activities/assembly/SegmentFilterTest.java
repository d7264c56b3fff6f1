package io.flowcut.activities.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import org.junit.jupiter.api.Test;

class SegmentFilterTest {
    @Test
    void anObjectThatChangedItsShapeIsPairedOnlyWhereAPersonGaveItsIdentity() {
        List<Rle> masks =
                List.of(Rle.full(8, 8).placed(0, 0, 32, 8), Rle.full(3, 8).placed(6, 0, 32, 8));
        Segment found = new Segment(List.of(0, 1), List.of(new Segment.SegmentObject(0.9, masks)));
        Segment checked = new Segment(List.of(0, 1), List.of(new Segment.SegmentObject(1, masks)));
        assertThat(new SegmentFilter(AssemblyConfig.DEFAULT, false).process(found))
                .isEmpty();
        assertThat(new SegmentFilter(AssemblyConfig.DEFAULT, true).process(found))
                .isPresent();
        assertThat(new SegmentFilter(AssemblyConfig.DEFAULT, false).process(checked))
                .isPresent();
    }

    @Test
    void anObjectOfLowScoreIsKeptOnlyWhereBothFramesAreComplete() {
        List<Segment.SegmentObject> objects =
                List.of(new Segment.SegmentObject(0.1, List.of(Rle.full(8, 8), Rle.full(8, 8))));
        SegmentFilter filter = new SegmentFilter(AssemblyConfig.DEFAULT, false);
        filter.nextVideo(LabelledFrames.all(4), 1, List.of(new FrameRange(0, 2)));
        assertThat(filter.process(new Segment(List.of(1, 2), objects))).isEmpty();
        assertThat(filter.process(new Segment(List.of(0, 1), objects))).isPresent();
    }

    @Test
    void aTinyObjectThatMovedByMoreThanItsSizeIsKept() {
        List<Rle> masks =
                List.of(Rle.full(6, 4).placed(0, 0, 854, 480), Rle.full(6, 4).placed(9, 0, 854, 480));
        Segment segment = new Segment(List.of(0, 1), List.of(new Segment.SegmentObject(0.8, masks)));
        assertThat(new SegmentFilter(AssemblyConfig.DEFAULT, false).process(segment))
                .contains(segment);
    }
}
