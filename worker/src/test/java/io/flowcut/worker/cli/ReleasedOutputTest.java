package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What the release of format 1 wrote in /srv/flowcut is opened, continued and extended elsewhere: a video, its labels with a
 * correction in them, the dataset made of these, and a model.
 */
class ReleasedOutputTest extends CommandTest {
    private static final Pattern TRACK = Pattern.compile("<track .*?</track>", Pattern.DOTALL);

    @BeforeEach
    void copy() throws IOException {
        copyShared("released/d3953f2");
    }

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

    @Test
    void theDatasetIsAssembledAsItWas() throws IOException {
        byte[] before = files("dataset").get("train.json");
        succeed("dataset", "assemble", path("labels"), "--out", path("dataset"), "--set", "assembly.valShare=0");
        assertThat(files("dataset").get("train.json")).isEqualTo(before);
    }

    /** PyTorch takes its time. */
    @Test
    @Tag("slow")
    void theModelPredictsAndTheDatasetIsTrainedOn() throws IOException {
        succeed("predict", path("clip.mp4"), "--model", path("model"), "--out", path("predicted"));
        assertThat(files("predicted/masks")).hasSize(16);
        succeed("train", "--data", path("dataset"), "--out", path("trained"), "--set", "training.steps=2");
        assertThat(json("trained/model/model.json").get("step").asInt()).isEqualTo(2);
        succeed("predict", path("clip.mp4"), "--model", path("trained/model"), "--out", path("again"));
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
}
