package io.flowcut.activities.objects;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One object through a video.
 *
 * @param id from 1, unique in the video, the same in masks, JSON and report
 * @param score quality score in [0, 1]
 * @param masks at least one, by frame, at most one a frame
 * @param named its class; null where it has none
 * @param parent the id of the track that ended by dividing into this and others; 0 where there is none. {@link Lineage} keeps it right.
 */
public record Track(
        int id,
        double score,

        @JsonDeserialize(using = MaskSpill.Deserializer.class)
        List<TrackMask> masks,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TrackClass named,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int parent) {
    public Track {
        // Those of a spill cannot change, and were checked when they were added.
        boolean spilled = masks instanceof MaskSpill.Paged;
        masks = spilled ? masks : List.copyOf(masks);
        if (id < 1 || masks.isEmpty()) {
            throw new IllegalArgumentException("a track needs an id from 1 and a mask");
        }
        for (int i = 1; !spilled && i < masks.size(); i++) {
            if (masks.get(i - 1).frame() >= masks.get(i).frame()) {
                throw new IllegalArgumentException("masks of track " + id + " are not in the order of frames");
            }
        }
    }

    public Track(int id, double score, List<TrackMask> masks, @Nullable TrackClass named) {
        this(id, score, masks, named, 0);
    }

    public Track(int id, double score, List<TrackMask> masks) {
        this(id, score, masks, null);
    }

    /** The name of its class, which may be {@link ClassNames#NONE}. */
    public String className() {
        return named == null ? ClassNames.NONE : named.name();
    }

    /** Whether it may show an object of a class: it has that class, or none. */
    public boolean mayBeOfClass(String name) {
        return named == null || named.name().equals(name);
    }

    /** This track under another number, and without a parent, whose number may change too. */
    public Track numbered(int number) {
        return new Track(number, score, masks, named);
    }

    public Track with(List<TrackMask> others) {
        return new Track(id, score, others, named, parent);
    }

    public Track scored(double other) {
        return new Track(id, other, masks, named, parent);
    }

    public Track childOf(int other) {
        return other == parent ? this : new Track(id, score, masks, named, other);
    }

    /** The frames from its first to its last one. */
    public FrameRange span() {
        return new FrameRange(masks.get(0).frame(), masks.getLast().frame() + 1);
    }
}
