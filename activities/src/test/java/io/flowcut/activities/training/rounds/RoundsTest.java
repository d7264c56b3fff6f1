package io.flowcut.activities.training.rounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.evaluation.frames.ScoringRules;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.models.mask2former.ColourModel;
import io.flowcut.activities.models.mask2former.Mask2Former;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Predictors;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.activities.training.input.RedBoxes;
import io.flowcut.activities.training.rounds.NextLabels.RoundDataset;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.Validation;
import io.flowcut.workflows.video.FrameRange;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoundsTest {
    private static final ScoringRules ONE_CLASS = new ScoringRules(List.of(), true);
    private static final int FRAMES = 6;
    private static final double LEAST = 0.05;

    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());
    private final ColourModel model = new ColourModel(64, 96);
    private final List<Trainable> architectures = List.of(new Mask2Former((path, placement) -> model));
    private final ModelRuntime runtime = new ModelRuntime(new ModelCache(Path.of("none")), "cpu", 1);
    private RedBoxes boxes;

    @BeforeEach
    void write() throws IOException {
        boxes = RedBoxes.local(folder, storage, FRAMES, 2).write(3);
        Path files = Files.createDirectories(folder.resolve("model"));
        Files.writeString(files.resolve("model.json"), "{}");
        Files.writeString(files.resolve("model.safetensors"), "weights");
    }

    @AfterEach
    void unload() {
        runtime.close();
    }

    private InstanceModel open() {
        return new TrainedModels(runtime, architectures, Runtimes.OBJECTNESS, storage.files())
                .find(folder.resolve("model").toString())
                .open()
                .model();
    }

    private ValidationSamples samples() {
        return new ValidationSamples(new LabelledVideos(storage), 0.3);
    }

    /** Writes the dataset that follows the one in the folder {@code from}. */
    private RoundDataset next(String from, double minConfidence, String output) {
        PredictionConfig prediction =
                new PredictionConfig(folder.resolve("model").toString(), 2, LEAST, 0);
        LabelSelector selector = new LabelSelector(
                Predictors.of(runtime, architectures, storage, prediction),
                storage,
                new RoundsConfig(
                        2, minConfidence, RoundsConfig.DEFAULT.minAgreement(), 0, /* mirroredCopy= */ false, 0));
        OutputFolder target =
                new OutputFolder(storage.files(), folder.resolve(output).toUri().toString());
        try (AssembledDataset dataset =
                AssembledDataset.open(folder.resolve(from).toString(), storage)) {
            return new NextLabels(storage).write(dataset, selector, target, () -> {});
        }
    }

    /** Makes these the only training labels, of video0, whose line in videos.jsonl gets more keys. */
    private void label(Map<String, Object> keys, Segment... segments) throws IOException {
        Path videos = folder.resolve("dataset/videos.jsonl");
        List<String> lines = Files.readAllLines(videos);
        ObjectNode first = (ObjectNode) Json.COMPACT.readTree(lines.get(0));
        keys.forEach(first::putPOJO);
        Files.write(videos, List.of(Json.text(first), lines.get(2)));
        try (YouTubeVisWriter writer = new YouTubeVisWriter(
                Files.newOutputStream(folder.resolve("dataset/train.json")),
                "",
                "",
                null,
                List.of(ClassNames.NONE, "crate"))) {
            for (Segment segment : segments) {
                writer.segment(
                        RedBoxes.WIDTH, RedBoxes.HEIGHT, List.of("v/a.jpg", "v/b.jpg"), "video0", segment.frames());
            }
            for (int i = 0; i < segments.length; i++) {
                writer.objects(i + 1, segments[i]);
            }
        }
    }

    private Rle box(int object, int frame) {
        return Rle.encode(boxes.box(object, frame));
    }

    /** A segment with the red box alone. */
    private Segment red(int first, int second, double score) {
        return new Segment(
                List.of(first, second),
                List.of(new SegmentObject(score, List.of(box(0, first), box(0, second)), "crate")));
    }

    private List<Segment> segments(String name) {
        try (AssembledDataset dataset =
                AssembledDataset.open(folder.resolve(name).toString(), storage)) {
            return dataset.train().stream()
                    .map(one -> new Segment(one.frames(), one.objects()))
                    .toList();
        }
    }

    /** The boxes that each frame has, and which were predicted. All segments of a frame must agree. */
    private Map<Integer, String> frames(String name) {
        Map<Integer, String> frames = new TreeMap<>();
        for (Segment segment : segments(name)) {
            for (int side = 0; side < 2; side++) {
                int frame = segment.frames().get(side);
                List<String> objects = new ArrayList<>();
                for (SegmentObject object : segment.objects()) {
                    Rle mask = object.masks().get(side);
                    int box = mask.iou(box(0, frame)) > 0.7 ? 0 : 1;
                    assertThat(mask.iou(box(box, frame))).isGreaterThan(0.7);
                    boolean kept = object.className().equals("crate") && mask.equals(box(box, frame));
                    assertThat(kept || !object.isTrue()).isTrue();
                    objects.add((kept ? "kept " : "") + List.of("red", "blue").get(box));
                }
                String all = String.join(", ", objects.stream().sorted().toList());
                assertThat(frames.computeIfAbsent(frame, none -> all)).isEqualTo(all);
            }
        }
        return frames;
    }

    @Test
    void aModelThatFindsWhatIsLabelledScoresHighAndABlindOneNothing() {
        try (AssembledDataset dataset = AssembledDataset.open(boxes.uri(), storage)) {
            SegmentValidation validation = new SegmentValidation(new ValidationVideos(dataset, storage), storage, 4);
            int[] alive = new int[1];
            ValidationSamples samples = samples();
            SegmentValidation.Result result = validation.process(scored(), ONE_CLASS, LEAST, samples, () -> alive[0]++);
            assertThat(result.segments()).isEqualTo(4);
            assertThat(result.scores().total().ap50()).isCloseTo(1, within(1e-9));
            assertThat(result.scores().total().ap()).isBetween(0.5, 1.0);
            assertThat(alive[0]).isEqualTo(4);
            assertThat(validation
                            .process(scored(), ONE_CLASS, 0.99, samples(), () -> {})
                            .scores()
                            .total()
                            .ap50())
                    .isZero();
        }
    }

    private static TrainingVideos learnedFrom(AssembledDataset dataset, String video) {
        return learnedFrom(dataset, video, FRAMES);
    }

    private static TrainingVideos learnedFrom(AssembledDataset dataset, String video, int firstFrames) {
        return new TrainingVideos.Builder(TrainingVideos.NONE)
                .add(dataset.videos().get(video).digest(), FRAMES, new FrameRange(0, firstFrames))
                .build();
    }

    private ScoredModel scored() {
        return ScoredModel.of(new TrainedModels(runtime, architectures, Runtimes.OBJECTNESS, storage.files())
                .find(folder.resolve("model").toString()));
    }

    @Test
    void ofARecordingThatWasSplitByTimeOnlyTheLearnedFramesAreLeftOut() throws IOException {
        AssembledDataset dataset = withTwoValidationVideos();

        assertThat(validate(dataset, learnedFrom(dataset, "video1", 2)).segments())
                .isEqualTo(2 * (FRAMES - 1) - 2);
    }

    /** The dataset with its first video for training, and two for validation. */
    private AssembledDataset withTwoValidationVideos() throws IOException {
        boxes = RedBoxes.local(folder.resolve("two"), storage, FRAMES, 2)
                .validating(2)
                .write(3);
        return AssembledDataset.open(boxes.uri(), storage);
    }

    private Validation validate(AssembledDataset dataset, TrainingVideos parent) {
        return new ModelValidation(dataset, storage, parent, () -> {})
                .validate(
                        scored(),
                        Predictors.of(
                                runtime,
                                architectures,
                                storage,
                                new PredictionConfig(folder.resolve("model").toString(), 1, LEAST, 0)));
    }

    @Test
    void aModelIsNotValidatedOnVideosThatItsParentLearnedFromOrThatAreGone() throws IOException {
        AssembledDataset dataset = withTwoValidationVideos();
        Validation all = validate(dataset, learnedFrom(dataset, "video0"));
        assertThat(all.segments()).isEqualTo(2 * (FRAMES - 1));
        assertThat(all.warnings()).isEmpty();

        Validation unseen = validate(dataset, learnedFrom(dataset, "video1"));
        assertThat(unseen.segments()).isEqualTo(FRAMES - 1);
        assertThat(unseen.leftOut()).isNotEqualTo(all.leftOut());
        assertThat(unseen.warnings()).singleElement().asString().endsWith("has learned from them: video1");

        // The copy above it would be taken for the video that was moved.
        Stream.of("two/video2", "video2")
                .forEach(video -> storage.files().deleteAll(Location.of(folder.resolve(video))));
        Validation none = validate(dataset, learnedFrom(dataset, "video1"));
        assertThat(none.hasMetrics()).isFalse();
        assertThat(String.join("\n", none.warnings())).contains("cannot be read: video2", "the model is not validated");
    }

    @Test
    void aModelWithoutARecordOfItsVideosMakesTheMetricsOfAllItsDescendantsDoubtful() throws IOException {
        ModelCache cache = new ModelCache(Path.of("none"));
        Path child = Files.createDirectories(folder.resolve("child"));
        Files.writeString(child.resolve("model.json"), "{}");
        new TrainingVideos.Builder(TrainingVideos.of(folder.resolve("model").toString(), cache, storage.files()))
                .add("a", 1, new FrameRange(0, 1))
                .build()
                .write(child);

        TrainingVideos read = TrainingVideos.of(child.toString(), cache, storage.files());

        assertThat(read.sha256()).containsExactly("a");
        assertThat(validate(AssembledDataset.open(boxes.uri(), storage), read).warnings())
                .singleElement()
                .asString()
                .contains("may be too high");
    }

    @Test
    void aContestLeavesOutWhatTheChampionLearnedFrom() throws IOException {
        AssembledDataset dataset = withTwoValidationVideos();
        Path other = Files.createDirectories(folder.resolve("champion"));
        Files.writeString(other.resolve("model.json"), "{}");
        Files.writeString(other.resolve("model.safetensors"), "other weights");
        TrainedModels models = new TrainedModels(runtime, architectures, Runtimes.OBJECTNESS, storage.files());
        ScoredModel challenger =
                ScoredModel.of(models.find(folder.resolve("model").toString()));
        ScoredModel champion = ScoredModel.of(models.find(other.toString()));
        Contest open = Contest.against("4", 1, other.toString());
        TrainingVideos ofChampion = learnedFrom(dataset, "video2");

        Contest held = new ModelValidation(dataset, storage, TrainingVideos.NONE, () -> {})
                .compare(challenger, champion, ofChampion, open);
        assertThat(held.scores().orElseThrow().segments()).isEqualTo(FRAMES - 1);
        assertThat(held.warnings()).singleElement().asString().endsWith("the champion has learned from them: video2");

        ModelValidation ofAChild = new ModelValidation(dataset, storage, learnedFrom(dataset, "video1"), () -> {});
        assertThat(ofAChild.compare(challenger, champion, ofChampion, open).obstacle())
                .contains("no validation video is left");
        assertThat(ofAChild.compare(challenger, challenger, ofChampion, open).obstacle())
                .contains("the same model");

        ScoredModel named = new ScoredModel("other", List.of("cat"), true, champion.open());
        assertThat(ofAChild.compare(challenger, named, ofChampion, open).obstacle())
                .endsWith("lacks classes of the champion: cat");
    }

    /** Each of the four segments beside what the model sees in it: red boxes in the colours of their tracks. */
    @Test
    void samplesShowLabelsAndPredictionsSideBySide() throws IOException {
        try (AssembledDataset dataset = AssembledDataset.open(boxes.uri(), storage)) {
            ValidationSamples samples = samples();
            new SegmentValidation(new ValidationVideos(dataset, storage), storage, 4)
                    .process(scored(), ONE_CLASS, LEAST, samples, () -> {});
            Files.write(folder.resolve("samples.png"), samples.png());
            BufferedImage sheet = ImageIO.read(new ByteArrayInputStream(samples.png()));
            assertThat(sheet.getWidth()).isEqualTo(4 * 328 + 8);
            assertThat(sheet.getHeight()).isEqualTo(2 * 210 + 8);
            ValidationSamples unsure = new ValidationSamples(new LabelledVideos(storage), 1.01);
            new SegmentValidation(new ValidationVideos(dataset, storage), storage, 4)
                    .process(scored(), ONE_CLASS, LEAST, unsure, () -> {});
            BufferedImage bare = ImageIO.read(new ByteArrayInputStream(unsure.png()));
            // The model finds what is labelled, and so as much is coloured on both sides, but for the borders.
            long labelled = coloured(sheet, 8, bare);
            assertThat(labelled).isGreaterThan(500);
            assertThat(coloured(sheet, 336, bare)).isBetween(labelled * 8 / 10, labelled * 12 / 10);
        }
    }

    /** Pixels of a cell in the upper row that differ from those of the second cell of a sheet without masks. */
    private static long coloured(BufferedImage sheet, int left, BufferedImage bare) {
        long count = 0;
        for (int y = 8; y < 8 + 180; y++) {
            for (int x = 0; x < 320; x++) {
                count += sheet.getRGB(left + x, y) == bare.getRGB(336 + x, y) ? 0 : 1;
            }
        }
        return count;
    }

    @Test
    void confidentTracksBecomeTheLabelsOfAllTheirFramesAndArePredictedOnce() {
        RoundDataset result = next("dataset", 0.5, "next");
        assertThat(result.confident()).isEqualTo(4);
        assertThat(result.videos()).isEqualTo(2);
        // Pairs up to four frames apart, where the labels had neighbours alone.
        assertThat(segments("next"))
                .hasSize((int) result.segments())
                .hasSizeGreaterThan(2 * (FRAMES - 1))
                .allMatch(segment -> segment.objects().size() == 2);
        assertThat(folder.resolve("next/val.json")).hasSameBinaryContentAs(folder.resolve("dataset/val.json"));
        try (AssembledDataset next =
                AssembledDataset.open(folder.resolve("next").toString(), storage)) {
            assertThat(next.digest()).isEqualTo(result.digest());
        }

        int clips = model.clips();
        assertThat(next("dataset", 0.5, "again")).isEqualTo(result);
        assertThat(model.clips()).isEqualTo(clips);
    }

    @Test
    void whereNoTrackPassesNothingIsWritten() {
        RoundDataset unsure = next("dataset", 0.99, "next");
        assertThat(unsure.written()).isFalse();
        assertThat(unsure.unsure()).isEqualTo(4);
        assertThat(folder.resolve("next")).doesNotExist();
    }

    @Test
    void aTrackThatAPersonDeletedDoesNotComeBack() throws IOException {
        label(Map.of("negatives", List.of(new TrackMask(2, box(1, 2), 1))), red(0, 1, 0.9), red(4, 5, 0.9));

        next("dataset", 0.5, "next");
        next("next", 0.5, "third");

        assertThat(frames("next").values()).hasSize(FRAMES).containsOnly("red");
        assertThat(frames("third").values()).hasSize(FRAMES).containsOnly("red");
    }

    @Test
    void anObjectThatOnlyTheModelFindsReachesTheNextRound() throws IOException {
        label(Map.of(), red(0, 1, 0.9), red(4, 5, 0.9));
        next("dataset", 0.5, "next");
        assertThat(frames("next").values()).hasSize(FRAMES).containsOnly("blue, red");
    }

    @Test
    void whatPeopleGaveStaysAsItIsInEveryRoundBesideWhatTheModelAdds() throws IOException {
        label(Map.of(), red(0, 1, 1), red(5, 5, 1));
        next("dataset", 0.5, "second");
        next("second", 0.5, "third");

        String given = "blue, kept red";
        assertThat(frames("second"))
                .isEqualTo(Map.of(0, given, 1, given, 2, "blue, red", 3, "blue, red", 4, "blue, red", 5, given));
        assertThat(segments("second")).extracting(Segment::frames).contains(List.of(0, 1), List.of(5, 5));
        assertThat(segments("third")).isEqualTo(segments("second"));
    }

    @Test
    void whatPeopleGaveStaysWhereTheModelIsSureOfNothing() throws IOException {
        label(Map.of(), red(0, 1, 1), red(2, 3, 0.9), red(5, 5, 1));
        next("dataset", 0.99, "next");
        assertThat(segments("next")).containsExactly(red(0, 1, 1), red(5, 5, 1));
    }

    @Test
    void completeFramesKeepTheirLabelsAndGetNoOthersEvenWhereTheyHaveNone() throws IOException {
        label(Map.of("complete", List.of(new FrameRange(0, 4))), red(0, 1, 0.6), red(3, 4, 0.6), red(4, 5, 0.6));
        next("dataset", 0.5, "next");

        assertThat(frames("next"))
                .isEqualTo(Map.of(0, "kept red", 1, "kept red", 3, "kept red", 4, "blue, red", 5, "blue, red"));
        assertThat(segments("next")).contains(red(0, 1, 0.6), red(3, 3, 0.6));
    }

    @Test
    void examplesOfBackgroundStayInTheNextRound() throws IOException {
        Segment background = new Segment(List.of(0, 0), List.of());
        label(Map.of("complete", List.of(new FrameRange(0, 1))), background, red(3, 4, 0.6));
        next("dataset", 0.5, "next");

        assertThat(segments("next")).contains(background).hasSizeGreaterThan(1);
    }

    @Test
    void nothingIsAddedOutsideTheRegionNorBeyondTheDatasetsFramesWhereItsLabelOutputIsGone() throws IOException {
        Rle rightHalf = Rle.full(RedBoxes.WIDTH / 2, RedBoxes.HEIGHT)
                .placed(RedBoxes.WIDTH / 2, 0, RedBoxes.WIDTH, RedBoxes.HEIGHT);
        label(Map.of("ignored", rightHalf), red(1, 2, 0.9), red(3, 4, 0.9));
        next("dataset", 0.5, "next");
        assertThat(frames("next")).isEqualTo(Map.of(1, "red", 2, "red", 3, "red", 4, "red"));
    }

    @Test
    void withoutVideosForValidationThereIsNothingToScore() throws IOException {
        RedBoxes single =
                RedBoxes.local(folder.resolve("single"), storage, FRAMES, 2).write(1);
        try (AssembledDataset dataset = AssembledDataset.open(single.uri(), storage)) {
            SegmentValidation validation = new SegmentValidation(new ValidationVideos(dataset, storage), storage, 4);
            assertThatThrownBy(() -> validation.process(scored(), ONE_CLASS, LEAST, samples(), () -> {}))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageContaining("no video is kept for validation");
        }
    }
}
