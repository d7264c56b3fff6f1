package io.flowcut.activities.output;

import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The masks of a video as label maps. Where masks overlap, the smaller one is in front, and of equal ones that of the
 * lower label. The maps have 16 bits where a label needs them. Not thread-safe.
 */
public final class LayeredMasks {
    /** The highest label of an object. */
    public static final int MAX_LABEL = LabelMap.DEEP_VOID - 1;

    private static final Comparator<Map.Entry<Integer, Rle>> BACK_TO_FRONT = Comparator.comparingLong(
                    (Map.Entry<Integer, Rle> mask) -> mask.getValue().area())
            .thenComparing(Map.Entry::getKey)
            .reversed();

    private final int width;
    private final int height;
    private final MasksByFrame<Layer> frames;
    private final byte[] labels;
    private final byte @Nullable [] high;

    /** The masks of an object, whose label is from 1 to {@link #MAX_LABEL}. */
    public record Layer(int label, List<TrackMask> masks) {
        public Layer {
            if (label < 1 || label > MAX_LABEL) {
                throw new IllegalArgumentException("label " + label);
            }
        }
    }

    public LayeredMasks(int width, int height, List<Layer> layers) {
        this.width = width;
        this.height = height;
        frames = new MasksByFrame<>(layers, Layer::masks);
        labels = new byte[Math.multiplyExact(width, height)];
        high = layers.stream().anyMatch(layer -> layer.label() >= LabelMap.VOID) ? new byte[labels.length] : null;
    }

    /** What is seen of each of any number of masks of a frame, by the same rule; of equal ones the earlier is in front. */
    public static List<Rle> visible(List<Rle> masks) {
        List<Rle> visible = new ArrayList<>(masks);
        List<Integer> frontToBack = IntStream.range(0, masks.size())
                .boxed()
                .sorted(Comparator.comparingLong(i -> masks.get(i).area()))
                .toList();
        Rle covered = null;
        for (int i : frontToBack) {
            Rle mask = masks.get(i);
            visible.set(i, covered == null ? mask : mask.without(covered));
            covered = covered == null ? mask : covered.or(mask);
        }
        return visible;
    }

    /** Whether a frame has other labels than in other masks of the same video. It is painted only where its masks differ. */
    public boolean differs(LayeredMasks other, int frame) {
        if ((high == null) != (other.high == null)) {
            return true;
        }
        return !masks(frame).equals(other.masks(frame))
                && !(Arrays.equals(paint(frame).labels(), other.paint(frame).labels())
                        && Arrays.equals(high, other.high));
    }

    /** The masks of a frame with their labels. Equal lists give equal label maps. */
    public List<Map.Entry<Integer, Rle>> masks(int frame) {
        return frames.at(frame).stream()
                .map(seen -> Map.entry(seen.track().label(), seen.pixels()))
                .toList();
    }

    /** The labels of a frame; their array is used again by the next call. */
    public LabelMap paint(int frame) {
        return paint(frame, null);
    }

    /** The labels of a frame, in which the unseen pixels are void unless an object has them. */
    public LabelMap paint(int frame, @Nullable Rle unseen) {
        return paint(masks(frame), unseen, labels, high);
    }

    /** The labels of a frame's {@link #masks} in arrays of their own. Any thread may call this. */
    public LabelMap paintCopy(List<Map.Entry<Integer, Rle>> masks) {
        return paint(masks, null, new byte[labels.length], high == null ? null : new byte[labels.length]);
    }

    private LabelMap paint(
            List<Map.Entry<Integer, Rle>> masks, @Nullable Rle unseen, byte[] lowBytes, byte @Nullable [] highBytes) {
        List<Map.Entry<Integer, Rle>> sorted =
                masks.stream().sorted(BACK_TO_FRONT).toList();
        paint(sorted, unseen, lowBytes, 0);
        if (highBytes != null) {
            paint(sorted, unseen, highBytes, Byte.SIZE);
        }
        return new LabelMap(width, height, lowBytes, highBytes);
    }

    private static void paint(
            List<Map.Entry<Integer, Rle>> backToFront, @Nullable Rle unseen, byte[] plane, int shift) {
        Arrays.fill(plane, (byte) 0);
        if (unseen != null) {
            unseen.paint(plane, (byte) LabelMap.VOID);
        }
        backToFront.forEach(mask -> mask.getValue().paint(plane, (byte) (mask.getKey() >> shift)));
    }
}
