package io.flowcut.worker.review;

import io.flowcut.activities.dataset.correction.TrackEdits;
import io.flowcut.activities.storage.Json;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Saves edits and undoes them, each only on the labels that the person saw. Thread-safe. */
final class Editor {
    /** Memory for what undoing restores; the oldest steps go first. */
    private static final long HISTORY_BYTES = 128L << 20;

    private final OpenLabels labels;
    private final Publisher publisher;

    private final Map<Long, List<Change>> history = new LinkedHashMap<>();
    private long steps;

    /**
     * @param before the {@link OpenLabels.Checked} as JSON
     * @param after the revision that the step left
     */
    private record Change(String video, byte[] before, String after) {}

    /** One video's part of a step. */
    private record Part(String video, String revision, Function<OpenVideo, OpenLabels.Checked> checked) {}

    Editor(OpenLabels labels, Publisher publisher) {
        this.labels = labels;
        this.publisher = publisher;
    }

    /**
     * Saves an edit.
     *
     * @return the number by which it is undone
     * @throws Conflict when one of its videos has changed; nothing is saved then
     */
    long apply(Edit edit) {
        synchronized (labels) {
            return step(() -> parts(edit));
        }
    }

    /** Saves an edit of a video as it is now, and returns the number by which it is undone. */
    long apply(String video, Consumer<TrackEdits> edit) {
        synchronized (labels) {
            return step(() -> List.of(part(video, labels.card(video).revision(), (edits, open) -> edit.accept(edits))));
        }
    }

    private static Part part(String id, String revision, BiConsumer<TrackEdits, OpenVideo> edit) {
        return new Part(id, revision, video -> {
            TrackEdits edits = new TrackEdits(
                    video.found(),
                    video.checked().corrections(),
                    video.checked().complete());
            edit.accept(edits, video);
            return new OpenLabels.Checked(edits.corrections(), edits.complete());
        });
    }

    private List<Part> parts(Edit edit) {
        // Copies of a video share their corrections, so a track that is chosen in one is edited in all.
        Map<String, Set<Integer>> ofCopies = new HashMap<>();
        Set<String> videos = new HashSet<>();
        List<Part> parts = new ArrayList<>();
        for (Edit.Target target : edit.targets()) {
            if (!videos.add(target.video())) {
                throw FlowCutException.badInput(target.video(), "an edit names it twice");
            }
            String copies = labels.card(target.video()).info().view().digest() + target.revision();
            boolean first = !ofCopies.containsKey(copies);
            Set<Integer> tracks = ofCopies.computeIfAbsent(copies, key -> new LinkedHashSet<>());
            tracks.addAll(target.tracks());
            if (!first) {
                continue;
            }
            parts.add(part(
                    target.video(),
                    target.revision(),
                    (edits, video) -> edit.action()
                            .apply(
                                    edits,
                                    List.copyOf(tracks),
                                    new Edit.Context(
                                            labels.classes(), video.info().labelled()))));
        }
        return parts;
    }

    /**
     * Undoes a step. That is a step as well, and undoing it does the first one again.
     *
     * @throws Conflict when one of its videos has changed since
     */
    long undo(long step) {
        synchronized (labels) {
            List<Change> changes = Optional.ofNullable(history.get(step))
                    .orElseThrow(() -> new Conflict("This edit is too old, or was too large, to be undone."));
            long undoing = step(() -> changes.stream()
                    .map(change -> new Part(change.video(), change.after(), video -> checked(change.before())))
                    .toList());
            history.remove(step);
            return undoing;
        }
    }

    private long step(Supplier<List<Part>> work) {
        try {
            publisher.enter();
            List<Part> parts = work.get();
            for (Part part : parts) {
                if (!labels.card(part.video()).revision().equals(part.revision())) {
                    throw new Conflict("Nothing was saved: " + part.video()
                            + " was changed in another tab or by another run. The page now shows it as it is.");
                }
            }
            // All are edited as the person saw them, since saving one part of a video may change the others.
            Map<VideoInfo, OpenLabels.Checked> edited = new LinkedHashMap<>();
            Map<String, byte[]> before = new LinkedHashMap<>();
            for (Part part : parts) {
                OpenVideo video = labels.video(part.video());
                edited.put(video.info(), part.checked().apply(video));
                before.put(part.video(), Json.bytes(video.checked()));
            }
            edited.keySet().forEach(publisher::willEdit);
            labels.save(edited);
            return remember(before.entrySet().stream()
                    .map(one -> new Change(
                            one.getKey(),
                            one.getValue(),
                            labels.card(one.getKey()).revision()))
                    .toList());
        } finally {
            publisher.leave();
        }
    }

    private long remember(List<Change> changes) {
        history.put(++steps, changes);
        long bytes = history.values().stream().mapToLong(Editor::bytes).sum();
        for (Iterator<List<Change>> oldest = history.values().iterator(); bytes > HISTORY_BYTES; oldest.remove()) {
            bytes -= bytes(oldest.next());
        }
        return steps;
    }

    private static long bytes(List<Change> step) {
        return step.stream().mapToLong(change -> change.before().length).sum();
    }

    private static OpenLabels.Checked checked(byte[] json) {
        try {
            return Json.COMPACT.readValue(json, OpenLabels.Checked.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
