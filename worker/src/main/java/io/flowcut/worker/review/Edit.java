package io.flowcut.worker.review;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.StraightInterpolation;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
        @JsonSubTypes.Type(value = Restore.class, name = "restore"),
        @JsonSubTypes.Type(value = RestoreConfirmed.class, name = "restore-confirmed"),
        @JsonSubTypes.Type(value = Name.class, name = "name"),
        @JsonSubTypes.Type(value = Join.class, name = "join"),
        @JsonSubTypes.Type(value = Split.class, name = "split"),
        @JsonSubTypes.Type(value = Cut.class, name = "cut"),
        @JsonSubTypes.Type(value = Swap.class, name = "swap"),
        @JsonSubTypes.Type(value = Draw.class, name = "draw"),
        @JsonSubTypes.Type(value = Complete.class, name = "complete")
    })
    sealed interface Action {}

    record Accept() implements Action {}

    record Delete() implements Action {}

    /** Takes back the corrections of some tracks, or without tracks the deletions of a video. */
    record Restore() implements Action {}

    /** Takes back the corrections of some tracks, after the person has answered the {@link Question}. */
    record RestoreConfirmed() implements Action {}

    /** @param name {@code object} takes a person's name back */
    record Name(String name) implements Action {}

    record Join() implements Action {}

    record Split(int frame) implements Action {}

    record Cut(int first, int end) implements Action {}

    record Swap(int frame) implements Action {}

    /**
     * Saves masks that a person drew, as those of a {@link Marked} object.
     *
     * @param name the class of a new track, or empty
     * @param first from this frame to before the end, masks are interpolated between the drawn ones and those that a fixed track has at both ends
     */
    record Draw(Marked.Kind purpose, List<ClickTool.Strokes> frames, String name, int first, int end)
            implements Action {
        void apply(TrackEdits edits, OpenVideo video, List<Integer> tracks, List<String> classes, ClickTool clicks) {
            if (frames.isEmpty() || tracks.size() != (purpose == Marked.Kind.ADD ? 0 : 1)) {
                throw FlowCutException.badInput(
                        "the drawing", "it needs a frame, and one track unless it adds an object");
            }
            int track = tracks.isEmpty() ? 0 : tracks.getFirst();
            int fixed = purpose == Marked.Kind.MEND ? track : 0;
            NavigableMap<Integer, Rle> masks = new TreeMap<>();
            frames.forEach(strokes -> masks.put(strokes.frame(), clicks.drawn(video, fixed, strokes)));

            NavigableMap<Integer, Rle> keys = new TreeMap<>(masks);
            Stream.of(first, end - 1)
                    .flatMap(frame -> TrackMask.at(video.masks(fixed), frame).stream())
                    .forEach(mask -> keys.putIfAbsent(mask.frame(), mask.mask()));
            keys.keySet().removeIf(frame -> frame < first || frame >= end);
            Map<Integer, Rle> between = StraightInterpolation.between(
                    keys, video.info().labelled(), video.result().shots());
            edits.markFilled(between);
            masks.putAll(between);

            Marked.of(
                            video,
                            purpose,
                            track,
                            name,
                            classes,
                            masks.firstKey(),
                            new FrameRange(masks.firstKey(), masks.lastKey() + 1))
                    .apply(edits, masks);
        }
    }

    /** Says that no object is missing in some frames, or takes that back. */
    record Complete(int first, int end, boolean complete) implements Action {}

    /**
     * Does it to the tracks of one video.
     *
     * @param classes those that the labels have
     */
    void apply(TrackEdits edits, OpenVideo video, List<Integer> tracks, List<String> classes, ClickTool clicks) {
        if (action instanceof Accept) {
            tracks.forEach(edits::accept);
        } else if (action instanceof Delete) {
            tracks.forEach(edits::delete);
        } else if (action instanceof Restore && tracks.isEmpty()) {
            edits.restoreDeleted();
        } else if (action instanceof Restore || action instanceof RestoreConfirmed) {
            if (action instanceof Restore) {
                askAbout(edits.removedOnAGuess(tracks));
            }
            edits.restore(tracks);
        } else if (action instanceof Name name) {
            String category = spelled(name.name(), classes);
            tracks.forEach(track -> edits.name(track, category));
        } else if (action instanceof Join) {
            edits.join(tracks);
        } else if (action instanceof Split split) {
            tracks.forEach(track -> edits.split(track, split.frame()));
        } else if (action instanceof Cut cut) {
            tracks.forEach(track -> edits.cut(track, cut.first(), cut.end()));
        } else if (action instanceof Swap swap) {
            edits.swap(tracks, swap.frame());
        } else if (action instanceof Draw drawing) {
            drawing.apply(edits, video, tracks, classes, clicks);
        } else if (action instanceof Complete range) {
            LabelledFrames labelled = video.info().labelled();
            int from = Math.max(range.first(), labelled.first());
            int to = Math.min(range.end(), labelled.end());
            if (from >= to) {
                throw FlowCutException.badInput("the marked range", "it has no labelled frame");
            }
            if (range.complete()) {
                edits.markComplete(new FrameRange(from, to));
            } else {
                edits.markIncomplete(List.of(new FrameRange(from, to)));
            }
        }
    }

    private static void askAbout(List<Track> removed) {
        if (!removed.isEmpty()) {
            String tracks = removed.stream()
                    .map(track -> "track %d (%s, %s)"
                            .formatted(
                                    track.id(),
                                    track.className(),
                                    Markdown.count(track.masks().size(), "frame")))
                    .collect(Collectors.joining(", "));
            throw new Question(
                    "An earlier version of FlowCut saved these corrections without their original tracks. Based"
                            + " on the masks, restoring removes "
                            + tracks + ", and brings back what FlowCut found in their place.");
        }
    }

    /** A name as the labels spell it. */
    static String spelled(String name, List<String> classes) {
        String given = name.strip();
        return Stream.concat(Stream.of(ClassNames.NONE), classes.stream())
                .filter(given::equalsIgnoreCase)
                .findFirst()
                .orElseGet(() -> ClassNames.check(List.of(given), "name").get(0));
    }
}
