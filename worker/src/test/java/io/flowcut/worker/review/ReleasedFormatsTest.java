package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.testing.TestData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first edit of an output of each released format stores the current format, and loses nothing. */
@Tag("slow")
class ReleasedFormatsTest {
    private static final String NAME = "okapi";

    /** The values of run.json that every edit computes again: who wrote it, the label files, the class counts, and the job's time outside its videos. */
    private static final String COMPUTED =
            "/(formatVersion|versions/.*|digests/(?!inputs).*|videos/\\d+/uri|classes/tracks/.*|steps/.*|gpu/seconds)";

    /** Format 10 stored this flag for the split, which no longer needs it. */
    private static final String UNUSED = "/footage/sharesSide";

    @TempDir
    Path folder;

    @ParameterizedTest(name = "format {index}: {0}")
    @ValueSource(
            strings = {
                "d3953f2",
                "a956d5a",
                "913ce73d",
                "31aa8f7f",
                "efefd03e",
                "feac3180",
                "a24d72ef",
                "ae235be9",
                "594c7f29",
                "88d90d8d",
                "75b017e7"
            })
    void namingATrackConvertsTheOutput(String release) throws Exception {
        Path labels = TestData.unpackRelease(release, folder).resolve("labels");
        JsonNode summary = read(labels.resolve(OutputNames.SUMMARY));
        List<Shown> tracks = tracks(labels);
        Shown first = tracks.get(0);
        List<String> classes = classes(labels);
        boolean corrected = Files.isDirectory(labels.resolve(OutputNames.CHECKED));

        try (Reviewed review = new Reviewed(labels.toString())) {
            review.edit(new Edit.Name(NAME), first.video(), (int) first.id());
            review.awaitLabels();
        }

        JsonNode converted = read(labels.resolve(OutputNames.SUMMARY));
        assertThat(converted.get("formatVersion").asInt()).isEqualTo(OutputFormat.CURRENT);
        assertThat(read(labels.resolve(OutputNames.RUN)).get("formatVersion").asInt())
                .isEqualTo(OutputFormat.CURRENT);
        Map<String, String> recorded = values(summary);
        recorded.keySet().removeIf(pointer -> pointer.matches(COMPUTED) || pointer.endsWith(UNUSED));
        assertThat(values(converted)).containsAllEntriesOf(recorded);

        assertThat(classes(labels)).startsWith(classes.toArray(String[]::new)).endsWith(NAME);
        assertThat(tracks.stream().anyMatch(Shown::checked))
                .as("the correction of the release")
                .isEqualTo(corrected);
        List<Shown> after = tracks(labels);
        assertThat(after).zipSatisfy(tracks, (now, before) -> {
            boolean named = before.equals(first);
            assertThat(new Shown(now.video(), now.id(), now.category(), now.checked(), withoutDrawn(now, tracks)))
                    .isEqualTo(new Shown(
                            before.video(),
                            before.id(),
                            named ? NAME : before.category(),
                            named || before.checked(),
                            withoutDrawn(before, tracks)));
        });
    }

    @Test
    void theDatasetOfFormat10IsExportedWithItsClassesAndBothSplits() throws IOException {
        Path dataset = TestData.unpackRelease("88d90d8d", folder).resolve("dataset");
        Path yolo = folder.resolve("yolo");

        Reviewed.succeed("export", dataset.toString(), "--format", "yolo", "--out", yolo.toString());

        assertThat(yolo.resolve("data.yaml")).content().containsSubsequence("red", "blue", "zebra");
        assertThat(yolo.resolve("labels/train")).isNotEmptyDirectory();
        assertThat(yolo.resolve("labels/val")).isNotEmptyDirectory();
    }

    /** A track as the label files have it. */
    private record Shown(String video, long id, String category, boolean checked, Map<Integer, Rle> masks) {}

    private static List<Shown> tracks(Path labels) {
        LabelledDataset dataset = DatasetFinder.open(labels);
        List<Shown> tracks = new ArrayList<>();
        for (LabelledVideo video : dataset.videos()) {
            for (LabelledTrack track : dataset.tracks(video)) {
                tracks.add(new Shown(
                        video.name(),
                        track.id(),
                        dataset.categoryNames().get(track.category()),
                        dataset.checked(video).contains(track.id()),
                        track.masks().stream().collect(Collectors.toMap(TrackMask::frame, TrackMask::mask))));
            }
        }
        return tracks;
    }

    private static List<String> classes(Path labels) {
        return List.copyOf(new TreeMap<>(DatasetFinder.open(labels).categoryNames()).values());
    }

    /** Formats 2 to 10 cut a drawn track out of the found ones, which now get these pixels back. */
    private static Map<Integer, Rle> withoutDrawn(Shown track, List<Shown> all) {
        Map<Integer, Rle> masks = new TreeMap<>(track.masks());
        for (Shown other : all) {
            if (other.checked() && other.id() != track.id() && other.video().equals(track.video())) {
                other.masks()
                        .forEach((frame, drawn) -> masks.computeIfPresent(frame, (any, mask) -> mask.without(drawn)));
            }
        }
        masks.values().removeIf(mask -> mask.area() == 0);
        return masks;
    }

    private static JsonNode read(Path file) throws IOException {
        return Json.COMPACT.readTree(file.toFile());
    }

    /** The numbers, texts and flags of a document, by their JSON pointers. */
    private static Map<String, String> values(JsonNode document) {
        Map<String, String> values = new TreeMap<>();
        collect("", document, values);
        return values;
    }

    private static void collect(String pointer, JsonNode node, Map<String, String> values) {
        if (node.isObject()) {
            node.forEachEntry((key, value) -> collect(pointer + "/" + key, value, values));
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                collect(pointer + "/" + i, node.get(i), values);
            }
        } else {
            values.put(pointer, node.asText());
        }
    }
}
