package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.worker.endtoend.HubModelsTest;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.service.ProgramProcess;
import java.awt.image.Raster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What releases wrote in /srv/flowcut is opened, continued and extended elsewhere: a video, its labels with a
 * correction in them, the dataset made of these, and a model. Whatever lies in /srv/flowcut today does not matter, since
 * the video beside a moved output comes first if it has the content that was labelled.
 */
@Tag("slow")
class ReleasedOutputTest extends CommandTest {
    private static final Pattern TRACK = Pattern.compile("<track .*?</track>", Pattern.DOTALL);

    /** The frames that release 913ce73d labelled. */
    private static final List<Integer> RANGE = IntStream.range(4, 20).boxed().toList();

    private Map<String, byte[]> files(String name) throws IOException {
        Map<String, byte[]> files = new HashMap<>();
        try (Stream<Path> all = Files.walk(folder.resolve(name))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(folder.resolve(name).relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        return files;
    }

    private static List<String> checked(JsonNode annotations) {
        List<String> checked = new ArrayList<>();
        for (JsonNode track : annotations.get("annotations")) {
            if (track.path("checked").asBoolean()) {
                checked.add(track.get("segmentations").toString());
            }
        }
        return checked;
    }

    @Test
    void labellingAgainKeepsTheCorrection() throws IOException {
        unpackRelease("d3953f2");
        List<String> corrected = checked(json("labels/annotations.json"));
        assertThat(corrected).isNotEmpty();

        succeed("label", path("clip.mp4"), "--out", path("labels"));

        assertThat(files("labels/masks")).hasSize(16);
        assertThat(checked(json("labels/annotations.json"))).isEqualTo(corrected);
        // The release found objects by what it knew of their look then, so this is done again; a second run finds all.
        succeed("label", path("clip.mp4"), "--out", path("labels"));
        for (JsonNode step : json("labels/run.json").get("steps")) {
            assertThat(step.get("computed").asInt()).as("%s", step).isZero();
            boolean countsFrames = !step.get("step").asText().matches("probe|export|assemble|other");
            assertThat(step.get("reused").asInt()).as("%s", step).isEqualTo(countsFrames ? 16 : 0);
        }
    }

    @Test
    void labelsAreExportedReviewedCorrectedAndAssembled() throws IOException {
        unpackRelease("d3953f2");
        succeed("export", path("labels"), "--format", "cvat", "--out", path("tracks.zip"));
        succeed("export", path("labels"), "--format", "yolo", "--out", path("yolo"));
        assertThat(files("yolo/images")).hasSize(16);
        succeed("review", path("labels"), "--out", path("review"));

        succeed("import", path("tracks.zip"), "--into", path("labels"));
        assertThat(out.toString()).endsWith("clip: nothing was changed\n");
        int tracks = json("labels/annotations.json").get("annotations").size();
        try (var zip = FileSystems.newFileSystem(folder.resolve("tracks.zip"))) {
            String xml = Files.readString(zip.getPath("annotations.xml"));
            Files.writeString(folder.resolve("deleted.xml"), TRACK.matcher(xml).replaceFirst(""));
        }
        succeed("import", path("deleted.xml"), "--into", path("labels"));
        assertThat(out.toString()).endsWith("clip: 0 tracks corrected, 0 added, 1 deleted\n");
        assertThat(json("labels/annotations.json").get("annotations")).hasSize(tracks - 1);
        assertThat(folder.resolve("labels/report.html")).isNotEmptyFile();

        succeed("dataset", "assemble", path("labels"), "--out", path("next"), "--set", "assembly.valShare=0");
        assertThat(files("next").get("videos.jsonl")).asString().contains(path("clip.mp4"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"d3953f2", "913ce73d", "31aa8f7f", "efefd03e", "a24d72ef", "ae235be9", "594c7f29"})
    void theDatasetIsAssembledWithTheObjectsThatItHad(String release) throws IOException {
        unpackRelease(release);
        var before = trainingObjects("dataset");
        succeed("dataset", "assemble", path("labels"), "--out", path("dataset"), "--set", "assembly.valShare=0");
        assertThat(trainingObjects("dataset")).isNotEmpty().isEqualTo(before);
    }

    @Test
    void theLastReleasesClipsAreRemovedWithoutATraceAndItsModelPredicts() throws IOException {
        unpackRelease("75b017e7");

        succeed("remove", "b", "--from", path("labels"));
        succeed("predict", path("recordings/b.mp4"), "--model", path("model"), "--out", path("predicted"));

        assertThat(files("labels").keySet())
                .noneMatch(path -> path.contains("masks/b"))
                .anyMatch(path -> path.startsWith("masks/a_"));
        assertThat(json("predicted/annotations.json").get("categories").findValuesAsText("name"))
                .containsExactly("car", "person", "roof");
    }

    /** PyTorch takes its time. */
    @Test
    void theModelPredictsAndTheDatasetIsTrainedOn() throws IOException {
        unpackRelease("d3953f2");
        succeed("predict", path("clip.mp4"), "--model", path("model"), "--out", path("predicted"));
        assertThat(files("predicted/masks")).hasSize(16);
        succeed(briefTraining());
        assertThat(json("trained/model/model.json").get("step").asInt()).isEqualTo(2);
        succeed("predict", path("clip.mp4"), "--model", path("trained/model"), "--out", path("again"));
        succeed("label", path("clip.mp4"), "--detector", path("trained/model"), "--out", path("detected"));
        assertThat(json("detected/run.json").get("labelledBy").asText()).isEqualTo("detector model");
        assertThat(files("detected/masks")).hasSize(16);
        succeed(
                "train",
                "--preset",
                "tiny",
                "--data",
                path("dataset"),
                "--out",
                path("tiny"),
                "--set",
                "training.steps=1");
        assertThat(json("tiny/model/model.json").get("network"))
                .isEqualTo(json("model/model.json").get("network"));
    }

    /** The class of each track in annotations.json, with the frames that it has a mask in. */
    private Map<String, List<Integer>> framesByClass() throws IOException {
        JsonNode labels = json("labels/annotations.json");
        Map<Integer, String> names = new HashMap<>();
        labels.get("categories")
                .forEach(one -> names.put(one.get("id").asInt(), one.get("name").asText()));
        return labels.get("annotations")
                .valueStream()
                .collect(Collectors.toMap(
                        track -> names.get(track.get("category_id").asInt()),
                        track -> IntStream.range(0, track.get("areas").size())
                                .filter(frame -> track.get("areas").get(frame).asInt() > 0)
                                .boxed()
                                .toList()));
    }

    @Test
    void aNamedRangeIsLabelledAgainAndKeepsItsDrawnTrack() throws IOException {
        unpackRelease("913ce73d");
        JsonNode released = json("labels/annotations.json");
        List<Rle> masks = foreground();

        succeed(
                "label",
                path("clip.mp4"),
                "--out",
                path("labels"),
                "--set",
                "footage.start=4f",
                "--set",
                "footage.end=20f",
                "--set",
                "fixed.camera=never",
                "--set",
                "classes.examples=" + path("examples"));

        // The release missed the blue object, which today's networks may find.
        assertThat(framesByClass()).containsAllEntriesOf(Map.of("red", RANGE, "crate", RANGE));
        assertThat(json("labels/annotations.json").get("categories")).isEqualTo(released.get("categories"));
        assertThat(checked(json("labels/annotations.json"))).hasSize(1).isEqualTo(checked(released));
        // The optical flow and the refinement of outlines have changed, so found masks differ at their edges.
        assertThat(foreground())
                .isNotEmpty()
                .zipSatisfy(
                        masks,
                        (now, before) -> assertThat(now.and(before).iou(before)).isGreaterThan(0.85));
    }

    /** The labelled pixels of each frame. */
    private List<Rle> foreground() throws IOException {
        List<Rle> frames = new ArrayList<>();
        Path masks = folder.resolve("labels/masks");
        for (String name : new TreeSet<>(Outputs.pixelDigests(masks).keySet())) {
            Raster labels = ImageIO.read(masks.resolve(name).toFile()).getRaster();
            int width = labels.getWidth();
            frames.add(Rle.encode(
                    BinaryMask.where(width, labels.getHeight(), i -> labels.getSample(i % width, i / width, 0) > 0)));
        }
        return frames;
    }

    @Test
    void aDrawnTrackStaysWhenBackgroundSubtractionTakesOverFromMotion() throws IOException {
        unpackRelease("913ce73d");
        List<String> drawn = checked(json("labels/annotations.json"));

        succeed(
                "label",
                path("clip.mp4"),
                "--out",
                path("labels"),
                "--start",
                "4f",
                "--end",
                "20f",
                "--examples",
                path("examples"));

        assertThat(json("labels/run.json").at("/videos/0/fixedCamera")).isNotEmpty();
        assertThat(checked(json("labels/annotations.json"))).hasSize(1).isEqualTo(drawn);
        assertThat(framesByClass()).containsEntry("red", RANGE).containsEntry("crate", RANGE);
    }

    @Test
    void aNamedRangeIsExportedReviewedAndCorrected() throws IOException {
        unpackRelease("913ce73d");
        List<String> drawn = checked(json("labels/annotations.json"));
        succeed("export", path("labels"), "--format", "yolo", "--out", path("yolo"));
        assertThat(files("yolo/images")).hasSize(RANGE.size());
        assertThat(files("yolo").get("data.yaml")).asString().containsSubsequence("blue", "red", "crate");
        assertThat(files("yolo/labels").values())
                .hasSize(RANGE.size())
                .allSatisfy(file -> assertThat(
                                new String(file, StandardCharsets.UTF_8).lines().map(line -> line.split(" ")[0]))
                        .containsOnly("1", "2"));
        succeed("review", path("labels"), "--out", path("review"));

        succeed("export", path("labels"), "--format", "cvat", "--out", path("tracks.zip"));
        succeed("import", path("tracks.zip"), "--into", path("labels"));
        assertThat(out.toString()).endsWith("clip: nothing was changed\n");
        try (var zip = FileSystems.newFileSystem(folder.resolve("tracks.zip"))) {
            String xml = Files.readString(zip.getPath("annotations.xml"));
            Files.writeString(folder.resolve("renamed.xml"), xml.replace("label=\"red\"", "label=\"blue\""));
        }
        succeed("import", path("renamed.xml"), "--into", path("labels"));
        assertThat(framesByClass()).isEqualTo(Map.of("blue", RANGE, "crate", RANGE));
        assertThat(checked(json("labels/annotations.json"))).containsAll(drawn);
    }

    @Test
    void reviewedPromptsAreExportedAndCorrectedAndKeepWhatTheReviewSaid() throws IOException {
        unpackRelease("31aa8f7f");
        JsonNode released = json("labels/run.json");
        succeed("export", path("labels"), "--format", "yolo", "--complete", "--out", path("yolo"));
        assertThat(files("yolo/labels").values())
                .hasSize(8)
                .allSatisfy(file -> assertThat(
                                new String(file, StandardCharsets.UTF_8).lines().map(line -> line.split(" ")[0]))
                        .containsOnly("0", "2"));
        succeed("review", path("labels"), "--out", path("review"));

        succeed("export", path("labels"), "--format", "cvat", "--out", path("tracks.zip"));
        succeed("import", path("tracks.zip"), "--into", path("labels"));
        assertThat(out.toString()).endsWith("clip: nothing was changed\n");
        try (var zip = FileSystems.newFileSystem(folder.resolve("tracks.zip"))) {
            String xml = Files.readString(zip.getPath("annotations.xml"));
            Files.writeString(folder.resolve("renamed.xml"), xml.replace("label=\"red\"", "label=\"blue\""));
        }
        succeed("import", path("renamed.xml"), "--into", path("labels"));
        assertThat(framesByClass()).isEqualTo(Map.of("blue", frames(16), "crate", frames(13)));
        assertThat(json("labels/run.json").at("/videos/0/complete"))
                .hasSize(1)
                .isEqualTo(released.at("/videos/0/complete"));
    }

    private static List<Integer> frames(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    @Test
    void aDatasetOfReviewedPromptsHasTheirCompleteFramesAndTheVerdictsOfTheSample() throws IOException {
        unpackRelease("31aa8f7f");
        succeed("dataset", "assemble", path("labels"), "--out", path("next"));
        assertThat(json("next/videos.jsonl").get("complete"))
                .hasSize(1)
                .isEqualTo(json("dataset/videos.jsonl").get("complete"));
        assertThat(json("next/dataset.json").get("estimates"))
                .hasSize(1)
                .containsExactlyElementsOf(json("dataset/dataset.json").get("estimates"));
    }

    @Test
    void promptsAreLabelledAgainAndKeepTheirReview() throws IOException {
        unpackRelease("31aa8f7f");
        HubModelsTest.add("facebook/sam2.1-hiera-tiny", folder.resolve("models"));
        environment = Map.of("FLOWCUT_MODELS_CACHE", path("models"));
        JsonNode released = json("labels/run.json");
        List<String> corrected = checked(json("labels/annotations.json"));

        succeed(
                "label",
                path("clip.mp4"),
                "--prompts",
                path("prompts/clip.json"),
                "--end",
                "16f",
                "--out",
                path("labels"));

        assertThat(framesByClass()).isEqualTo(Map.of("red", frames(16), "crate", frames(13)));
        assertThat(checked(json("labels/annotations.json"))).hasSize(2).contains(corrected.get(1));
        assertThat(json("labels/run.json").at("/videos/0/complete")).isEqualTo(released.at("/videos/0/complete"));
    }

    /** A model is too large for the repository, so the release itself trains one. */
    @Test
    void aModelThatTheLastReleaseTrainedPredictsItsClasses() throws Exception {
        unpackRelease("31aa8f7f");
        List<String> train = List.of(briefTraining());
        try (ProgramProcess training = ProgramProcess.released(folder, "train", Map.of(), train)) {
            assertThat(training.waitFor(600)).as(training::err).isZero();
        }
        succeed("predict", path("clip.mp4"), "--model", path("trained/model"), "--out", path("predicted"));
        assertThat(files("predicted/masks")).hasSize(24);
        assertThat(json("predicted/annotations.json").get("categories").findValuesAsText("name"))
                .containsExactly("red", "blue", "crate");
    }

    @Test
    void aDatasetOfReviewedPromptsIsTrainedOn() throws IOException {
        unpackRelease("31aa8f7f");
        succeed(briefTraining());
        JsonNode model = json("trained/model/model.json");
        assertThat(model.get("step").asInt()).isEqualTo(2);
        assertThat(model.get("classes")).isEqualTo(json("dataset/dataset.json").get("classes"));
    }

    @Test
    void theTablesOfAStackBeginWithTheReleasedColumnsAndValues() throws IOException {
        unpackRelease("efefd03e");
        succeed("export", path("labels"), "--format", "table", "--zone", "left=0,0,50%,100%", "--out", path("today"));
        assertTablesBeginAsReleased();
    }

    private void assertTablesBeginAsReleased() throws IOException {
        assertThat(files("today")).containsKeys(files("tables").keySet().toArray(String[]::new));
        for (String table : List.of("positions.csv", "tracks.csv")) {
            assertThat(Files.readAllLines(folder.resolve("today").resolve(table)))
                    .zipSatisfy(
                            Files.readAllLines(folder.resolve("tables").resolve(table)),
                            (row, released) -> assertThat(row + ",").startsWith(released + ","));
        }
    }

    @Test
    void anApprovedStackIsExportedCorrectedAndLabelledAgain() throws IOException {
        unpackRelease("efefd03e");
        List<String> approved = checked(json("labels/annotations.json"));
        succeed("export", path("labels"), "--format", "yolo", "--out", path("yolo"));
        assertThat(files("yolo/images")).hasSize(24);
        assertThat(files("yolo/images/gap")).hasSize(2);
        succeed("review", path("labels"), "--out", path("review"));

        succeed("export", path("labels"), "--format", "cvat", "--out", path("tracks.zip"));
        try (var zip = FileSystems.newFileSystem(folder.resolve("tracks.zip"))) {
            String xml = Files.readString(zip.getPath("annotations.xml"));
            Files.writeString(folder.resolve("deleted.xml"), TRACK.matcher(xml).replaceFirst(""));
        }
        succeed("import", path("deleted.xml"), "--into", path("labels"));
        assertThat(checked(json("labels/annotations.json"))).containsExactly(approved.get(1));

        succeed("label", path("cells.tif"), "--count", "2", "--out", path("labels"));
        assertThat(json("labels/annotations.json").get("annotations")).hasSize(1);
        assertThat(checked(json("labels/annotations.json"))).containsExactly(approved.get(1));
    }

    @Test
    void theModelOfASceneFindsItsCellsAndIsTrainedFurtherOnTheDataset() throws IOException {
        unpackRelease("efefd03e");
        succeed("predict", path("cells.tif"), "--model", path("model"), "--out", path("predicted"));
        assertThat(json("predicted/annotations.json").get("annotations")).hasSize(2);
        for (String frame : List.of("00000.png", "00023.png")) {
            Map<Integer, Rle> found = PalettePng.read(folder.resolve("predicted/masks/cells/" + frame))
                    .objects();
            assertThat(PalettePng.read(folder.resolve("labels/masks/cells/" + frame))
                            .objects()
                            .values())
                    .hasSize(2)
                    .allSatisfy(cell -> assertThat(found.values()).anyMatch(mask -> mask.iou(cell) > 0.7));
        }

        succeed(
                "train",
                "--preset",
                "scene",
                "--data",
                path("dataset"),
                "--out",
                path("trained"),
                "--set",
                "network.weights=" + path("model"),
                "--set",
                "training.steps=2");
        assertThat(json("trained/model/model.json").get("step").asInt()).isEqualTo(2);
    }

    @Test
    void theTablesOfPackedLabelsKeepTheirArena() throws IOException {
        unpackRelease("feac3180");
        succeed("export", path("labels"), "--format", "table", "--out", path("today"));
        assertTablesBeginAsReleased();
    }

    /** The masks of each track, in any layout. */
    private List<JsonNode> exportedMasks(String labels) throws IOException {
        succeed("export", path(labels), "--format", "ytvis", "--out", path("exported.json"), "--replace");
        return json("exported.json").findValues("segmentations");
    }

    @Test
    void approvedPackedLabelsAreExportedAssembledCorrectedAndLabelledAgain() throws IOException {
        unpackRelease("feac3180");
        List<JsonNode> approved = exportedMasks("labels");
        assertThat(approved)
                .hasSize(2)
                .allSatisfy(masks -> assertThat(masks.findValues("counts")).hasSize(24));
        succeed("review", path("labels"), "--out", path("review"));
        succeed("dataset", "assemble", path("labels"), "--out", path("next"), "--set", "assembly.valShare=0");
        assertThat(trainingObjects("next")).hasSize(2 * 24);

        succeed("export", path("labels"), "--format", "cvat", "--out", path("tracks.zip"));
        try (var zip = FileSystems.newFileSystem(folder.resolve("tracks.zip"))) {
            String xml = Files.readString(zip.getPath("annotations.xml"));
            Files.writeString(folder.resolve("deleted.xml"), TRACK.matcher(xml).replaceFirst(""));
        }
        succeed("import", path("deleted.xml"), "--into", path("labels"));
        assertThat(exportedMasks("labels")).containsExactly(approved.get(1));

        succeed(
                "label",
                path("mice.mp4"),
                "--layout=packed",
                "--arena",
                path("arena.yaml"),
                "--count=2",
                "--out",
                path("labels"));
        assertThat(exportedMasks("labels")).containsExactly(approved.get(1));
    }

    @Test
    void aSelfTrainedModelFindsItsMiceAndIsTrainedFurtherOnItsConfirmedLabels() throws IOException {
        unpackRelease("feac3180");
        succeed("predict", path("mice.mp4"), "--model", path("model"), "--out", path("predicted"));
        assertThat(exportedMasks("predicted")).hasSize(2);

        succeed(
                "train",
                "--preset=scene",
                "--data",
                path("dataset"),
                "--out",
                path("trained"),
                "--set=network.weights=" + path("model"),
                "--set=training.steps=2");
        assertThat(json("trained/model/model.json").get("step").asInt()).isEqualTo(2);
    }

    @Test
    void aSplitAndDeletionsOfAReviewSurviveLabellingAgain() throws IOException {
        unpackRelease("a24d72ef");
        assertThat(exportedMasks("labels"))
                .map(masks -> masks.findValues("counts").size())
                .containsExactlyInAnyOrder(12, 30);
        List<String> corrected = checked(json("labels/annotations.json"));

        succeed("label", path("clip.mp4"), "--out", path("labels"));

        assertThat(exportedMasks("labels"))
                .map(masks -> masks.findValues("counts").size())
                .containsExactlyInAnyOrder(12, 30);
        assertThat(checked(json("labels/annotations.json"))).isNotEmpty().isEqualTo(corrected);
    }

    @Test
    void editsThatRecordTheirOriginsSurviveLabellingAgain() throws IOException {
        unpackRelease("ae235be9");
        List<String> corrected = checked(json("labels/annotations.json"));

        succeed("label", path("clip.mp4"), "--out", path("labels"));

        assertThat(exportedMasks("labels"))
                .map(masks -> masks.findValues("counts").size())
                .containsExactlyInAnyOrder(12, 30, 30);
        assertThat(checked(json("labels/annotations.json"))).isNotEmpty().isEqualTo(corrected);
    }

    @Test
    void aCollectionWithAnExpiredVideoKeepsItsApprovedTracksWhenTheOtherVideoIsRemoved() throws IOException {
        unpackRelease("594c7f29");
        assertThat(exportedMasks("labels")).hasSize(6);

        succeed("remove", "tuesday_cam", "--from", path("labels"));

        assertThat(exportedMasks("labels"))
                .map(masks -> masks.findValues("counts").size())
                .containsExactly(30, 30, 30);
        LabelledDataset labels = DatasetFinder.open(folder.resolve("labels"));
        assertThat(labels.checked(labels.videos().get(0))).hasSize(3);
    }

    private String[] briefTraining() {
        return new String[] {
            "train",
            "--data",
            path("dataset"),
            "--out",
            path("trained"),
            "--set",
            "training.steps=2",
            "--set",
            "training.batch=1"
        };
    }
}
