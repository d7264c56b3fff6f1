package io.flowcut.activities.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Tracks that are written frame by frame, under their ids. Not thread-safe. */
public final class TrackSheet {
    private final MaskSpill spill;
    private final Map<Integer, Row> rows = new TreeMap<>();

    private static final class Row {
        private final MaskSpill.Builder masks;
        private @Nullable TrackClass named;
        private double scores;
        private int count;

        Row(MaskSpill spill) {
            masks = spill.builder();
        }
    }

    public TrackSheet(MaskSpill spill) {
        this.spill = spill;
    }

    /** Adds a mask of a later frame than all that the track has, unless it is empty. The first class that is not null stays. */
    public void add(int id, @Nullable TrackClass named, TrackMask mask) {
        if (mask.mask().area() > 0) {
            Row row = rows.computeIfAbsent(id, none -> new Row(spill));
            row.named = row.named == null ? named : row.named;
            row.masks.add(mask);
            row.scores += mask.score();
            row.count++;
        }
    }

    public boolean has(int id) {
        return rows.containsKey(id);
    }

    /** By id, each with the mean score of its masks; called once. */
    public List<Track> tracks() {
        List<Track> tracks = new ArrayList<>();
        rows.forEach((id, row) ->
                tracks.add(new Track(id, Math.min(1, row.scores / row.count), row.masks.build(), row.named)));
        return tracks;
    }
}
