package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.output.FrameRecords;
import io.flowcut.activities.output.GcRoots;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.worker.config.FlowCutConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Outputs that were moved away, and whose videos and artifacts may be gone. */
@Tag("slow")
class ArchivedOutputTest extends CommandTest {

    private static RgbImage boxAt(int x) {
        byte[] pixels = new byte[3 * 120 * 60];
        Arrays.fill(pixels, (byte) 200);
        for (int y = 35; y < 45; y++) {
            Arrays.fill(pixels, 3 * (y * 120 + x), 3 * (y * 120 + x + 16), (byte) 30);
        }
        return new RgbImage(120, 60, pixels);
    }

    /** The text of the files of all formats that read more than the labels, by their paths. */
    private Map<Path, String> exports(String labels, String target) throws IOException {
        succeed("export", path(labels), "--format", "table", "--scale", "2mm", "--out", path(target + "/table.csv"));
        succeed("export", path(labels), "--format", "mot-gt", "--out", path(target + "/gt"));
        succeed("export", path(labels), "--format", "coco", "--out", path(target + "/coco.json"));
        Map<Path, String> files = new TreeMap<>();
        for (Path file : FileTree.files(folder.resolve(target))) {
            if (!file.toString().contains(OutputNames.OWN)) {
                files.put(folder.resolve(target).relativize(file), Files.readString(file));
            }
        }
        return files;
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void exportsAreTheSameWithoutTheVideoAndTheStore(String layout) throws Exception {
        Path video = TestVideo.mpeg4("mov", 120, 60)
                .pixelAspect(1.25)
                .showing(t -> boxAt(10 + 4 * t))
                .write(folder.resolve("clip.mov"), 20);
        succeed(
                "label",
                video.toString(),
                "--out",
                path("labels"),
                "--layout",
                layout,
                "--region",
                "0,0,120,20",
                "--region",
                "0,20,120,40");
        // Without its own record, an output gives what the store says.
        Files.move(folder.resolve("labels/.flowcut/" + FrameRecords.FILE), folder.resolve("record"));
        Map<Path, String> before = exports("labels", "before");
        Files.move(folder.resolve("record"), folder.resolve("labels/.flowcut/" + FrameRecords.FILE));

        Files.move(folder.resolve("labels"), folder.resolve("archive"));
        Files.delete(video);
        WorkFolder.remove(folder.resolve("archive/" + OutputNames.ARTIFACTS));

        assertThat(before.get(Path.of("table-tracks.csv"))).contains("region", ",file");
        assertThat(exports("archive", "after")).isEqualTo(before);
    }

    @Test
    void anEarlierReleasesOutputKeepsItsArtifactsWhenItsPathIsUsedAgain() throws IOException {
        unpackRelease("88d90d8d");
        Files.move(folder.resolve("labels"), folder.resolve("archive"));
        Files.move(folder.resolve("archive/" + OutputNames.ARTIFACTS), folder.resolve("store"));
        environment = Map.of("FLOWCUT_STORAGE_URI", path("store"));
        try (Storage storage = new Storage(FlowCutConfig.DEFAULT.storage().options(path("store")))) {
            ArtifactStore store = storage.artifacts();
            OutputManifest archived = OutputManifest.beside(storage.files(), Location.of(path("archive")))
                    .orElseThrow();
            // The next job into the folder in which the release wrote its output.
            OutputManifest next = OutputManifest.of(archived.output(), "next", "", List.of());
            new GcRoots(store).keepCommitted(next, Optional.empty());
            new GcRoots(store).moveToCommitted(next);
        }
        Map<Path, String> before = exports("archive", "before");

        succeed("gc", "--older-than", "0");
        WorkFolder.remove(folder.resolve("videos"));

        assertThat(exports("archive", "after")).isEqualTo(before);
    }
}
