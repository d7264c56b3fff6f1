package io.flowcut.activities.evaluation.mot;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.dataset.Coverage;
import io.flowcut.activities.dataset.FrameNames;
import io.flowcut.activities.dataset.LabelRun;
import io.flowcut.activities.dataset.benchmark.DatasetOpener;
import io.flowcut.activities.dataset.benchmark.DatasetPart;
import io.flowcut.activities.dataset.benchmark.LabelledDataset;
import io.flowcut.activities.dataset.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.dataset.export.MotExport;
import io.flowcut.activities.storage.DiskFiles;
import io.flowcut.activities.storage.Location;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Scores predicted tracks against the ground truth, a sequence at a time. Ground truth with masks is scored by masks. Good for one call. */
public final class MotEvaluator {
    private final Path predicted;
    private final Optional<String> category;
    private final Map<String, Path> texts;
    private final Optional<LabelledDataset> dataset;
    private final Set<String> notes = new LinkedHashSet<>();
    private boolean categorySeen;

    /** @param notes what the user should know of how it was scored, a line each */
    public record Result(boolean masks, Map<String, MotScores> sequences, List<String> notes) {
        public MotScores combined() {
            return MotScores.combined(sequences.values());
        }
    }

    /**
     * @param predicted an output of {@code flowcut label} or another dataset with masks, or MOTChallenge or MOTS text
     * @param category the name of the only class whose predicted tracks count; empty for all
     */
    public MotEvaluator(Path predicted, Optional<String> category) {
        this.predicted = predicted;
        this.category = category;
        texts = DatasetOpener.isLabels(predicted) ? Map.of() : MotFolders.texts(predicted);
        dataset = texts.isEmpty() ? Optional.of(open(predicted)) : Optional.empty();
    }

    private static LabelledDataset open(Path path) {
        Optional<LabelRun> run = DatasetOpener.isLabels(path)
                ? LabelRun.find(
                        new DiskFiles(false),
                        Files.isDirectory(path)
                                ? Location.of(path)
                                : Location.of(path).parent())
                : Optional.empty();
        return new DatasetPart(
                new DatasetOpener(Optional.empty()).open(path),
                Optional.empty(),
                true,
                run.map(LabelRun::byId).orElse(Map.of()));
    }

    /**
     * @param masksWanted whether masks are scored where the ground truth has boxes too
     * @throws FlowCutException of type BadInput when a file is malformed, or the two sides do not fit each other
     */
    public Result evaluate(Path groundTruth, boolean masksWanted) {
        Map<String, Path> sequences = MotFolders.truth(groundTruth, masksWanted);
        List<String> names = dataset.map(
                        all -> all.videos().stream().map(LabelledVideo::name).toList())
                .orElse(List.copyOf(texts.keySet()));
        Map<String, MotScores> scores = new LinkedHashMap<>();
        boolean masks = masksWanted;
        for (Map.Entry<String, Path> entry : sequences.entrySet()) {
            int index = sequences.size() == 1 && names.size() == 1 ? 0 : names.indexOf(entry.getKey());
            if (index < 0) {
                continue;
            }
            Path file = entry.getValue();
            Sequence truth = Files.isDirectory(file) ? Sequence.ofMasks(file) : Sequence.ofText(file, List.of());
            masks |= scores.isEmpty() && truth.masks();
            if (truth.frames().length > 0 && truth.masks() != masks) {
                throw badInput(
                        file.toString(),
                        masks
                                ? "has boxes, but no masks to score by"
                                : "has masks, but the sequences before it have boxes");
            }
            Preprocessing rules = new Preprocessing(entry.getKey(), masks, MotFolders.isOfBenchmark(file));
            scores.put(
                    entry.getKey(), MotScores.of(overlaps(truth, predictions(names.get(index), index, masks), rules)));
        }
        if (scores.isEmpty()) {
            throw badInput(
                    predicted.toString(),
                    "has none of the ground truth's sequences, such as "
                            + sequences.keySet().iterator().next());
        }
        if (category.isPresent() && !categorySeen) {
            throw badInput(predicted.toString(), "no track has the class " + category.get());
        }
        if (scores.size() < sequences.size()) {
            notes.add(scores.size() + " of " + sequences.size()
                    + " sequences were scored; the others have no predictions");
        }
        return new Result(masks, scores, List.copyOf(notes));
    }

    private Sequence predictions(String name, int index, boolean masks) {
        if (dataset.isEmpty()) {
            Path file = Objects.requireNonNull(texts.get(name));
            Path classes = file.resolveSibling(MotExport.NAMES);
            return Sequence.ofText(
                    file,
                    category.isPresent() && Files.isRegularFile(classes)
                            ? ClassFile.names(new DiskFiles(false), classes.toString())
                            : List.of());
        }
        LabelledVideo video = dataset.get().videos().get(index);
        if (!dataset.get().coverage(video).equals(Coverage.all(video.frames()))) {
            notes.add("objects in frames or regions that were not labelled count as missed");
        }
        return Sequence.ofTracks(predicted, dataset.get(), video, masks);
    }

    private Overlaps overlaps(Sequence truth, Sequence found, Preprocessing rules) {
        if (rules.masks() && !found.masks() && found.frames().length > 0) {
            throw badInput(found.source().toString(), "has boxes, but the ground truth is scored by masks");
        }
        if (truth.size() != null && found.size() != null && !truth.size().equals(found.size())) {
            throw badInput(
                    found.source().toString(),
                    rules.sequence() + " has frames of " + found.size() + ", but its ground truth has " + truth.size());
        }
        // TrackEval reads the pedestrians of a MOTS file alone.
        boolean pedestrians = rules.benchmark() && found.text() && found.masks() && category.isEmpty();
        IntUnaryOperator place = places(truth, found);
        Overlaps overlaps = new Overlaps();
        frames(truth, found, rules).forEach(frame -> {
            List<MotDetection> tracks = found.detections().apply(place.applyAsInt(frame)).stream()
                    .filter(one -> !(one.ignored() && found.masks()))
                    .filter(one -> !pedestrians || Preprocessing.PEDESTRIAN.equals(one.category()))
                    .filter(one -> category.isEmpty() || category.get().equals(one.category()))
                    .toList();
            categorySeen |= !tracks.isEmpty();
            rules.add(truth.detections().apply(frame), tracks, overlaps);
        });
        return overlaps;
    }

    /** A sequence of the benchmark is annotated to its end. Of any other text, nothing is known after its last line. */
    private static IntStream frames(Sequence truth, Sequence found, Preprocessing rules) {
        if (!truth.text()) {
            return IntStream.of(truth.frames());
        }
        int shift = found.text() || truth.first() > 0 ? 0 : 1;
        return IntStream.concat(
                        IntStream.of(truth.frames()),
                        IntStream.of(found.frames()).map(frame -> frame - shift))
                .filter(frame -> rules.benchmark() || frame <= truth.last())
                .distinct()
                .sorted();
    }

    /** The number of a ground-truth frame among the predictions. */
    private static IntUnaryOperator places(Sequence truth, Sequence found) {
        if (truth.text()) {
            return frame -> frame + (found.text() || truth.first() > 0 ? 0 : 1);
        }
        if (found.text()) {
            // Masks of some frames alone are named by their frames' numbers, from 0 unless all frames from 1 on have
            // one.
            List<String> names = truth.names();
            boolean numbered = names.stream().allMatch(name -> name.matches("\\d{1,9}"));
            return numbered
                            && Integer.parseInt(names.get(names.size() - 1)) - Integer.parseInt(names.get(0))
                                    >= names.size()
                    ? frame -> Integer.parseInt(names.get(frame - 1)) + 1
                    : frame -> frame;
        }
        ToIntFunction<String> index = FrameNames.index(found.names());
        if (truth.names().stream().allMatch(name -> index.applyAsInt(name) < 0)) {
            throw badInput(
                    truth.source().toString(),
                    "no mask has the name of a predicted frame, such as "
                            + found.names().get(0));
        }
        return frame -> Math.max(-1, index.applyAsInt(truth.names().get(frame - 1))) + 1;
    }
}
