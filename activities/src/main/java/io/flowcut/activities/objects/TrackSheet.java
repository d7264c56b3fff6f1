package io.flowcut.activities.objects;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Tracks that are written frame by frame, under their ids. Not thread-safe. */
public final class TrackSheet {
    private final MaskSpill spill;
    private final Map<Integer, MaskSpill.Builder> rows = new TreeMap<>();
    private final Map<Integer, TrackClass> classes = new HashMap<>();

    public TrackSheet(MaskSpill spill) {
        this.spill = spill;
    }

    /** Adds a mask of a later frame than all that the track has, unless it is empty. The first class that is not null stays. */
    public void add(int id, @Nullable TrackClass named, TrackMask mask) {
        if (mask.mask().area() > 0) {
            rows.computeIfAbsent(id, none -> spill.builder()).add(mask);
            classes.computeIfAbsent(id, none -> named);
        }
    }

    public boolean has(int id) {
        return rows.containsKey(id);
    }

    /** By id, each with the mean score of its masks; called once. */
    public List<Track> tracks() {
        List<Track> tracks = new ArrayList<>();
        rows.forEach((id, row) ->
                tracks.add(new Track(id, Math.min(1, row.scores() / row.size()), row.build(), classes.get(id))));
        return tracks;
    }
}
