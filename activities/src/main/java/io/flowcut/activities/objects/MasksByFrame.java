package io.flowcut.activities.objects;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Finds the masks that the tracks of a video have in a frame, without holding any. Thread-safe. */
public final class MasksByFrame<T> {
    /** Frames that share a list of tracks. */
    private static final int BLOCK = 256;

    private final Map<Integer, List<Span<T>>> blocks = new HashMap<>();

    /** @param index of the track among all */
    public record Seen<T>(int index, T track, TrackMask mask) {

        public int frame() {
            return mask.frame();
        }

        public Rle pixels() {
            return mask.mask();
        }
    }

    private record Span<T>(int index, T track, List<TrackMask> masks, int first, int last) {}

    /** @param masksOf gives the masks of a track in the order of their frames */
    public MasksByFrame(List<T> tracks, Function<T, List<TrackMask>> masksOf) {
        for (int i = 0; i < tracks.size(); i++) {
            List<TrackMask> masks = masksOf.apply(tracks.get(i));
            if (masks.isEmpty()) {
                continue;
            }
            int last = masks.getLast().frame();
            Span<T> span = new Span<>(i, tracks.get(i), masks, masks.get(0).frame(), last);
            for (int block = span.first() / BLOCK; block <= span.last() / BLOCK; block++) {
                blocks.computeIfAbsent(block, none -> new ArrayList<>(2)).add(span);
            }
        }
    }

    /** The masks of a frame, in the order of their tracks. */
    public List<Seen<T>> at(int frame) {
        List<Seen<T>> seen = new ArrayList<>();
        for (Span<T> span : blocks.getOrDefault(frame / BLOCK, List.of())) {
            if (span.first() <= frame && frame <= span.last()) {
                TrackMask mask = span.masks().get(TrackMask.before(span.masks(), frame));
                if (mask.frame() == frame) {
                    seen.add(new Seen<>(span.index(), span.track(), mask));
                }
            }
        }
        return seen;
    }
}
