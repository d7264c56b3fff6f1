package io.flowcut.worker.review;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a person does to some tracks, as the page sends it.
 *
 * @param targets at most one for a video
 */
record Edit(Action action, List<Target> targets) {
    /** @param revision of the video as the person saw it */
    record Target(String video, String revision, List<Integer> tracks) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Accept.class, name = "accept"),
        @JsonSubTypes.Type(value = Delete.class, name = "delete"),
        @JsonSubTypes.Type(value = Name.class, name = "name"),
        @JsonSubTypes.Type(value = Join.class, name = "join"),
        @JsonSubTypes.Type(value = Split.class, name = "split"),
        @JsonSubTypes.Type(value = Cut.class, name = "cut"),
        @JsonSubTypes.Type(value = Swap.class, name = "swap"),
        @JsonSubTypes.Type(value = Complete.class, name = "complete")
    })
    sealed interface Action {
        /** Does it to the tracks of one video. */
        void apply(TrackEdits edits, List<Integer> tracks, Context context);
    }

    /**
     * What actions need besides tracks.
     *
     * @param classes those that the labels have
     * @param labelled the frames of this video that have labels
     */
    record Context(List<String> classes, LabelledFrames labelled) {}

    record Accept() implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            tracks.forEach(edits::accept);
        }
    }

    record Delete() implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            tracks.forEach(edits::delete);
        }
    }

    /** @param name {@code object} takes a person's name back */
    record Name(String name) implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            String category = among(context.classes(), name);
            tracks.forEach(track -> edits.name(track, category));
        }

        /** A name as the labels spell it. */
        static String among(List<String> classes, String name) {
            String given = name.strip();
            return Stream.concat(Stream.of(ClassNames.NONE), classes.stream())
                    .filter(given::equalsIgnoreCase)
                    .findFirst()
                    .orElseGet(() -> ClassNames.check(List.of(given), "name").get(0));
        }
    }

    record Join() implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            edits.join(tracks);
        }
    }

    record Split(int frame) implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            tracks.forEach(track -> edits.split(track, frame));
        }
    }

    record Cut(int first, int end) implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            tracks.forEach(track -> edits.cut(track, first, end));
        }
    }

    record Swap(int frame) implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            edits.swap(tracks, frame);
        }
    }

    /** Says that no object is missing in some frames, or takes that back. */
    record Complete(int first, int end, boolean complete) implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            int from = Math.max(first, context.labelled().first());
            int to = Math.min(end, context.labelled().end());
            if (from >= to) {
                throw FlowCutException.badInput("the marked range", "it has no labelled frame");
            }
            if (complete) {
                edits.markComplete(new FrameRange(from, to));
            } else {
                edits.markIncomplete(List.of(new FrameRange(from, to)));
            }
        }
    }
}
