package io.flowcut.activities.matching;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.ClassNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One object through a video.
 *
 * @param id from 1, unique in the video, the same in masks, JSON and report
 * @param score quality score in [0, 1]
 * @param masks at least one, by frame, at most one a frame
 * @param named its class; null where it has none
 */
public record Track(
        int id,
        double score,
        List<TrackMask> masks,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TrackClass named) {
    public Track {
        masks = List.copyOf(masks);
        if (id < 1 || masks.isEmpty()) {
            throw new IllegalArgumentException("a track needs an id from 1 and a mask");
        }
        for (int i = 1; i < masks.size(); i++) {
            if (masks.get(i - 1).frame() >= masks.get(i).frame()) {
                throw new IllegalArgumentException("masks of track " + id + " are not in the order of frames");
            }
        }
    }

    /** A track without a class. */
    public Track(int id, double score, List<TrackMask> masks) {
        this(id, score, masks, null);
    }

    /** The name of its class, which may be {@link ClassNames#NONE}. */
    public String className() {
        return named == null ? ClassNames.NONE : named.name();
    }

    /** A track through a view as one through the whole video; empty where all of it is hidden. */
    public Optional<Track> inWhole(View view) {
        List<TrackMask> all = new ArrayList<>(masks.size());
        for (TrackMask mask : masks) {
            Rle pixels = view.inWhole(mask.mask(), mask.frame());
            if (pixels.area() > 0 || mask.mask().area() == 0) {
                view.span(mask.frame()).forEach(frame -> all.add(new TrackMask(frame, pixels, mask.score())));
            }
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(new Track(id, score, all, named));
    }
}
