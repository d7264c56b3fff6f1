package io.flowcut.worker.review;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.flowcut.activities.dataset.correction.TrackEdits;
import io.flowcut.activities.mask.Rle;
import io.flowcut.workflows.config.ClassNames;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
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
        @JsonSubTypes.Type(value = Draw.class, name = "draw")
    })
    sealed interface Action {
        /** Does it to the tracks of one video. */
        void apply(TrackEdits edits, List<Integer> tracks, Context context);
    }

    /**
     * What actions need besides tracks.
     *
     * @param classes those that the labels have
     * @param drawn gives the masks of a propagation in this video
     */
    record Context(List<String> classes, Function<String, Map<Integer, Rle>> drawn) {}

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
            String given = name.strip();
            String category = Stream.concat(Stream.of(ClassNames.NONE), context.classes().stream())
                    .filter(given::equalsIgnoreCase)
                    .findFirst()
                    .orElseGet(() -> ClassNames.check(List.of(given), "name").get(0));
            tracks.forEach(track -> edits.name(track, category));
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

    /** Gives a track the masks of a propagation; without a track they are a new one. */
    record Draw(String propagation) implements Action {
        @Override
        public void apply(TrackEdits edits, List<Integer> tracks, Context context) {
            Map<Integer, Rle> masks = context.drawn().apply(propagation);
            if (tracks.isEmpty()) {
                edits.add(masks);
            } else {
                edits.mend(tracks.get(0), masks);
            }
        }
    }
}
