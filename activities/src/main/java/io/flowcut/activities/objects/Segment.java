package io.flowcut.activities.objects;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.workflows.config.ClassNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A few frames of a video with the objects that are seen in all of them: one training sample.
 *
 * @param frames indices of the frames, ascending, at least two; a still image is the same frame twice
 * @param objects none only in an image of background
 */
public record Segment(List<Integer> frames, List<SegmentObject> objects) {
    public Segment {
        frames = List.copyOf(frames);
        objects = List.copyOf(objects);
        if (frames.size() < 2) {
            throw new IllegalArgumentException("a segment needs two frames");
        }
        for (SegmentObject object : objects) {
            if (object.masks().size() != frames.size()) {
                throw new IllegalArgumentException("an object of a segment needs a mask in each frame");
            }
        }
    }

    /**
     * One object of a segment.
     *
     * @param score mean quality score of its masks, in [0, 1]
     * @param masks its mask in each frame of the segment
     * @param category the name of its class; null where it has none
     */
    public record SegmentObject(
            double score,
            List<Rle> masks,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String category) {
        public SegmentObject {
            masks = List.copyOf(masks);
            category = ClassNames.NONE.equals(category) ? null : category;
        }

        public SegmentObject(double score, List<Rle> masks) {
            this(score, masks, null);
        }

        /** The name of its class, which may be {@link ClassNames#NONE}. */
        public String className() {
            return category == null ? ClassNames.NONE : category;
        }

        /** Whether it is ground truth, or a person checked it. */
        @JsonIgnore
        public boolean isTrue() {
            return Scores.isChecked(score);
        }

        /** The object as a track through the segment's own frames, whose first is 0. */
        public Track asTrack(int id) {
            List<TrackMask> tracked = new ComputedList<>(masks.size(), i -> new TrackMask(i, masks.get(i), score));
            return new Track(id, score, tracked, category == null ? null : new TrackClass(category, null));
        }
    }
}
