package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ai.onnx.proto.OnnxMl.TensorProto;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.worker.endtoend.CameraClips;
import io.flowcut.worker.service.ProgramProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What release 0.8.0 made with the networks from DAVIS, which are no longer the default. */
@Tag("slow")
@Tag("extended")
class ReleasedNetworksTest extends CommandTest {
    private static final String NON_COMMERCIAL = "non-commercial (CC BY-NC 4.0)";

    private void runRelease(String... arguments) throws InterruptedException {
        try (ProgramProcess release =
                ProgramProcess.released("FLOWCUT_DAVIS_RELEASE", folder, "release", Map.of(), List.of(arguments))) {
            assertThat(release.waitFor(300)).as(release::err).isZero();
        }
    }

    private String[] train(String out, String weights) {
        return new String[] {
            "train",
            "--data=" + path("dataset"),
            "--out=" + path(out),
            "--set=network.weights=" + weights,
            "--set=training.steps=1",
            "--set=training.batch=1",
            "--set=network.height=160",
            "--set=network.width=160"
        };
    }

    private String[] predict(String model, String out) {
        return new String[] {
            "predict",
            path("clip.mp4"),
            "--model=" + path(model),
            "--out=" + path(out),
            "--set=prediction.minScore=0.05"
        };
    }

    private List<JsonNode> masks(String output) throws IOException {
        return json(output + "/annotations.json").get("annotations").findValues("segmentations");
    }

    /** The digests of the stored objects that hold a model's masks and scores before tracking, which differs between releases. */
    private List<Path> predictions(String output) throws IOException {
        List<Path> digests = new ArrayList<>();
        for (Path file : FileTree.files(folder.resolve(output + "/.flowcut/artifacts/objects"))) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("\"masks\":[{\"mask\"")) {
                digests.add(file.getFileName());
            }
        }
        return digests;
    }

    /** Its backbone's weights are the only matrices of bytes in a model. */
    private List<Integer> backbone(String training) throws IOException {
        return OnnxSignature.model(folder.resolve(training + "/model/model.onnx"))
                .orElseThrow()
                .getGraph()
                .getInitializerList()
                .stream()
                .filter(weights ->
                        weights.getDataType() == TensorProto.DataType.INT8_VALUE && weights.getDimsCount() == 2)
                .map(TensorProto::hashCode)
                .toList();
    }

    /** As model.json, MLflow's description and the ONNX file state them. */
    private List<String> terms(String training) throws IOException {
        String model = training + "/model/";
        return List.of(
                json(model + "model.json").path("terms").asText(),
                json(model + "MLmodel").at("/metadata/terms").asText(),
                OnnxSignature.read(folder.resolve(model + "model.onnx"))
                        .orElseThrow()
                        .says("terms"));
    }

    @Test
    void aDefaultModelPredictsAndPassesItsBackboneAndTermsOnToItsDescendants() throws Exception {
        unpackRelease("ae235be9");
        runRelease(train("old", ""));

        succeed(predict("old/model", "after"));
        succeed(train("child", path("old/model")));
        succeed(train("grandchild", path("child/model")));

        assertThat(masks("after")).isNotEmpty();
        List<Integer> released = backbone("old");
        assertThat(released).isNotEmpty();
        for (String descendant : List.of("child", "grandchild")) {
            assertThat(backbone(descendant)).isEqualTo(released);
            assertThat(terms(descendant)).allMatch(terms -> terms.contains(NON_COMMERCIAL));
        }

        // The same command in the same store does not reuse the release's checkpoint.
        succeed(train("old", ""));
        assertThat(backbone("old")).isNotEmpty().isNotEqualTo(released);
        assertThat(terms("old")).containsOnly(ModelDescription.UNRESTRICTED);
    }

    @Test
    void aTinyModelPredictsAsBefore() throws Exception {
        unpackRelease("d3953f2");
        runRelease(predict("model", "before"));
        succeed(predict("model", "after"));

        assertThat(predictions("after")).isNotEmpty().isEqualTo(predictions("before"));
    }

    private Path clip(String name, int ground) throws Exception {
        return CameraClips.write(folder.resolve(name + ".mp4"), 0, CameraClips.FRAMES, ground, 8);
    }

    /** The classes of a video's tracks. */
    private List<Integer> classes(String id) {
        LabelledDataset dataset = DatasetFinder.open(folder.resolve("out"));
        return dataset.videos().stream()
                .filter(video -> video.name().equals(id))
                .flatMap(video -> dataset.tracks(video).stream())
                .map(LabelledTrack::category)
                .toList();
    }

    /** Returns the classes of the videos "bright" and "dark" in the folder "day1". The folder "day2" has similar ones, "a" and "b". */
    private List<List<Integer>> clusterWithTheRelease() throws Exception {
        clip("day1/bright", 220);
        clip("day1/dark", 110);
        clip("day2/a", 216);
        clip("day2/b", 114);
        runRelease("label", path("day1"), "--out", path("out"), "--clusters=2");
        List<List<Integer>> classes = List.of(classes("bright"), classes("dark"));
        assertThat(classes).containsExactlyInAnyOrder(List.of(1), List.of(2));
        return classes;
    }

    private void append(String videos) {
        succeed("label", path(videos), "--out", path("out"), "--clusters=2", "--append");
    }

    @Test
    void theReleasesClustersOutliveTheirVideosAfterAnAppendWithoutNewOnes() throws Exception {
        List<List<Integer>> before = clusterWithTheRelease();
        append("day1");
        succeed("gc", path("out"), "--older-than=0");
        Files.delete(folder.resolve("day1/bright.mp4"));
        Files.delete(folder.resolve("day1/dark.mp4"));

        append("day2");

        assertThat(List.of(classes("bright"), classes("dark"))).isEqualTo(before);
        assertThat(List.of(classes("a"), classes("b"))).isEqualTo(before);
        assertThat(json("out/run.json").toString()).doesNotContain("otherClusters");
    }

    @Test
    void aClusterOfTheReleaseWithoutVideosIsLeftOutWithAWarning() throws Exception {
        List<List<Integer>> before = clusterWithTheRelease();
        Files.delete(folder.resolve("day1/dark.mp4"));
        Files.delete(folder.resolve("day2/b.mp4"));

        append("day2");

        assertThat(List.of(classes("a"), classes("dark"))).isEqualTo(before);
        assertThat(json("out/run.json").toString())
                .contains("no video of cluster-" + before.get(1).get(0) + " could be read");
    }

    @Test
    void aCollectionOfNoDavisKeepsItsLabels() throws Exception {
        clip("day1/a", 220);
        runRelease("label", path("day1"), "--out", path("out"), "--set=features.model=no-davis");
        List<JsonNode> before = masks("out");

        succeed("label", path("day1"), "--out", path("out"), "--set=features.model=no-davis", "--append");
        assertThat(masks("out")).isEqualTo(before);
        assertThat(json("out/run.json").at("/appended/replaced").asInt(-1)).isZero();
        assertThat(json("out/run.json").get("steps").findValuesAsText("step")).doesNotContain("flow", "background");
    }
}
