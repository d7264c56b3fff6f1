package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An output folder that was renamed, copied or unpacked elsewhere is gone on with there. */
class MovedOutputTest extends CommandTest {
    private static final Pattern TRACK = Pattern.compile("<track .*?</track>", Pattern.DOTALL);

    private void generate(String to, int seed) {
        succeed(
                "generate",
                "--clips",
                "1",
                "--seed",
                "" + seed,
                "--frames",
                "6",
                "--objects",
                "2",
                "--size",
                "96x64",
                "--name",
                "clips",
                "--out",
                path(to));
    }

    /** Imports the labels of a folder without their first track. */
    private void deleteTrack(String labels) throws IOException {
        succeed("export", path(labels), "--format", "cvat", "--out", path("tracks.zip"));
        try (var zip = FileSystems.newFileSystem(folder.resolve("tracks.zip"))) {
            String xml = Files.readString(zip.getPath("annotations.xml"));
            Files.writeString(folder.resolve("tracks.xml"), TRACK.matcher(xml).replaceFirst(""));
        }
        succeed("import", path("tracks.xml"), "--into", path(labels));
        assertThat(out.toString()).endsWith(": 0 tracks corrected, 0 added, 1 deleted\n");
    }

    private void move(String from, String to) throws IOException {
        Files.createDirectories(folder.resolve(to).getParent());
        Files.move(folder.resolve(from), folder.resolve(to));
    }

    @ParameterizedTest
    @ValueSource(strings = {"renamed", "other/disk/labels", "Übung 1"})
    void correctionsAreTakenWhereTheFolderLiesNow(String place) throws IOException {
        generate("labels", 5);
        move("labels", place);
        deleteTrack(place);
        succeed("review", path(place), "--out", path("review"));
        succeed("dataset", "assemble", path(place), "--out", path("dataset"), "--set", "assembly.minScore=0");
        // The clips lie in the folder and went with it.
        assertThat(Files.readString(folder.resolve("dataset/videos.jsonl")))
                .contains(folder.resolve(place).toUri().getRawPath());
        // Once more, from what was just corrected there.
        move(place, "again");
        deleteTrack("again");
    }

    @Test
    void aFolderThatTakesThePlaceOfAnotherKeepsItsOwnLabels() throws IOException {
        environment = Map.of("FLOWCUT_STORAGE_URI", path("store"));
        generate("a", 5);
        generate("b", 6);
        move("a", "old");
        move("b", "a");
        deleteTrack("a");
        deleteTrack("old");
    }
}
