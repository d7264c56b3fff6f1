package io.flowcut.activities.segment;

import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.segment.sam.RefinedTrack;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Joins the tracks that SAM has refined window by window. A track keeps the identity of the one that prompted it. Only where SAM's memory has decided what
 * an object is, the masks on both sides of the seam come first. Not thread-safe.
 */
public final class WindowJoin {
    /** The IoU from which masks on both sides of a seam show one object. */
    private static final double SAME = 0.4;

    private final MaskSpill spill;
    private final Set<Integer> cuts;
    private final List<Joined> all = new ArrayList<>();

    /** By the id of a prompt, the track that has last come from it. */
    private final Map<Integer, Joined> byPrompt = new HashMap<>();

    private List<End> ends = List.of();

    private record End(Joined track, Rle mask, boolean followed) {}

    private static final class Joined {
        private final MaskSpill.Builder masks;
        private final @Nullable TrackClass named;
        private double score;

        Joined(MaskSpill.Builder masks, @Nullable TrackClass named) {
            this.masks = masks;
            this.named = named;
        }
    }

    /** @param shots the first frame of each */
    public WindowJoin(List<Integer> shots, MaskSpill spill) {
        this.spill = spill;
        cuts = Set.copyOf(shots);
    }

    /** Takes the next frames of the video. */
    public void add(RefinedShot shot) {
        int first = shot.frames().first();
        Map<Integer, Joined> continued = cuts.contains(first) ? new HashMap<>() : acrossSeam(shot.tracks());
        Map<Integer, Joined> heirs = new HashMap<>();
        ends = new ArrayList<>();
        for (int i = 0; i < shot.tracks().size(); i++) {
            RefinedTrack refined = shot.tracks().get(i);
            Track piece = refined.track();
            Joined joined = Optional.ofNullable(continued.get(i))
                    .or(() -> Optional.ofNullable(byPrompt.get(piece.id()))
                            .filter(same -> !continued.containsValue(same)))
                    .orElseGet(() -> begin(piece));
            continued.put(i, joined);
            heirs.putIfAbsent(piece.id(), joined);
            piece.masks()
                    .forEach(mask -> joined.masks.add(new TrackMask(first + mask.frame(), mask.mask(), mask.score())));
            // A running mean leaves the score exactly as it is where all pieces have the same.
            joined.score +=
                    (piece.score() - joined.score) * ((double) piece.masks().size() / joined.masks.size());
            TrackMask.at(piece.masks(), shot.frames().size() - 1)
                    .ifPresent(last -> ends.add(new End(joined, last.mask(), refined.followed())));
        }
        byPrompt.putAll(heirs);
    }

    private Joined begin(Track piece) {
        Joined joined = new Joined(spill.builder(), piece.named());
        all.add(joined);
        return joined;
    }

    /** By the index of a piece, the track that it goes on with. */
    private Map<Integer, Joined> acrossSeam(List<RefinedTrack> pieces) {
        Map<Integer, Joined> continued = new HashMap<>();
        for (int i = 0; i < pieces.size(); i++) {
            RefinedTrack piece = pieces.get(i);
            TrackMask start = piece.track().masks().get(0);
            for (End end : ends) {
                if (start.frame() == 0
                        && (end.followed() || piece.followed())
                        && end.mask().iou(start.mask()) >= SAME
                        && !continued.containsValue(end.track())) {
                    continued.putIfAbsent(i, end.track());
                }
            }
        }
        return continued;
    }

    /** The tracks of the video; to be called once. */
    public List<Track> finish() {
        List<Track> tracks = new ArrayList<>();
        for (Joined one : all) {
            tracks.add(new Track(tracks.size() + 1, one.score, one.masks.build(), one.named));
        }
        return tracks;
    }
}
