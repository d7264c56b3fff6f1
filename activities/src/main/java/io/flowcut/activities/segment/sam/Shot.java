package io.flowcut.activities.segment.sam;

import com.google.common.primitives.Ints;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.track.MaskInterpolation;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Frames in a row without a cut, with what FlowCut found in them. Frames count from the first of these.
 *
 * @param size of the images that SAM gets
 * @param motions of each frame
 * @param tokens by frame, those that have objectness
 */
public record Shot(ShotTracks given, FrameSize size, List<Motion> motions, Map<Integer, FrameTokens> tokens) {
    /** Frames from one key frame to the next. */
    private static final int STRIDE = 4;

    /** Share of the frame below which the objectness network misses an object. */
    private static final double SMALL = 0.005;

    int frames() {
        return given.frames().size();
    }

    /** The first and the last frame are among them. They are counted in the video, so that those with objectness are too. */
    NavigableSet<Integer> keyFrames(SamQuality quality) {
        return IntStream.range(0, frames())
                .filter(t -> quality == SamQuality.FULL
                        || (given.frames().first() + t) % STRIDE == 0
                        || t == 0
                        || t == frames() - 1)
                .boxed()
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A mask of the video at the size of SAM's images. */
    Rle reduced(Rle mask) {
        return mask.resized(size.width(), size.height());
    }

    /**
     * The masks of an object in all frames, at the size of the video.
     *
     * @param segmented its masks in some frames; empty ones where SAM does not see it
     */
    NavigableMap<Integer, Rle> interpolate(NavigableMap<Integer, Rle> segmented) {
        List<Rle> masks = List.copyOf(segmented.values());
        List<TrackMask> seen = IntStream.range(0, masks.size())
                .mapToObj(key -> new TrackMask(key, masks.get(key), 1))
                .filter(mask -> mask.mask().area() > 0)
                .map(mask -> mask.with(Specks.withoutPinholes(mask.mask())))
                .toList();
        Rle ofVideo = given.tracks().get(0).masks().get(0).mask();
        NavigableMap<Integer, Rle> all = new TreeMap<>();
        try (MaskSpill spill = MaskSpill.temporary()) {
            new MaskInterpolation(Ints.toArray(segmented.keySet()), new BitSet(), frames(), 1)
                            .process(
                                    seen.isEmpty() ? List.of() : List.of(new Track(1, 1, seen)),
                                    motions.iterator()::next,
                                    spill)
                            .stream()
                            .flatMap(track -> track.masks().stream())
                            .forEach(mask ->
                                    all.put(mask.frame(), mask.mask().resized(ofVideo.width(), ofVideo.height())));
        }
        return all;
    }

    /** The mean objectness under the masks of something; empty if that is not known. */
    OptionalDouble objectness(IntFunction<Optional<Rle>> masks) {
        return tokens.entrySet().stream()
                .flatMapToDouble(frame -> masks.apply(frame.getKey()).stream()
                        .filter(Shot::isLarge)
                        .mapToDouble(frame.getValue()::objectnessUnder))
                .average();
    }

    static boolean isLarge(Rle mask) {
        return mask.area() >= SMALL * mask.width() * mask.height();
    }
}
