package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Exports that other programs train on. */
@Tag("slow")
@Tag("extended")
class TrainingExportTest extends CommandTest {

    private static final Rle CORNER = Rle.ofBox(new Box(0, 0, 8, 8), 96, 64);

    private void command(String line) {
        succeed(Stream.of(line.split(" "))
                .map(word -> word.replace("./", folder + "/"))
                .toArray(String[]::new));
    }

    @BeforeEach
    void generate() {
        command("generate --clips 2 --seed 5 --frames 6 --size 96x64 --out ./labels");
    }

    private List<Path> files(String below) throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve(below))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private int yoloObjects(String side) throws IOException {
        int objects = 0;
        for (Path file : files("yolo/labels/" + side)) {
            objects += Files.readAllLines(file).size();
        }
        return objects;
    }

    private void exportAll() {
        List.of("yolo", "coco", "ytvis-frames")
                .forEach(format -> command("export ./set --format " + format + " --out ./" + format));
    }

    @Test
    void anAssembledDatasetKeepsItsSplitAndHasEachFrameOnceWithAllItsObjects() throws IOException {
        command("dataset assemble ./labels --out ./set");
        exportAll();

        for (String side : List.of("train", "val")) {
            JsonNode stored = json("set/" + side + ".json");
            String video = stored.at("/videos/0/source_video").asText();
            String vis = "ytvis-frames/" + side.replace("val", "valid");
            for (String images : List.of("yolo/images/" + side, "coco/images/" + side, vis + "/JPEGImages")) {
                assertThat(files(images))
                        .hasSize(6)
                        .allMatch(file -> file.toString().contains(video));
            }
            assertThat(json(vis + "/instances.json").findValues("segmentations"))
                    .containsExactlyInAnyOrderElementsOf(stored.findValues("segmentations"));
            assertThat(TestVideo.difference(
                            TestImages.read(folder.resolve(vis + "/JPEGImages/" + video + "/00004.jpg")),
                            TestImages.read(files("labels/frames/" + video).stream()
                                    .sorted()
                                    .toList()
                                    .get(4))))
                    .isLessThan(5);
        }
        assertThat(json("coco/annotations/instances_train.json").get("annotations"))
                .hasSize(trainingObjects("set").size())
                .hasSize(yoloObjects("train"));
    }

    @Test
    void aDoubtfulMaskIsIgnoredOrCostsItsFrameAndAFrameThatMayLackObjectsIsLeftOut() throws IOException {
        command("dataset assemble ./labels --confirm --out ./set");
        StringBuilder evidence = new StringBuilder();
        for (String video : List.of("seed5-00000", "seed5-00001")) {
            List<VideoEvidence.Frame> frames = IntStream.range(0, 6)
                    .mapToObj(t -> new VideoEvidence.Frame(t, t != 5, t == 1 ? List.of(CORNER) : List.of(), List.of()))
                    .toList();
            evidence.append(Json.text(new VideoEvidence(video, VideoEvidence.Counts.NONE, frames, List.of())))
                    .append('\n');
        }
        Files.writeString(folder.resolve("set/evidence.jsonl"), evidence);
        exportAll();

        assertThat(err.toString())
                .contains(
                        "2 frames with a doubtful mask",
                        "2 frames in which objects may be missing",
                        "ignored: 2 doubtful masks");
        assertThat(files("yolo/images"))
                .hasSize(8)
                .noneMatch(file -> file.toString().matches(".*[15]\\.jpg"));
        JsonNode coco = json("coco/annotations/instances_train.json");
        assertThat(coco.get("images").findValuesAsText("frame_id")).containsExactly("0", "1", "2", "3", "4");
        assertThat(coco.get("annotations"))
                .filteredOn(one -> one.get("iscrowd").asInt() == 1)
                .singleElement()
                .matches(one -> one.at("/segmentation/counts").asText().equals(CORNER.compressed()));
        Plane image = TestImages.read(folder.resolve(
                        "coco/images/train/" + coco.at("/images/1/file_name").asText()))
                .green();
        assertThat(image.at(96 + 1)).isCloseTo(0x72, within(4));
        JsonNode vis = json("ytvis-frames/train/instances.json");
        assertThat(vis.findValues("frames")).map(JsonNode::toString).containsExactly("[0,1]", "[2,3]", "[4,4]");
        assertThat(vis.findValuesAsText("iscrowd")).containsOnlyOnce("1");
    }

    @Test
    void framesThatWereNeverLabelledAreLeftOutOrNamedAndACopyInAnotherContainerIsOnTheSameSide() throws Exception {
        List<Path> frames = files("labels/frames/seed5-00000").stream().sorted().toList();
        TestVideo.h264("mp4", 96, 64)
                .showing(t -> TestImages.read(frames.get(t)))
                .write(folder.resolve("a.mp4"), 6);
        TestVideo.h264("matroska", 96, 64)
                .showing(t -> TestImages.read(frames.get(t)))
                .write(folder.resolve("b.mkv"), 6);
        command("label ./a.mp4 ./b.mkv --start 1f --set features.model=motion --out ./part");
        command("export ./part --format ytvis --out ./all.json");
        command("export ./part --format ytvis-frames --out ./vis");
        command("dataset assemble ./part --set assembly.minScore=0 --out ./set");

        assertThat(err.toString()).contains("2 frames were never labelled");
        assertThat(out.toString()).contains("copies or parts of one recording");
        assertThat(json("vis/train/instances.json").findValues("frames"))
                .map(JsonNode::toString)
                .containsExactly("[1,2,3,4,5]", "[1,2,3,4,5]");
        assertThat(json("set/val.json").get("videos")).isEmpty();
    }

    @Test
    void ultralyticsAndRfDetrTrainOnAnExportAndTheTrainedYoloLabelsAClip() throws Exception {
        command("dataset assemble ./labels --out ./set");
        command("export ./set --format yolo --out ./yolo");

        MakersPython.run("FLOWCUT_DETECTORS_PYTHON", "/io/flowcut/worker/cli/trainers.py", folder);

        JsonNode trained = json("trained.json");
        assertThat(trained.get("train").asInt()).isPositive().isEqualTo(yoloObjects("train"));
        assertThat(trained.get("val").asInt()).isPositive().isEqualTo(yoloObjects("val"));
        assertThat(trained.get("detrSteps").asInt()).isGreaterThan(1);
        assertThat(trained.get("detrClasses")).hasToString("[\"object\"]");
        environment = Map.of("FLOWCUT_MODELS_CACHE", path("models"));
        command("models add ./own.onnx");

        command("label ./labels/frames/seed5-00000 --detector own --out ./detected");
        assertThat(json("detected/run.json").get("models").findValuesAsText("name"))
                .contains("own");
        assertThat(json("detected/annotations.json").get("annotations")).isNotEmpty();
    }
}
