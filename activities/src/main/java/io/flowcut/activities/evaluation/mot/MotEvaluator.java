package io.flowcut.activities.evaluation.mot;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.evaluation.Predictions;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.formats.labels.MotLabels;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.workflows.video.FrameRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Scores predicted tracks against the ground truth, a sequence at a time. Ground truth with masks is scored by masks. Good for one call. */
public final class MotEvaluator {
    private final Path predicted;
    private final MotOptions options;
    private final Map<String, Path> texts;
    private final Optional<LabelledDataset> dataset;

    private final Set<String> notes = new LinkedHashSet<>();
    private final Pairing pairing = new Pairing();
    private boolean categorySeen;

    /** @param notes what the user should know of how it was scored, a line each */
    public record Result(boolean masks, Map<String, MotScores> sequences, List<String> notes) {
        public MotScores combined() {
            return MotScores.combined(sequences.values());
        }
    }

    private record Frame(List<MotDetection> truth, List<MotDetection> predicted) {}

    /** @param has whether a frame, counted from 1, is within the range that was labelled */
    private record Clip(String name, Sequence tracks, IntPredicate has) {}

    /** @param predicted an output of {@code flowcut label} or another dataset with masks, or MOTChallenge or MOTS text */
    public MotEvaluator(Path predicted, MotOptions options) {
        this.predicted = predicted;
        this.options = options;
        texts = DatasetFinder.isLabels(predicted) ? Map.of() : DatasetFinder.motTexts(predicted);
        dataset = texts.isEmpty() ? Optional.of(open(predicted)) : Optional.empty();
    }

    private static LabelledDataset open(Path path) {
        Location folder =
                Files.isDirectory(path) ? Location.of(path) : Location.of(path).parent();
        Optional<StoredSummary> run =
                DatasetFinder.isLabels(path) ? StoredSummary.find(DiskFiles.FAST, folder) : Optional.empty();
        return new DatasetPart(
                DatasetFinder.open(path), run.map(StoredSummary::byId).orElse(Map.of()));
    }

    /** @throws FlowCutException of type BadInput when a file is malformed, the two sides do not fit each other, or they fit in two ways */
    public Result evaluate(Path groundTruth) {
        Optional<LabelledDataset> output =
                Optional.of(groundTruth).filter(MotEvaluator::isOutput).map(MotEvaluator::open);
        Map<String, Path> files = output.map(all -> sequences(all, groundTruth))
                .orElseGet(() -> DatasetFinder.groundTruth(groundTruth, options.masks()));
        ListMultimap<String, LabelledVideo> videos =
                dataset.map(all -> Predictions.byRecording(all, files.keySet())).orElse(ImmutableListMultimap.of());
        Map<String, String> partners = partners(files.keySet(), dataset.isPresent() ? videos.keySet() : texts.keySet());
        Map<String, Path> scored = only(files, partners.keySet()::contains);
        Map<String, Sequence> truths = output.map(all -> readTruth(all, scored)).orElseGet(() -> readTruth(scored));
        Map<String, Sequence> found = MotText.read(only(texts, partners::containsValue));
        boolean masks = hasMasks(truths.values());
        boolean info = truths.values().stream().map(Sequence::source).anyMatch(DatasetFinder::hasSequenceInfo);
        ScoredClasses classes = new ScoredClasses(groundTruth, truths.values(), masks, info, options);

        List<FirstFrames.Texts> pairs = new ArrayList<>();
        truths.forEach((name, truth) -> {
            Sequence other = found.get(partners.get(name));
            if (other != null && truth.text() && truth.frames().length > 0 && other.frames().length > 0) {
                pairs.add(new FirstFrames.Texts(truth, other));
            }
        });
        FirstFrames first = FirstFrames.decide(
                firstFrame(groundTruth, files, truths, options.truthFirstFrame(), FirstFrames.TRUTH_OPTION)
                        .or(() -> info ? Optional.of(1) : Optional.empty()),
                firstFrame(predicted, texts, found, options.predictedFirstFrame(), FirstFrames.PREDICTED_OPTION),
                pairs);
        describe(truths.values(), masks, first, classes);

        int firstClass = MotText.firstClass(found.values());
        Map<String, MotScores> scores = new LinkedHashMap<>();
        truths.forEach((name, truth) -> {
            String partner = Objects.requireNonNull(partners.get(name));
            Preprocessing rules =
                    new Preprocessing(name, masks, options.centres(), classes.benchmark(), classes.in(truth));
            List<Clip> clips = dataset.isPresent()
                    ? ComputedList.of(videos.get(partner), video -> clip(dataset.get(), video, masks))
                    : List.of(new Clip(name, Objects.requireNonNull(found.get(partner)), _ -> true));
            for (Clip clip : clips) {
                Sequence tracks = clip.tracks();
                requireFit(truth, tracks, rules);
                IntUnaryOperator place = places(name, truth, tracks, first);
                IntStream frames = frames(truth, tracks, first, info)
                        .filter(frame -> clip.has().test(place.applyAsInt(frame)));
                Predicate<MotDetection> wanted = classes.inPredictions(predicted, firstClass, truth, tracks);
                scores.put(clips.size() == 1 ? name : clip.name(), score(truth, tracks, frames, place, wanted, rules));
            }
        });
        if (options.category().isPresent() && !categorySeen) {
            notes.add("no predicted track has the class " + options.category().get()
                    + "; --gt-class without --class scores all tracks against a class");
        }
        if (truths.size() < files.size()) {
            notes.add(truths.size() + " of " + files.size() + " sequences were scored; the others have no predictions");
        }
        notes.addAll(pairing.notes());
        return new Result(masks, scores, List.copyOf(notes));
    }

    /** @param place gives the number of a ground-truth frame among the predictions */
    private MotScores score(
            Sequence truth,
            Sequence tracks,
            IntStream frames,
            IntUnaryOperator place,
            Predicate<MotDetection> wanted,
            Preprocessing rules) {
        Overlaps overlaps = new Overlaps();
        FrameSize size = truth.size();
        long pixels = size == null ? 0 : (long) size.width() * size.height();
        frames.boxed()
                .gather(Parallel.mapOnAllCores(
                        pixels,
                        frame -> new Frame(
                                truth.detections().apply(frame),
                                tracks.detections().apply(place.applyAsInt(frame)))))
                .forEach(frame -> {
                    List<MotDetection> inFrame = frame.predicted().stream()
                            .filter(one -> !(one.ignored() && tracks.masks()))
                            .filter(wanted)
                            .toList();
                    categorySeen |= !inFrame.isEmpty();
                    rules.add(frame.truth(), inFrame, overlaps);
                });
        return MotScores.of(overlaps);
    }

    /** For each sequence of the ground truth that has predictions, their name. A single one on both sides may have any. */
    private Map<String, String> partners(Set<String> sequences, Set<String> predictions) {
        List<String> names = List.copyOf(predictions);
        String first = sequences.iterator().next();
        if (sequences.size() == 1 && names.size() == 1) {
            return Map.of(first, names.get(0));
        }
        Map<String, String> partners = pairing.videos(sequences, names);
        if (partners.isEmpty()) {
            throw badInput(predicted, "has none of the ground truth's sequences, such as " + first);
        }
        return partners;
    }

    private static Map<String, Path> only(Map<String, Path> files, Predicate<String> names) {
        Map<String, Path> some = new TreeMap<>(files);
        some.keySet().removeIf(names.negate());
        return some;
    }

    /** A benchmark may have an annotations.json beside its text files or images, so that file does not decide alone. */
    private static boolean isOutput(Path path) {
        return DatasetFinder.isLabels(path)
                && (Files.isRegularFile(path) || Files.isRegularFile(path.resolve(OutputNames.SUMMARY)));
    }

    private static Map<String, Path> sequences(LabelledDataset output, Path source) {
        Map<String, Path> sequences = new TreeMap<>();
        output.videos().forEach(video -> sequences.put(video.name(), source));
        if (sequences.isEmpty()) {
            throw badInput(source, "no ground truth; it has no video");
        }
        return sequences;
    }

    private static Map<String, Sequence> readTruth(LabelledDataset output, Map<String, Path> wanted) {
        Map<String, Sequence> sequences = new TreeMap<>();
        for (LabelledVideo video : output.videos()) {
            Path source = wanted.get(video.name());
            if (source != null) {
                sequences.put(video.name(), Sequence.ofOutput(source, output, video));
            }
        }
        return sequences;
    }

    private static Map<String, Sequence> readTruth(Map<String, Path> files) {
        if (files.values().stream().noneMatch(file -> Files.isDirectory(file) || MaskFolder.isOne(file))) {
            return MotText.read(files);
        }
        Map<String, Sequence> sequences = new TreeMap<>();
        files.forEach((name, folder) -> sequences.put(name, Sequence.ofMasks(folder)));
        return sequences;
    }

    private boolean hasMasks(Collection<Sequence> truths) {
        boolean masks = options.masks() || truths.stream().anyMatch(Sequence::masks);
        for (Sequence truth : truths) {
            if (masks && !truth.masks() && truth.frames().length > 0) {
                throw badInput(truth.source(), "has boxes, but no masks to score by");
            }
        }
        return masks;
    }

    /**
     * What the user said of a side, or what its frame 0 proves; else empty, since a first frame may have no objects. The files that are not
     * scored tell it too, so that a sequence has the same metrics alone and in its set.
     */
    private static Optional<Integer> firstFrame(
            Path side, Map<String, Path> files, Map<String, Sequence> scored, Optional<Integer> given, String option) {
        if (scored.values().stream().noneMatch(Sequence::text)) {
            if (given.isPresent()) {
                throw badInput(side, option + " is for MOTChallenge or MOTS text, which this is not");
            }
            return Optional.of(1);
        }
        boolean zero = scored.values().stream().anyMatch(one -> one.first() == 0)
                || (given.isEmpty() && MotText.hasFrameZero(only(files, name -> !scored.containsKey(name))));
        if (zero && given.orElse(0) != 0) {
            throw badInput(side, "has a frame 0, but " + option + " says that frames count from 1");
        }
        return zero ? Optional.of(0) : given;
    }

    private void describe(Collection<Sequence> truths, boolean masks, FirstFrames first, ScoredClasses classes) {
        if (truths.stream().anyMatch(Sequence::text)) {
            notes.add("the ground truth is " + (masks ? "MOTS" : "MOTChallenge") + " text with frames from "
                    + first.truth() + " (" + FirstFrames.TRUTH_OPTION + "); " + classes.description());
        }
        if (dataset.isEmpty()) {
            notes.add("the predictions are text with frames from " + first.predicted() + " ("
                    + FirstFrames.PREDICTED_OPTION + ")");
        }
    }

    private Clip clip(LabelledDataset all, LabelledVideo video, boolean masks) {
        Coverage coverage = all.coverage(video);
        FrameRange range = coverage.span();
        boolean whole = range.size() == video.frames();
        if (!whole) {
            notes.add("each clip is scored in its own range of frames");
        }
        if (coverage.ignored() != null || coverage.frames().count() < range.size()) {
            notes.add("objects in frames or regions that were not labelled count as missed");
        }
        return new Clip(
                video.name(),
                Sequence.ofTracks(predicted, all, video, masks),
                frame -> whole || (range.first() < frame && frame <= range.end()));
    }

    private static void requireFit(Sequence truth, Sequence found, Preprocessing rules) {
        if (rules.masks() && !found.masks() && found.frames().length > 0) {
            throw badInput(found.source(), "has boxes, but the ground truth is scored by masks");
        }
        if (truth.size() != null && found.size() != null && !truth.size().equals(found.size())) {
            String sizes = " has frames of " + found.size() + ", but its ground truth has " + truth.size();
            throw badInput(found.source(), rules.sequence() + sizes);
        }
    }

    /** A sequence with a seqinfo.ini is annotated to its end, or in the frames that it lists. Of any other text, nothing is known after its last line. */
    private static IntStream frames(Sequence truth, Sequence found, FirstFrames first, boolean toTheEnd) {
        if (!truth.text()) {
            return IntStream.of(truth.frames());
        }
        int[] annotated = MotLabels.sourceFrames(truth.source());
        if (annotated.length > 0) {
            return IntStream.of(annotated);
        }
        IntStream predicted = IntStream.of(found.frames()).map(frame -> frame - first.shift());
        return IntStream.concat(IntStream.of(truth.frames()), predicted)
                .filter(frame -> toTheEnd || frame <= truth.last())
                .distinct()
                .sorted();
    }

    /** The number of a ground-truth frame among the predictions. */
    private IntUnaryOperator places(String video, Sequence truth, Sequence found, FirstFrames first) {
        if (truth.text() && !found.text() && truth.last() + first.shift() > found.last()) {
            pairing.note(
                    "the ground truth continues after the last predicted frame, and those objects count as missed",
                    video);
        }
        if (truth.text() || found.text()) {
            List<String> names = truth.names();
            boolean sparse = !truth.text()
                    && names.stream().allMatch(name -> name.matches("\\d{1,9}"))
                    && Integer.parseInt(names.getLast()) - Integer.parseInt(names.get(0)) >= names.size();
            // Masks of some frames alone are named by their frames' numbers, from 0 unless all frames from 1 have one.
            return frame -> sparse ? Integer.parseInt(names.get(frame - 1)) + first.predicted() : frame + first.shift();
        }
        int[] partners = pairing.frames(video, truth.names(), found.names());
        if (IntStream.of(partners).allMatch(frame -> frame < 0)) {
            String example = found.names().get(0);
            throw badInput(truth.source(), "no mask has the name of a predicted frame, such as " + example);
        }
        IntStream.of(truth.frames())
                .map(frame -> frame - 1)
                .filter(i -> partners[i] < 0)
                .forEach(i -> pairing.note(
                        "frames of the ground truth without predictions, whose objects count as missed",
                        video + "/" + truth.names().get(i)));
        return frame -> partners[frame - 1] + 1;
    }
}
