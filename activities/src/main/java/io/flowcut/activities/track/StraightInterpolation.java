package io.flowcut.activities.track;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Interpolates masks without optical flow: the object moves in a straight line, and its shape changes as {@link MaskBlend} says. */
public final class StraightInterpolation {
    private StraightInterpolation() {}

    /**
     * The masks of the labelled frames between key frames. Nothing is interpolated across a cut, or next to an empty mask.
     *
     * @param shots the first frame of each shot
     */
    public static NavigableMap<Integer, Rle> between(
            NavigableMap<Integer, Rle> keys, LabelledFrames labelled, List<Integer> shots) {
        NativeLibraries.load();
        NavigableMap<Integer, Rle> masks = new TreeMap<>();
        keys.forEach((first, from) -> {
            Map.Entry<Integer, Rle> next = keys.higherEntry(first);
            if (next == null || from.area() == 0 || next.getValue().area() == 0) {
                return;
            }
            int last = next.getKey();
            if (shots.stream().noneMatch(cut -> first < cut && cut <= last)) {
                MaskBlend blend = new MaskBlend(from, next.getValue());
                for (int i = labelled.before(first + 1); i < labelled.before(last); i++) {
                    int frame = labelled.frame(i);
                    masks.put(frame, blend.at((double) (frame - first) / (last - first), new double[2], FlowPair.NONE));
                }
            }
        });
        masks.values().removeIf(mask -> mask.area() == 0);
        return masks;
    }
}
