package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.worker.review.OpenLabels.Checked;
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

/** Saves edits, each only on the labels that the person saw, and undoes them. Thread-safe. */
final class Editor {
    /** Memory for what undoing restores; the oldest steps go first. */
    private static final long HISTORY_BYTES = 128L << 20;

    private final OpenLabels labels;
    private final Publisher publisher;
    private final BiConsumer<OpenVideo, Corrections> check;

    /** In the order in which the steps were saved. */
    private final Map<Long, List<Change>> history = new LinkedHashMap<>();

    /** A page keeps its numbers across reloads, so those of an earlier server must not come again. */
    private long steps = System.currentTimeMillis();

    /**
     * @param found the digest of the video's tracks before any correction
     * @param before the {@link Checked} that the step found, as JSON
     * @param result the one that it left
     * @param from the revision that the step found
     * @param after the revision that the step left
     * @param late the edit, if it was saved after its turn
     */
    private record Change(
            String video,
            String found,
            byte[] before,
            byte[] result,
            String from,
            String after,
            Optional<Consumer<TrackEdits>> late) {
        Change renamed(String revision, String now) {
            return new Change(
                    video,
                    found,
                    before,
                    result,
                    from.equals(revision) ? now : from,
                    after.equals(revision) ? now : after,
                    late);
        }
    }

    /** One video's part of a step. */
    private record Part(String video, String revision, Function<OpenVideo, Checked> checked) {}

    /** @param check sees what a step in its turn would make of a video, and may refuse it with a {@link Conflict} */
    Editor(OpenLabels labels, Publisher publisher, BiConsumer<OpenVideo, Corrections> check) {
        this.labels = labels;
        this.publisher = publisher;
        this.check = check;
    }

    /**
     * Saves an edit.
     *
     * @param clicks has the masks of SAM that were drawn on
     * @return the number by which it is undone
     * @throws Conflict when one of its videos has changed; nothing is saved then
     */
    long apply(Edit edit, ClickTool clicks) {
        return publisher.locked(() -> step(reserve(), parts(edit, clicks), Optional.empty()));
    }

    /** Gives a step its turn, and returns the number by which it is undone. */
    long reserve() {
        synchronized (labels) {
            return ++steps;
        }
    }

    /** Saves the edit of an earlier turn, on its video as that is now. The steps since then can still be undone. */
    void applyLate(long step, String id, Consumer<TrackEdits> edit) {
        publisher.locked(() -> {
            Part part = new Part(id, labels.card(id).revision(), video -> video.edited(video.checked(), edit));
            return step(step, List.of(part), Optional.of(edit));
        });
    }

    private List<Part> parts(Edit edit, ClickTool clicks) {
        // Copies of a video share their corrections, so a track that is chosen in one is edited in all.
        Map<String, Set<Integer>> ofCopies = new HashMap<>();
        Set<String> videos = new HashSet<>();
        List<Part> parts = new ArrayList<>();
        for (Edit.Target target : edit.targets()) {
            if (!videos.add(target.video())) {
                throw FlowCutException.badInput(target.video(), "an edit names it twice");
            }
            VideoInfo info = labels.card(target.video()).info();
            Set<Integer> tracks = new LinkedHashSet<>(target.tracks());
            Set<Integer> ofFirstCopy = ofCopies.putIfAbsent(info.view().digest() + target.revision(), tracks);
            if (ofFirstCopy != null) {
                ofFirstCopy.addAll(tracks);
            } else {
                Function<OpenVideo, Checked> edited = video -> video.edited(
                        video.checked(),
                        edits -> edit.apply(edits, video, List.copyOf(tracks), labels.classes(), clicks));
                parts.add(new Part(target.video(), target.revision(), edited));
            }
        }
        return parts;
    }

    /**
     * Undoes a step. That is a step as well, and undoing it does the first one again.
     *
     * @throws Conflict when its tracks have changed since; the step stays in the history then
     */
    long undo(long step) {
        return publisher.locked(() -> {
            List<Change> changes = history.get(step);
            if (changes == null) {
                throw new Conflict("This edit is too old, or was too large, to be undone.");
            }
            List<Undoing> videos =
                    changes.stream().map(change -> new Undoing(step, change)).toList();
            List<Undoing> untouched =
                    videos.stream().filter(Undoing::isUntouched).toList();
            List<Part> parts = videos.stream()
                    .map(video -> video.isUntouched() ? video.part() : reversal(video.change))
                    .toList();
            long undoing = step(reserve(), parts, Optional.empty());
            history.remove(step);
            untouched.forEach(Undoing::rewriteHistory);
            return undoing;
        });
    }

    /** Takes a step out of a video that others have edited since, and keeps their edits. */
    private Part reversal(Change change) {
        return new Part(change.video(), labels.card(change.video()).revision(), video -> {
            if (!video.result().tracks().sha256().equals(change.found())) {
                throw new Conflict(change.video() + " was labelled again since.");
            }
            return new Reversal(
                            video, Json.own(change.before(), Checked.class), Json.own(change.result(), Checked.class))
                    .process();
        });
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
            boolean follows = one.video().equals(change.video()) && one.from().equals(expected);
            if (follows && one.late().isPresent()) {
                late.put(step, one);
                expected = one.after();
            }
        }

        /** Whether nothing but these edits has changed the video since the step. */
        boolean isUntouched() {
            return labels.card(change.video()).revision().equals(expected);
        }

        Part part() {
            return new Part(change.video(), expected, video -> {
                Checked state = Json.own(change.before(), Checked.class);
                for (Map.Entry<Long, Change> one : late.entrySet()) {
                    Optional<Consumer<TrackEdits>> edit = one.getValue().late();
                    // States between these edits are not stored, so they have no revision until an undo reaches them.
                    String from = reached;
                    reached = UUID.randomUUID().toString();
                    byte[] before = Json.bytes(state);
                    state = video.edited(state, edit.orElseThrow());
                    one.setValue(
                            new Change(change.video(), change.found(), before, Json.bytes(state), from, reached, edit));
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

    private long step(long number, List<Part> parts, Optional<Consumer<TrackEdits>> late) {
        for (Part part : parts) {
            if (!labels.card(part.video()).revision().equals(part.revision())) {
                throw new Conflict("Nothing was saved: " + part.video()
                        + " was changed in another tab or by another run. The page now shows it as it is.");
            }
        }
        // All are edited as the person saw them, since saving one part of a video may change the others.
        Map<VideoInfo, Checked> edited = new LinkedHashMap<>();
        List<Supplier<Change>> changes = new ArrayList<>();
        for (Part part : parts) {
            OpenVideo video = labels.video(part.video());
            Checked checked = part.checked().apply(video);
            if (late.isEmpty()) {
                check.accept(video, checked.corrections());
            }
            edited.put(video.info(), checked);
            String found = video.result().tracks().sha256();
            byte[] before = Json.bytes(video.checked());
            // The new revision is known once the step is saved.
            changes.add(() -> new Change(
                    part.video(),
                    found,
                    before,
                    Json.bytes(checked),
                    part.revision(),
                    labels.card(part.video()).revision(),
                    late));
        }
        publisher.willChange();
        labels.save(edited);
        remember(number, changes.stream().map(Supplier::get).toList());
        return number;
    }

    private void remember(long step, List<Change> changes) {
        history.put(step, changes);
        long bytes = history.values().stream().mapToLong(Editor::bytes).sum();
        for (Iterator<List<Change>> oldest = history.values().iterator(); bytes > HISTORY_BYTES; oldest.remove()) {
            bytes -= bytes(oldest.next());
        }
    }

    private static long bytes(List<Change> step) {
        return step.stream()
                .mapToLong(change -> (long) change.before().length + change.result().length)
                .sum();
    }
}
