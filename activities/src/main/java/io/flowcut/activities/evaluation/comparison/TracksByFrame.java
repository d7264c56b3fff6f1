package io.flowcut.activities.evaluation.comparison;

import io.flowcut.activities.evaluation.frames.FrameInstance;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.MasksByFrame;
import java.util.List;
import java.util.Map;

/** The tracks of one video of a dataset, as the objects of each frame at a size. */
final class TracksByFrame {
    private final MasksByFrame<LabelledTrack> masks;
    private final Map<Integer, String> classes;
    private final FrameSize size;

    TracksByFrame(LabelledDataset dataset, LabelledVideo video, FrameSize size) {
        masks = new MasksByFrame<>(dataset.tracks(video), LabelledTrack::masks);
        classes = dataset.categoryNames();
        this.size = size;
    }

    List<FrameInstance> objects(int frame) {
        return at(frame, /* crowd= */ false);
    }

    List<FrameInstance> crowds(int frame) {
        return at(frame, /* crowd= */ true);
    }

    private List<FrameInstance> at(int frame, boolean crowd) {
        return masks.at(frame).stream()
                .filter(seen -> seen.track().crowd() == crowd)
                .map(seen -> FrameInstance.of(
                        seen.track().id(),
                        classes.get(seen.track().category()),
                        seen.mask().score(),
                        seen.pixels().resized(size.width(), size.height())))
                .filter(instance -> !instance.box().isEmpty())
                .toList();
    }
}
