package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.TestData;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Warning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OutputFormatTest {
    @TempDir
    Path folder;

    private Location labels() {
        return Location.of(folder.resolve("labels"));
    }

    /** Unpacks the output of a release, and changes one of its files. */
    private void unpack(String release, String name, Consumer<ObjectNode> change) throws IOException {
        Path file = TestData.unpackRelease(release, folder).resolve("labels").resolve(name);
        ObjectNode json = (ObjectNode) Json.COMPACT.readTree(file.toFile());
        change.accept(json);
        Files.write(file, Json.bytes(json));
    }

    private StoredSummary summary(String release, Consumer<ObjectNode> change) throws IOException {
        unpack(release, OutputNames.SUMMARY, change);
        return StoredSummary.find(DiskFiles.FAST, labels()).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            detector.rate   | 1        | 2         | ''
            classes.names   | red      | red,blue  | was searched for red but not for blue
            classes.names   | blue,red | red,blue  | ''
            detector.sha256 | one      | another   | perhaps not searched for all of red, blue
            """)
    void theSettingsOfFormat10TellWhichClassesItsVideosWereSearchedFor(
            String key, String first, String second, String gap) throws IOException {
        List<SearchedClasses> groups = summary("88d90d8d", json -> {
                    json.withObject("/videos/0/origin/settings").put(key, first);
                    json.withObject("/videos/1/origin/settings").put(key, second);
                })
                .searchedClasses();
        assertThat(groups).flatExtracting(SearchedClasses::videos).hasSize(2);
        String found = groups.get(0).gap(groups).orElse("");
        assertThat(found).contains(gap);
        assertThat(found.isEmpty()).isEqualTo(gap.isEmpty());
    }

    @Test
    void aVideoOfFormat1IsLabelledWhole() throws IOException {
        assertThat(summary("d3953f2", json -> {}).videos().get(0).coverage()).isEqualTo(Coverage.all(16));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void format3IgnoresThePixelsOutsideItsRegionUnlessBarsWereCropped(boolean bars) throws IOException {
        Box region = new Box(8, 4, 100, 50);
        StoredSummary run = summary(
                "913ce73d",
                json -> json.withObject("/videos/0/footage").put("bars", bars).putPOJO("region", region));

        assertThat(run.videos().get(0).coverage().ignored())
                .isEqualTo(bars ? null : Rle.ofBox(region, 256, 160).inverted());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            removed the labels of 2 videos that the inputs lack, which --append would have kept: a, b | removed          | [a, b]
            removed the labels of 1 video on request: a                                               | removedOnRequest | [a]
            replaced the labels of 1 video whose content has changed: b                               | replaced         | [b]
            kept the earlier labels of 1 skipped video: c                                             | skippedAndKept   | [c]
            cam.1: 3 tracks are in several parts of annotations.json; count only some                 | dividedTracks    | [cam.1]
            cam: the file is damaged: 2 packets could not be decoded                                  | damaged          | [cam]
            cam: nothing moves in the scene, so no object was found                                   | nothingMoves     | [cam]
            most frames have no mask (1 masks in 9 frames); try another method                        | other            | []
            """)
    void theWarningsOfFormat9GetTheirKindsAndTheirVideos(String text, String kind, String videos) throws IOException {
        Warning warning = summary("594c7f29", json -> json.putArray("warnings").add(text))
                .warningDetails()
                .get(0);

        assertThat(List.of(warning.kind(), warning.videos().toString(), warning.message()))
                .containsExactly(kind, videos, text);
    }

    @Test
    void theCurrentFormatIsNotConverted() throws IOException {
        StoredSummary run = summary(
                "88d90d8d",
                json -> json.put("formatVersion", OutputFormat.CURRENT).remove("warningDetails"));

        assertThat(run.warnings()).isNotEmpty();
        assertThat(run.warningDetails()).isEmpty();
    }

    @Test
    void aNewerSummaryIsRefusedAndNotTakenForAbsent() {
        assertThatThrownBy(() -> summary(
                        "88d90d8d",
                        json -> json.put("formatVersion", OutputFormat.CURRENT + 1)
                                .put("videos", "videos.parquet")))
                .hasMessageContaining("run.json: has format version " + (OutputFormat.CURRENT + 1));
    }

    @Test
    void aNewerManifestIsRefused() throws IOException {
        unpack("88d90d8d", OutputNames.RUN, json -> json.put("formatVersion", OutputFormat.CURRENT + 1));

        assertThatThrownBy(() -> OutputManifest.beside(DiskFiles.FAST, labels()))
                .hasMessageContaining("has format version " + (OutputFormat.CURRENT + 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "null", "[1]", "{\"videos\": [1]}", "{\"videos\": [{}]}", "{\"formatVersion\": 11, \"vid"})
    void aForeignOrDamagedFileIsNoSummary(String content) throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("labels")).resolve(OutputNames.SUMMARY), content);

        OutputFormat.requireSupported(DiskFiles.FAST, labels());

        assertThat(StoredSummary.find(DiskFiles.FAST, labels())).isEqualTo(Optional.empty());
    }
}
