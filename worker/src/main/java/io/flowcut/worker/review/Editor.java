package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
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
import java.util.UUID;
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

    /** In the order in which the steps were saved. */
    private final Map<Long, List<Change>> history = new LinkedHashMap<>();

    private long steps;

    /**
     * @param before the {@link OpenLabels.Checked} as JSON
     * @param from the revision that the step found
     * @param after the revision that the step left
     * @param late the edit, if it was saved after its turn
     */
    private record Change(String video, byte[] before, String from, String after, Optional<Consumer<TrackEdits>> late) {
        Change renamed(String revision, String now) {
            return new Change(
                    video, before, from.equals(revision) ? now : from, after.equals(revision) ? now : after, late);
        }
    }

    /** Sees what a step would make of a video, and may refuse it with a {@link Conflict}. */
    interface Check {
        void admit(OpenVideo video, OpenLabels.Checked edited);
    }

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
    long apply(Edit edit, Check check) {
        synchronized (labels) {
            return step(reserve(), () -> parts(edit), check, Optional.empty());
        }
    }

    /** Gives a step its turn, and returns the number by which it is undone. */
    long reserve() {
        synchronized (labels) {
            return ++steps;
        }
    }

    /** Saves the edit of an earlier turn, on its video as that is now. The steps since then can still be undone. */
    void applyLate(long step, String id, Consumer<TrackEdits> edit) {
        synchronized (labels) {
            step(
                    step,
                    () -> List.of(part(id, labels.card(id).revision(), (edits, video) -> edit.accept(edits))),
                    (video, edited) -> {},
                    Optional.of(edit));
        }
    }

    private static Part part(String id, String revision, BiConsumer<TrackEdits, OpenVideo> edit) {
        return new Part(id, revision, video -> edited(video.edits(), edits -> edit.accept(edits, video)));
    }

    private static OpenLabels.Checked edited(TrackEdits edits, Consumer<TrackEdits> edit) {
        edit.accept(edits);
        return new OpenLabels.Checked(edits.corrections(), edits.complete());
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
    long undo(long step, Check check) {
        synchronized (labels) {
            List<Undoing> videos = Optional.ofNullable(history.get(step))
                    .orElseThrow(() -> new Conflict("This edit is too old, or was too large, to be undone."))
                    .stream()
                    .map(change -> new Undoing(step, change))
                    .toList();
            long undoing =
                    step(reserve(), () -> videos.stream().map(Undoing::part).toList(), check, Optional.empty());
            history.remove(step);
            videos.forEach(Undoing::rewriteHistory);
            return undoing;
        }
    }

    /** Takes a step out of one video. The edits whose turn was before it, but which were saved after it, are made again without it. */
    private final class Undoing {
        private final Change change;

        /** Those edits by their steps, in the order in which they were saved. */
        private final Map<Long, Change> late = new LinkedHashMap<>();

        /** The revision that the video must have. */
        private String expected;

        /** What the history calls the revision that it gets. */
        private String reached;

        Undoing(long step, Change change) {
            this.change = change;
            expected = change.after();
            reached = change.from();
            history.entrySet().stream()
                    .dropWhile(saved -> saved.getKey() != step)
                    .filter(saved -> saved.getKey() < step)
                    .forEachOrdered(saved -> saved.getValue().forEach(one -> take(saved.getKey(), one)));
        }

        private void take(long step, Change one) {
            if (one.late().isPresent()
                    && one.video().equals(change.video())
                    && one.from().equals(expected)) {
                late.put(step, one);
                expected = one.after();
            }
        }

        Part part() {
            return new Part(change.video(), expected, video -> {
                OpenLabels.Checked state = Json.own(change.before(), OpenLabels.Checked.class);
                for (Map.Entry<Long, Change> one : late.entrySet()) {
                    Optional<Consumer<TrackEdits>> edit = one.getValue().late();
                    // The states between these edits are not stored, so they have no revision until an undo reaches
                    // them.
                    String from = reached;
                    reached = UUID.randomUUID().toString();
                    one.setValue(new Change(change.video(), Json.bytes(state), from, reached, edit));
                    state = edited(video.edits(state), edit.orElseThrow());
                }
                return state;
            });
        }

        void rewriteHistory() {
            late.forEach((number, again) -> history.replace(number, List.of(again)));
            String revision = labels.card(change.video()).revision();
            if (!revision.equals(reached)) {
                history.replaceAll((number, changes) -> changes.stream()
                        .map(one -> one.video().equals(change.video()) ? one.renamed(reached, revision) : one)
                        .toList());
            }
        }
    }

    private long step(long number, Supplier<List<Part>> work, Check check, Optional<Consumer<TrackEdits>> late) {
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
            Map<Part, byte[]> before = new LinkedHashMap<>();
            for (Part part : parts) {
                OpenVideo video = labels.video(part.video());
                OpenLabels.Checked checked = part.checked().apply(video);
                check.admit(video, checked);
                edited.put(video.info(), checked);
                before.put(part, Json.bytes(video.checked()));
            }
            edited.keySet().forEach(publisher::willEdit);
            labels.save(edited);
            List<Change> changes = new ArrayList<>();
            before.forEach((part, json) -> changes.add(new Change(
                    part.video(),
                    json,
                    part.revision(),
                    labels.card(part.video()).revision(),
                    late)));
            remember(number, changes);
            return number;
        } finally {
            publisher.leave();
        }
    }

    private void remember(long step, List<Change> changes) {
        history.put(step, changes);
        long bytes = history.values().stream().mapToLong(Editor::bytes).sum();
        for (Iterator<List<Change>> oldest = history.values().iterator(); bytes > HISTORY_BYTES; oldest.remove()) {
            bytes -= bytes(oldest.next());
        }
    }

    private static long bytes(List<Change> step) {
        return step.stream().mapToLong(change -> change.before().length).sum();
    }
}
