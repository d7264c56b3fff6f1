package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Segment;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SegmentBuilderTest {
    private final List<Segment> segments = new ArrayList<>();

    @Test
    void pairsFramesUpToTheGap() {
        run(new MatchingConfig(3, 0.5, 40, 1, 0, 0), 0, 5);
        assertThat(segments)
                .extracting(Segment::frames)
                .containsExactlyInAnyOrder(
                        List.of(0, 1),
                        List.of(0, 2),
                        List.of(0, 3),
                        List.of(1, 2),
                        List.of(1, 3),
                        List.of(1, 4),
                        List.of(2, 3),
                        List.of(2, 4),
                        List.of(3, 4));
        assertThat(segments)
                .allSatisfy(segment -> assertThat(segment.objects())
                        .singleElement()
                        .satisfies(object -> assertThat(object.score()).isEqualTo(0.8)));
    }

    @Test
    void dropsPairsWithoutAMatch() {
        run(new MatchingConfig(3, 0.5, 40, 1, 0, 0), 8, 5);
        assertThat(segments).isEmpty();
    }

    @Test
    void keepsOnlyThePairsOfEachObjectThatMatch() {
        SegmentBuilder builder = new SegmentBuilder(new MatchingConfig(1, 0.5, 40, 1, 0, 0), segments::add);
        builder.add(Scene.frame(0, Scene.box(0, 0), Scene.box(60, 40)));
        builder.add(Scene.frame(1, Scene.box(61, 40), Scene.box(0, 60), Scene.box(1, 1)));
        assertThat(segments).hasSize(1);
        assertThat(segments.get(0).objects())
                .extracting(Segment.SegmentObject::masks)
                .containsExactly(
                        List.of(Scene.box(0, 0), Scene.box(1, 1)), List.of(Scene.box(60, 40), Scene.box(61, 40)));
    }

    @Test
    void refusesAHoleInTheVideo() {
        SegmentBuilder builder = new SegmentBuilder(MatchingConfig.DEFAULT, segments::add);
        builder.add(Scene.frame(0));
        FrameObjects later = Scene.frame(2);
        assertThatThrownBy(() -> builder.add(later)).isInstanceOf(IllegalArgumentException.class);
    }

    private void run(MatchingConfig config, int step, int frames) {
        SegmentBuilder builder = new SegmentBuilder(config, segments::add);
        for (int t = 0; t < frames; t++) {
            builder.add(Scene.frame(t, Scene.box(step * t, 20)));
        }
    }
}
