package io.flowcut.activities.assembly;

import static io.flowcut.activities.assembly.LabelOutput.digest;
import static io.flowcut.activities.assembly.LabelOutput.square;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.assembly.AssemblyResult.LeftOut;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AssemblyTest {
    private static final AssemblyConfig CONFIG = new AssemblyConfig(
            4, 0.5, 0.35, 0.0005, 0, 0.25, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, "");
    private static final AssemblyConfig NO_VAL =
            new AssemblyConfig(4, 0.5, 0.35, 0.0005, 0, 0, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, "");
    private static final StepProgress PROGRESS = new FakeProgress(1);

    @TempDir
    Path folder;

    private LabelOutput labels(String name) {
        return new LabelOutput(folder.resolve(name));
    }

    private SegmentSelection select(String labels, AssemblyConfig config) {
        FileArtifactStore store = new FileArtifactStore(folder.resolve("store"));
        return new SegmentSelector(store, new LabelFiles(new LocalStorage(store).files()))
                .process(new SelectRequest(labels, config), PROGRESS);
    }

    private AssemblyResult assemble(String out, AssemblyConfig config, String... labels) {
        List<SegmentSelection> selections = new ArrayList<>();
        for (String one : labels) {
            selections.add(select(one, config));
        }
        Path target = folder.resolve(out);
        return new TrainingDataset(new LocalStorage(new FileArtifactStore(folder.resolve("store"))))
                .write(
                        new WriteRequest(
                                "set", selections, config, target.toUri().toString()),
                        PROGRESS);
    }

    private JsonNode json(String out, String file) throws IOException {
        return new JsonMapper().readTree(folder.resolve(out).resolve(file).toFile());
    }

    @Test
    void everyFilterTakesWhatItShould() {
        String labels = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.9, square(0), square(1))
                .segment("v", 0, 5, 0.9, square(0), square(1))
                .segment("v", 1, 2, 0.2, square(1), square(2))
                .segment("v", 2, 3, 0.9, square(2, 2), square(2, 2))
                .segment("v", 3, 4, 0.9, square(3), square(6, 5))
                .segment("v", 4, 5, 0.9, square(0), square(1))
                .segment("v", 5, 9, 0.35, square(9), square(9))
                .write();
        SegmentSelection selection = select(
                labels,
                new AssemblyConfig(
                        4, 0.5, 0.35, 0.01, 0, 0, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, ""));
        // The 5x5 square has an IoU of 25/64; the last segment stands right on every bound but that of the IoU.
        assertThat(selection.dropped()).isEqualTo(new Dropped(1, 1, 1, 1, 3, 1, 0));
        assertThat(selection.warnings()).isEmpty();
    }

    /** Each segment of the training side as its frames and its number of objects. */
    private List<String> segments(String out) throws IOException {
        JsonNode train = json(out, "train.json");
        List<JsonNode> owners = train.get("annotations").findValues("video_id");
        return train.get("videos")
                .valueStream()
                .map(video -> video.get("frames") + " " + Collections.frequency(owners, video.get("id")))
                .toList();
    }

    @Test
    void oneLabelledFrameIsEnoughWithAllItsObjects() throws IOException {
        String labels = labels("a")
                .video("v", digest(1))
                .track("v", 0.9, 3, square(0))
                .track("v", 1, 3, square(20, 1))
                .write();
        AssemblyResult result = assemble(
                "out",
                new AssemblyConfig(
                        4, 0.5, 0.35, 0.01, 0, 0, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, ""),
                labels);
        assertThat(segments("out")).containsExactly("[3,3] 2");
        assertThat(json("out", "train.json").at("/videos/0/file_names/1").asText())
                .isEqualTo("v/3.jpg");
        assertThat(result.dropped()).isEqualTo(Dropped.NONE);
    }

    @Test
    void aPairGetsTheFastObjectsThatTheMatchingLeftOut() throws IOException {
        String labels = labels("a")
                .video("v", digest(1))
                .track("v", 0.9, 0, square(0), square(1))
                .track("v", 0.9, 0, square(12), square(30))
                .segment("v", 0, 1, 0.9, square(0), square(1))
                .write();
        assemble("out", NO_VAL, labels);
        assertThat(segments("out")).containsExactly("[0,1] 2");
    }

    @Test
    void aPairThatWouldLackAnObjectGivesWayToItsFrames() throws IOException {
        LabelOutput output = labels("a")
                .video("v", digest(1))
                .track("v", 0.9, 0, square(0), square(1), square(2), square(3))
                .track("v", 0.9, 2, square(20), square(20, 4));
        for (int i = 0; i < 3; i++) {
            output.segment("v", i, i + 1, 0.9, square(i), square(i + 1));
        }
        // The second object appears in frame 2, and then changes its shape.
        assertThat(assemble("out", NO_VAL, output.write()).dropped().partial()).isEqualTo(2);
        assertThat(segments("out")).containsExactly("[0,1] 1", "[2,2] 2", "[3,3] 2");
        assertThat(json("out", "statistics.json").at("/train/objects").asInt()).isEqualTo(6);

        assemble("prompted", NO_VAL, output.labelledBy("prompts").write());
        assertThat(segments("prompted")).containsExactly("[0,1] 1", "[2,3] 2");
    }

    @Test
    void checkedObjectsThatCrossKeepTheirIdentities() throws IOException {
        String labels = labels("a")
                .video("v", digest(1))
                .track("v", 1, 0, square(0), square(21, 3))
                .track("v", 1, 0, square(20, 3), square(1))
                .segment("v", 0, 1, 1, square(0), square(1))
                .write();
        assemble("out", NO_VAL, labels);
        assertThat(json("out", "train.json").get("annotations").findValues("areas"))
                .map(JsonNode::toString)
                .containsExactly("[64,9]", "[9,64]");
    }

    @Test
    void anObjectThatAPairHasInPartsIsNotAddedAgain() throws IOException {
        Rle whole = square(0).or(square(8, 4));
        String labels = labels("a")
                .video("v", digest(1))
                .track("v", 0.9, 0, whole, whole)
                .segment("v", 0, 1, 0.9, square(0), square(0))
                .write();
        assemble("out", NO_VAL, labels);
        assertThat(segments("out")).containsExactly("[0,1] 1");
    }

    @Test
    void everyObjectThatIsLeftOutIsCountedWithItsReason() throws IOException {
        String labels = labels("a")
                .video("v", digest(1))
                .part("v", 2, new Box(0, 0, 40, 20))
                .track("v", 1, 0, square(0), square(0), square(0), square(0), square(0), square(0), square(0))
                .track("v", 0.2, 0, square(10))
                .track("v", 0.9, 2, square(20, 1))
                .write();
        AssemblyResult result = assemble(
                "out",
                new AssemblyConfig(
                        4, 0.5, 0.35, 0.01, 0, 0, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, ""),
                labels);
        assertThat(segments("out")).containsExactly("[2,4] 1");
        assertThat(result.dropped().objects()).isEqualTo(new LeftOut(1, 1, 3, 2, 0, 0));
        assertThat(folder.resolve("out/README.md"))
                .content()
                .contains("with no human annotation")
                .contains("Left out: 7 objects (1 below assembly.minScore, 1 of a few pixels, 3 outside the labelled");
    }

    @Test
    void aFrameWithPromptsIsNotTaughtAgainWithoutThem() throws IOException {
        String found = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.95, square(0), square(1))
                .write();
        String prompted = labels("b")
                .labelledBy("prompts")
                .video("v", digest(1))
                .track("v", 0.9, 0, square(0))
                .track("v", 0.9, 0, square(20))
                .write();
        AssemblyResult result = assemble("out", NO_VAL, found, prompted);
        assertThat(segments("out")).containsExactlyInAnyOrder("[0,0] 2", "[1,1] 1");
        assertThat(result.dropped().objects()).isEqualTo(new LeftOut(0, 0, 0, 0, 1, 0));
        assertThat(folder.resolve("out/README.md")).content().contains("given as prompts");
    }

    @Test
    void tracksThatWereChangedAreNotTrustedUntilTheyAreBack() throws IOException {
        LabelOutput output =
                labels("a").present("v").track("v", 0.9, 5, square(0)).segment("v", 0, 1, 0.9, square(0), square(1));
        String labels = output.write();
        Files.writeString(folder.resolve("a/annotations.json"), "{}");
        assertThat(assemble("out", NO_VAL, labels).warnings())
                .singleElement()
                .asString()
                .contains("annotations.json is missing or was changed");
        assemble("out", NO_VAL, output.write());
        assertThat(segments("out")).containsExactly("[0,1] 1", "[5,5] 1");
    }

    private Map<String, String> sides(String out) throws IOException {
        Map<String, String> sides = new TreeMap<>();
        for (String line : Files.readAllLines(folder.resolve(out).resolve("videos.jsonl"))) {
            JsonNode video = new JsonMapper().readTree(line);
            sides.put(video.get("video_id").asText(), video.get("split").asText());
        }
        return sides;
    }

    @Test
    void videosThatAreGoneOrReplacedAreLeftOutByNameAndTheOthersKeepTheirSides() throws IOException {
        LabelOutput output = labels("a");
        for (int i = 0; i < 12; i++) {
            output.present("v" + i).segment("v" + i, 0, 1, 0.9, square(i), square(i));
        }
        String labels = output.write();
        assertThat(assemble("before", CONFIG, labels).warnings()).isEmpty();
        Files.delete(folder.resolve("a/v3.mp4"));
        Files.writeString(folder.resolve("a/v7.mp4"), "another video");

        assertThat(assemble("after", CONFIG, labels).warnings())
                .containsExactly("left out of the dataset, since the videos are gone or were replaced: v3, v7");

        Map<String, String> expected = sides("before");
        expected.keySet().removeAll(List.of("v3", "v7"));
        assertThat(sides("after")).isEqualTo(expected);
        assertThat(json("after", "dataset.json").get("expiredVideos")).hasToString("[\"v3\",\"v7\"]");
    }

    @Test
    void labelsWhoseVideosAllLieElsewhereAreAssembledWithAWarning() throws IOException {
        String labels = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.9, square(0), square(1))
                .write();
        assertThat(assemble("out", NO_VAL, labels).warnings())
                .singleElement()
                .asString()
                .contains("no video of these labels was found", "/videos/v.mp4");
        assertThat(sides("out")).containsOnlyKeys("v");
    }

    @Test
    void theIouMustBeExceeded() {
        HalfOverlap halves = new HalfOverlap();
        String labels = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.9, halves.whole, halves.half)
                .write();
        assertThat(select(labels, CONFIG).dropped().iou()).isEqualTo(1);
        assertThat(select(
                                labels,
                                new AssemblyConfig(
                                        4,
                                        0.49,
                                        0,
                                        0,
                                        0,
                                        0,
                                        0,
                                        "",
                                        /* confirm= */ false,
                                        "",
                                        /* pairsOnly= */ false,
                                        ""))
                        .dropped()
                        .iou())
                .isZero();
    }

    /** Two masks with an IoU of exactly a half. */
    private static final class HalfOverlap {
        private final Rle half = square(0, 8);
        private final Rle whole = square(0, 8).or(square(8, 8));
    }

    @Test
    void videosAreSplitWholeAndTheOrderOfTheOutputsDoesNotCount() throws IOException {
        LabelOutput first = labels("a");
        LabelOutput second = labels("b");
        for (int i = 0; i < 4; i++) {
            first.video("v" + i, digest(i)).segment("v" + i, 0, 1, 0.9, square(i), square(i));
            first.segment("v" + i, 1, 2, 0.8, square(i), square(i + 1));
            second.video("w" + i, digest(10 + i)).segment("w" + i, 0, 3, 0.7, square(2 * i), square(2 * i));
        }
        String a = first.write();
        String b = second.write();
        AssemblyResult result = assemble("out", CONFIG, a, b);
        assertThat(assemble("again", CONFIG, b, a)).isEqualTo(result);
        assertThat(result.train().videos()).isEqualTo(5);
        assertThat(result.val().videos()).isEqualTo(3);
        assertThat(result.train().segments() + result.val().segments()).isEqualTo(12);
        JsonNode train = json("out", "train.json");
        JsonNode val = json("out", "val.json");
        List<String> valVideos = val.at("/videos").findValuesAsText("source_video");
        assertThat(train.at("/videos").findValuesAsText("source_video")).doesNotContainAnyElementsOf(valVideos);
        assertThat(train.at("/annotations"))
                .hasSize(Math.toIntExact(result.train().instances()));
        assertThat(Files.readAllLines(folder.resolve("out/videos.jsonl"))).hasSize(8);
        assertThat(Files.readAllBytes(folder.resolve("out/train.json")))
                .isEqualTo(Files.readAllBytes(folder.resolve("again/train.json")));
        AssemblyConfig otherSeed = new AssemblyConfig(
                4, 0.5, 0.35, 0.0005, 0, 0.25, 7, "", /* confirm= */ false, "", /* pairsOnly= */ false, "");
        assertThat(assemble("other", otherSeed, a, b).digest()).isNotEqualTo(result.digest());
        JsonNode described = json("out", "dataset.json");
        assertThat(described.get("digest").asText()).isEqualTo(result.digest());
        assertThat(described.get("schema")).hasSize(9);
        // As text, since the order of the keys must be the same in every process.
        assertThat(described.at("/schema/5").toString()).isEqualTo("""
            {"name":"segmentations","type":"array","items":{"type":"object","properties":{\
            "size":{"type":"array","items":{"type":"long"},"required":true},\
            "counts":{"type":"string","required":true}}},"required":true}""");
        assertThat(Files.readString(folder.resolve("out/README.md"))).contains("| videos | 5 | 3 |");
        assertThat(json("out", "statistics.json").at("/train/framesBetween/1").asInt()
                        + json("out", "statistics.json")
                                .at("/val/framesBetween/1")
                                .asInt())
                .isEqualTo(8);
    }

    @Test
    void aVideoOfTwoOutputsCountsOnceWithItsBetterLabels() throws IOException {
        String a = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.5, square(0), square(0))
                .segment("v", 1, 2, 0.9, square(1), square(1))
                .write();
        String b = labels("b")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.8, square(5), square(5))
                .segment("v", 1, 2, 0.7, square(6), square(6))
                .video("other", digest(2))
                .segment("other", 0, 1, 0.6, square(6), square(6))
                .write();
        AssemblyResult result = assemble("out", NO_VAL, a, b);
        assertThat(assemble("again", NO_VAL, b, a).digest()).isEqualTo(result.digest());
        assertThat(result.train().videos()).isEqualTo(2);
        assertThat(result.train().segments()).isEqualTo(3);
        assertThat(result.dropped().duplicates()).isEqualTo(2);
        assertThat(result.dropped().objects()).isEqualTo(new LeftOut(0, 0, 0, 0, 3, 0));
        List<Double> scores = new ArrayList<>();
        json("out", "train.json")
                .at("/annotations")
                .forEach(one -> scores.add(one.get("score").asDouble()));
        assertThat(scores).containsExactlyInAnyOrder(0.6, 0.7, 0.8);
    }

    @Test
    void differentVideosOfOneNameStayApart() throws IOException {
        String a = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.5, square(0), square(0))
                .write();
        String b = labels("b")
                .video("v", digest(2))
                .segment("v", 0, 1, 0.5, square(9), square(9))
                .write();
        AssemblyResult result = assemble("out", NO_VAL, a, b);
        assertThat(result.train().videos()).isEqualTo(2);
        assertThat(json("out", "train.json").at("/videos").findValuesAsText("source_video"))
                .containsExactlyInAnyOrder(
                        "v-" + digest(1).substring(0, 8), "v-" + digest(2).substring(0, 8));
    }

    @Test
    void aLimitSpreadsTheSegmentsOverTheVideo() throws IOException {
        LabelOutput output = labels("a").video("v", digest(1));
        for (int i = 0; i < 12; i++) {
            output.segment("v", i, i + 1, 0.9, square(i), square(i + 1));
        }
        AssemblyConfig limited =
                new AssemblyConfig(4, 0.5, 0, 0, 3, 0, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, "");
        String labels = output.write();
        assertThat(starts("out", limited, labels)).containsExactly(3, 7, 11);
        Dropped dropped = assemble("again", limited, labels).dropped();
        assertThat(dropped.surplus()).isEqualTo(9);
        assertThat(dropped.objects()).isEqualTo(new LeftOut(0, 0, 0, 0, 0, 13 - 6));
    }

    @Test
    void whatPeopleCheckedComesFirst() throws IOException {
        LabelOutput output = labels("a").video("v", digest(1));
        LabelOutput other = labels("b").video("v", digest(1));
        for (int i = 0; i < 12; i++) {
            output.segment("v", i, i + 1, i == 4 || i == 5 ? 1 : 0.5, square(i), square(i + 1));
        }
        other.segment("v", 4, 5, 0.9, square(0), square(0));
        AssemblyConfig limited =
                new AssemblyConfig(4, 0.5, 0, 0, 3, 0, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, "");
        String labels = output.write();
        assertThat(starts("out", limited, labels)).containsExactly(4, 5, 11);
        AssemblyResult both = assemble("both", limited, labels, other.write());
        assertThat(both.train().segments()).isEqualTo(3);
        assertThat(both.dropped().duplicates()).isEqualTo(1);
        assertThat(json("both", "train.json").at("/annotations/0/score").asDouble())
                .isEqualTo(1);
    }

    /** First frames of the segments. */
    private List<Integer> starts(String out, AssemblyConfig config, String labels) throws IOException {
        assemble(out, config, labels);
        List<Integer> starts = new ArrayList<>();
        json(out, "train.json")
                .at("/videos")
                .forEach(video -> starts.add(video.at("/frames/0").asInt()));
        return starts;
    }

    @Test
    void nothingLeftIsAnErrorAndLeavesEarlierFiles() throws IOException {
        String a = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.5, square(0), square(0))
                .write();
        assemble("out", NO_VAL, a);
        byte[] before = Files.readAllBytes(folder.resolve("out/train.json"));
        assertThatThrownBy(() -> assemble(
                        "out",
                        new AssemblyConfig(
                                4, 0.5, 0.9, 0.0005, 0, 0, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, ""),
                        a))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("no segment passed the filters");
        assertThat(Files.readAllBytes(folder.resolve("out/train.json"))).isEqualTo(before);
    }

    @Test
    void labelsWithoutObjectsAreRefusedWithoutBlamingTheFilters() throws IOException {
        String a = labels("a").video("v", digest(1)).write();

        assertThatThrownBy(() -> assemble("out", NO_VAL, a))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("no segment with an object");
    }

    @Test
    void brokenLabelsAreNamedWithTheirPlace() throws IOException {
        String labels = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.5, square(0), square(0))
                .write();
        Path segments = folder.resolve("a/segments.json");
        Files.writeString(segments, Files.readString(segments).replace("\"score\":0.5", "\"score\":0.6"));
        assertBad(labels, "segments.json", "run.json beside it says");
        Files.delete(segments);
        assertBad(labels, "segments.json", "expected the output folder of flowcut label");
        Path run = folder.resolve("a/run.json");
        Files.writeString(run, Files.readString(run).replace("digests", "digest"));
        assertBad(labels, "run.json", "digests");
        Files.writeString(run, "[]");
        assertBad(labels, "run.json", "was not written by flowcut label");
    }

    private void assertBad(String labels, String file, String cause) {
        assertThatThrownBy(() -> select(labels, CONFIG))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining(file)
                .hasMessageContaining(cause);
    }

    @Test
    void aVideoThatOneOutputHoldsUnderTwoIdsCountsOnce() throws IOException {
        String labels = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.5, square(0), square(0))
                .segment("v", 1, 2, 0.5, square(1), square(1))
                .video("copy", digest(1))
                .segment("copy", 0, 1, 0.5, square(0), square(0))
                .segment("copy", 1, 2, 0.5, square(1), square(1))
                .write();
        AssemblyResult result = assemble("out", NO_VAL, labels);
        assertThat(result.train().videos()).isEqualTo(1);
        assertThat(result.train().segments()).isEqualTo(2);
        assertThat(result.dropped().duplicates()).isEqualTo(2);
        assertThat(json("out", "train.json").at("/videos")).hasSize(2);
    }

    @Test
    void twoRegionsOfOneFileAreTwoVideosOnOneSideOfTheSplit() throws IOException {
        String left = labels("a")
                .video("v", digest(1))
                .part("v", 1, new Box(0, 0, 20, 20))
                .segment("v", 0, 1, 0.5, square(0), square(0))
                .write();
        String right = labels("b")
                .video("v", digest(1))
                .part("v", 1, new Box(20, 0, 20, 20))
                .segment("v", 0, 1, 0.5, square(25), square(25))
                .write();

        AssemblyResult result = assemble(
                "out",
                new AssemblyConfig(
                        4, 0.5, 0.35, 0.0005, 0, 0.5, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, ""),
                left,
                right);

        assertThat(List.of(result.train().segments(), result.val().segments())).containsExactlyInAnyOrder(2L, 0L);
        List<JsonNode> videos = new JsonMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(folder.resolve("out/videos.jsonl").toFile())
                .readAll();
        assertThat(videos).extracting(video -> video.get("video_id")).doesNotHaveDuplicates();
        assertThat(videos)
                .extracting(video -> Json.COMPACT
                        .convertValue(video.get("ignored"), Rle.class)
                        .box())
                .containsExactlyInAnyOrder(new Box(0, 0, 20, 20), new Box(20, 0, 20, 20));
    }

    @Test
    void theGapOfASegmentCountsLabelledFrames() {
        String labels = labels("a")
                .video("v", digest(1))
                .part("v", 3, new Box(0, 0, 40, 20))
                .segment("v", 0, 12, 0.5, square(0), square(0))
                .segment("v", 0, 15, 0.5, square(1), square(1))
                .write();

        AssemblyResult result = assemble("out", NO_VAL, labels);

        assertThat(result.train().segments()).isEqualTo(1);
        assertThat(result.dropped().gap()).isEqualTo(1);
    }

    @Test
    void whatAKilledWriterLeftGoes() throws IOException {
        String labels = labels("a")
                .video("v", digest(1))
                .segment("v", 0, 1, 0.5, square(0), square(0))
                .write();
        Path unfinished = folder.resolve("out/" + OutputNames.DRAFTS + "/of-another-machine/train.json");
        Files.createDirectories(unfinished.getParent());
        Files.writeString(unfinished, "half of train.json");
        assemble("out", NO_VAL, labels);
        assertThat(unfinished).as("while its writer may be alive").exists();

        Files.setLastModifiedTime(unfinished, FileTime.fromMillis(0));
        assemble("out", NO_VAL, labels);
        assertThat(unfinished).doesNotExist();
    }

    @Test
    void labelsOfAnotherKindOfUriAreRefused() {
        LabelFiles files = new LabelFiles(new LocalStorage(new FileArtifactStore(folder.resolve("store"))).files());
        for (String uri : List.of("http://host/labels", "labels", "file:labels", "::")) {
            assertThatThrownBy(() -> files.open(uri, "run.json")).as(uri).isInstanceOf(FlowCutException.class);
        }
    }

    @Test
    void theFilterHoldsNoMasks() throws InterruptedException {
        SegmentFilter filter = new SegmentFilter(CONFIG, false);
        WeakReference<Rle> mask = pass(filter);
        for (int i = 0; i < 100 && mask.get() != null; i++) {
            System.gc();
            Thread.sleep(20);
        }
        assertThat(mask.get()).isNull();
        pass(filter);
        assertThat(filter.dropped().duplicates()).isEqualTo(1);
    }

    private static WeakReference<Rle> pass(SegmentFilter filter) {
        Rle mask = square(3);
        filter.isNew(new Segment(List.of(0, 1), List.of(new Segment.SegmentObject(0.9, List.of(mask, mask)))));
        return new WeakReference<>(mask);
    }
}
