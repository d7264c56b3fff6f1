package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The exports for trackers and detectors, and {@code flowcut evaluate mot}. */
class MotCommandsTest extends CommandTest {
    private static final int WIDTH = 160;
    private static final int HEIGHT = 120;
    private static final int FRAMES = 24;

    private void text(String name, String content) throws IOException {
        OutputFolder.of(folder).write(name, content.getBytes(StandardCharsets.UTF_8));
    }

    private JsonNode evaluate(String truth, String predicted, String... more) throws IOException {
        succeed(Stream.concat(
                        Stream.of(
                                "evaluate",
                                "mot",
                                "--gt",
                                path(truth),
                                "--pred",
                                path(predicted),
                                "--json",
                                path("metrics.json")),
                        Stream.of(more))
                .toArray(String[]::new));
        return json("metrics.json");
    }

    private String refusal(String truth, String predicted, String... more) {
        err.getBuffer().setLength(0);
        assertThat(run(Stream.concat(
                                Stream.of("evaluate", "mot", "--gt", path(truth), "--pred", path(predicted)),
                                Stream.of(more))
                        .toArray(String[]::new)))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString().strip()).hasLineCount(1);
        return err.toString();
    }

    private static Rle box(int left, int top, int width, int height) {
        return Rle.full(width, height).placed(left, top, 8, 6);
    }

    /** A dog with the id 700 and a person in front of it, in three frames of which the last two were labelled, but for their last column. */
    private void writeLabels() throws IOException {
        String track =
                "{\"id\": %d, \"track_id\": %d, \"video_id\": 1, \"category_id\": %d, \"score\": 0.5, \"segmentations\": %s}";
        text("out/annotations.json", """
                {"videos": [{"id": 1, "width": 8, "height": 6, "file_names": ["a/00000.jpg", "a/00001.jpg", "a/00002.jpg"]}],
                 "categories": [{"id": 1, "name": "dog"}, {"id": 2, "name": "person"}], "annotations": [%s, %s]}
                """.formatted(
                        track.formatted(1, 700, 1, Json.text(Collections.nCopies(3, box(0, 0, 4, 4)))),
                        track.formatted(2, 9, 2, Json.text(Collections.nCopies(3, box(2, 1, 3, 2))))));
    }

    @Test
    void anOutputIsGroundTruthWithItsClasses() throws IOException {
        writeLabels();
        succeed("export", path("out"), "--format", "mots", "--out", path("mots"));

        assertPerfect(2, "out/annotations.json", "mots", "--masks");
        assertPerfect(1, "out/annotations.json", "out", "--class", "dog");
        assertThat(refusal("out/annotations.json", "out", "--gt-class", "cat")).contains("--gt-class: dog, person");

        text(
                "out/annotations.json",
                Files.readString(folder.resolve("out/annotations.json")).replace("dog", "1"));
        assertThat(refusal("out/annotations.json", "out", "--gt-class", "cat")).contains("--gt-class: 1, person");
    }

    @Test
    void centresForgiveTheSizeOfABoxButNotItsPlace() throws IOException {
        Files.writeString(
                Files.createDirectories(folder.resolve("keypoints")).resolve("a.txt"),
                "1,1,11,11,20,20,1\n2,1,11,11,20,20,1\n");
        Files.writeString(
                Files.createDirectories(folder.resolve("found")).resolve("a.txt"),
                "1,1,19,19,4,4,1\n2,1,31,19,4,4,1\n");

        assertThat(evaluate("keypoints", "found").get("IDF1").asDouble()).isZero();
        assertThat(evaluate("keypoints", "found", "--centres").get("IDF1").asDouble())
                .isEqualTo(0.5);
    }

    @Test
    void exportsKeepIdsAndClassesAndMasksDoNotOverlap() throws IOException {
        writeLabels();
        succeed("export", path("out"), "--format", "mot", "--out", path("mot"));
        succeed("export", path("out"), "--format", "mots", "--out", path("mots"));

        assertThat(folder.resolve("mot/a.txt"))
                .content()
                .startsWith("1,9,3,2,3,2,0.5000,2,-1\n1,700,1,1,4,4,0.5000,1,-1\n2,9,");
        assertThat(folder.resolve("mot/classes.names")).hasContent("dog\nperson\n");
        assertThat(err.toString()).contains("takes class 1 alone");
        assertThat(folder.resolve("mots/a.txt"))
                .content()
                .startsWith("1 9 2 6 8 " + box(2, 1, 3, 2).compressed() + "\n1 700 3 6 8 "
                        + box(0, 0, 4, 4).without(box(2, 1, 3, 2)).compressed() + "\n");
        assertThat(folder.resolve("mots/classes.names")).hasContent("car\nperson\ndog\n");

        assertThat(evaluate("mots", "out").get("scored").asText()).isEqualTo("masks");
        assertThat(evaluate("mots", "out").get("HOTA").asDouble()).isEqualTo(1);
        assertThat(evaluate("mot", "out").get("HOTA").asDouble()).isEqualTo(1);
        for (String predicted : List.of("out", "mot")) {
            assertPerfect(1, "mot", predicted, "--class", "dog");
        }
        assertThat(evaluate("mot", "out", "--class", "cat", "--gt-class", "dog")
                        .get("HOTA")
                        .asDouble())
                .isZero();
        assertThat(err.toString()).contains("no predicted track has the class cat");

        succeed("export", path("out"), "--format", "mot", "--no-classes", "--out", path("mot"));
        assertThat(folder.resolve("mot/classes.names")).doesNotExist();
    }

    @Test
    void aSecondExportIntoAFolderKeepsTheNumbersOfItsClasses() throws IOException {
        writeLabels();
        String first = Files.readString(folder.resolve("out/annotations.json"));
        text(
                "other/annotations.json",
                first.replace("a/0", "b/0").replace("person", "dog").replaceFirst("dog", "ant"));
        for (String format : List.of("mot", "mots", "mot-gt")) {
            succeed("export", path("out"), "--format", format, "--out", path(format));
            succeed("export", path("other"), "--format", format, "--out", path(format));
        }

        assertThat(folder.resolve("mot/classes.names")).hasContent("dog\nperson\nant\n");
        assertThat(folder.resolve("mot/b.txt"))
                .content()
                .startsWith("1,9,3,2,3,2,0.5000,1,-1\n1,700,1,1,4,4,0.5000,3,-1");
        assertThat(folder.resolve("mots/classes.names")).hasContent("car\nperson\ndog\nant\n");
        assertThat(folder.resolve("mot-gt/b/gt/labels.txt")).hasContent("dog\nperson\nant\n");
    }

    @Test
    void groundTruthHasAFlagWhereATrackersResultHasItsScore() throws IOException {
        writeLabels();
        String first = "1,9,3,2,3,2,1,2,1\n1,700,1,1,4,4,1,1,1\n";
        succeed("export", path("out"), "--format", "mot", "--out", path("mot"));
        assertThat(err.toString()).contains("--format mot-gt");
        succeed("export", path("out"), "--format", "mot", "--out", path("mine/gt/gt.txt"));
        assertThat(folder.resolve("mine/gt/gt.txt")).content().startsWith(first);

        succeed("export", path("out"), "--format", "mot-gt", "--out", path("truth"));
        assertThat(folder.resolve("truth/a/gt/gt.txt")).content().startsWith(first);
        assertThat(folder.resolve("truth/a/gt/labels.txt")).hasContent("dog\nperson\n");
        assertThat(folder.resolve("truth/a/seqinfo.ini")).content().contains("seqLength=3\n");
        assertPerfect(2, "truth", "mot");
        assertPerfect(1, "truth", "out", "--class", "person");

        succeed("export", path("out"), "--format", "mot-gt", "--no-classes", "--out", path("truth"));
        assertPerfect(2, "truth", "out");
    }

    @Test
    @Tag("slow")
    void whatWasNotLookedAtIsLeftOutOrAnIgnoreRegion() throws IOException {
        succeed("generate", "--clips", "1", "--seed", "5", "--frames", "6", "--size", "96x64", "--out", path("clip"));
        succeed(
                "label",
                path("clip/frames"),
                "--out",
                path("out"),
                "--set",
                "features.model=motion",
                "--start",
                "2f",
                "--region",
                "0,0,80,64");
        succeed("export", path("out"), "--format", "mots", "--out", path("mots.txt"));

        String wholeFrame = " 10000 10 64 96 " + Rle.full(96, 64).compressed();
        String outside =
                " 10000 10 64 96 " + Rle.full(16, 64).placed(80, 0, 96, 64).compressed();
        assertThat(Files.readAllLines(folder.resolve("mots.txt")))
                .startsWith("1" + wholeFrame, "2" + wholeFrame)
                .contains("6" + outside);
        text("more.txt", Files.readString(folder.resolve("mots.txt")).replace(" 10000 10 ", " 77 1 "));
        assertThat(evaluate("out", "more.txt").get("CLR_Pr").asDouble()).isEqualTo(1);

        succeed("export", path("out"), "--format", "mot-gt", "--out", path("truth"));
        assertThat(folder.resolve("truth/seed5-00000/seqinfo.ini"))
                .content()
                .contains("seqLength=4\n", "sourceFrames=3,4,5,6\n");
        assertThat(folder.resolve("truth/seed5-00000/gt/gt.txt")).content().startsWith("1,");
        assertThat(evaluate("truth", "out").get("HOTA").asDouble()).isEqualTo(1);
        assertThat(run("export", path("out"), "--format", "mot-gt", "--out", path("gt.txt")))
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aBoxOnADistractorDoesNotCountUnlessMotChallengesClassesSayOtherwise() throws IOException {
        String truth = "1,1,1,1,10,10,1,1,1\n1,2,31,1,10,10,0,9,1\n2,1,1,1,10,10,1,1,1\n";
        text("plain/gt/a.txt", truth);
        text("plain/gt/b.txt", truth);
        text("benchmark/a/gt/gt.txt", truth);
        text("benchmark/a/seqinfo.ini", "[Sequence]\nseqLength=3\n");
        text(
                "found/a.txt",
                "1,5,1,1,10,10,1,-1,-1,-1\n1,6,31,1,10,10,1,-1,-1,-1\n2,7,1,1,10,10,1,-1,-1,-1\n3,7,1,1,10,10,1,-1,-1,-1\n");

        JsonNode plain = evaluate("plain", "found");
        assertThat(plain.get("CLR_Pr").asDouble()).isEqualTo(1);
        assertThat(plain.get("MOTA").asDouble()).isEqualTo(0.5);
        assertThat(plain.get("HOTA").asDouble()).isEqualTo(Math.sqrt(0.5), within(1e-12));
        assertThat(err.toString()).contains("1 of 2 sequences were scored");
        assertThat(evaluate("benchmark", "found").get("CLR_Pr").asDouble()).isEqualTo(0.5);
    }

    /** Rows of an object that never overlaps its box of another frame; {@code at} is where its first row stands in its course. */
    private static String rows(int id, int category, int firstFrame, int at, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> (firstFrame + i) + "," + id + "," + (1 + 20 * (at + i)) + "," + (20 * id) + ",10,10,1,"
                        + category + ",1\n")
                .collect(Collectors.joining());
    }

    private void assertPerfect(int objects, String truth, String predicted, String... more) throws IOException {
        err.getBuffer().setLength(0);
        JsonNode metrics = evaluate(truth, predicted, more);
        assertThat(metrics.get("HOTA").asDouble()).isEqualTo(1);
        assertThat(metrics.get("GT_IDs").asInt()).isEqualTo(objects);
    }

    @Test
    void aClassIsChosenOnBothSidesByTheListOfEachSequence() throws IOException {
        text("gt/a/gt/gt.txt", rows(1, 1, 1, 0, 3) + rows(2, 2, 1, 0, 3));
        text("gt/a/gt/labels.txt", "car\nbus\n");
        text("gt/b/gt/gt.txt", rows(1, 2, 1, 0, 3) + rows(2, 1, 1, 0, 3));
        text("gt/b/gt/labels.txt", "bus\nCar\n");
        for (String name : List.of("a", "b")) {
            text("found/" + name + ".txt", rows(1, 3, 1, 0, 3) + rows(2, 1, 1, 0, 3));
            text("cars/" + name + ".txt", rows(1, -1, 1, 0, 3));
        }
        text("found/classes.names", "coach\nvan\ncar\n");

        assertPerfect(2, "gt", "found", "--class", "car");
        assertThat(err.toString()).contains("6 rows of other classes are left out");
        assertThat(refusal("gt", "found", "--class", "coach")).contains("no class is called coach", "--gt-class");
        assertPerfect(2, "gt", "found", "--class", "coach", "--gt-class", "bus");
        assertThat(evaluate("gt", "cars", "--class", "car").get("CLR_Re").asDouble())
                .isZero();
        assertThat(err.toString()).contains("no predicted track has the class car", "--gt-class");
        assertPerfect(2, "gt", "cars", "--gt-class", "car");
        assertThat(refusal("gt", "cars", "--gt-class", "tram")).contains("no object has the class tram");

        text("gt/a/seqinfo.ini", "[Sequence]\nseqLength=3\n");
        assertPerfect(4, "gt", "found");
        assertPerfect(2, "gt", "found", "--class", "coach", "--gt-class", "bus");
    }

    @Test
    void groundTruthWithoutNamesIsOfTheWantedClassUnlessItHasSeveral() throws IOException {
        text("one/a.txt", rows(1, 1, 1, 0, 3));
        text("two/a.txt", rows(1, 1, 1, 0, 3) + rows(2, 3, 1, 0, 3));
        text("found/a.txt", rows(1, 2, 1, 0, 3) + rows(2, 1, 1, 0, 3));
        text("found/classes.names", "weed\nfish\n");

        assertPerfect(1, "one", "found", "--class", "fish");
        assertThat(refusal("two", "found", "--class", "fish")).contains("--gt-class: 1, 3");
        assertPerfect(1, "two", "found", "--class", "fish", "--gt-class", "1");
    }

    @Test
    void aSideThatHasTheClassZeroCountsItsListFromZero() throws IOException {
        text("one/a.txt", rows(1, 1, 1, 0, 3) + rows(2, 3, 1, 0, 3));
        text("zero/a.txt", rows(1, 0, 1, 0, 3) + rows(2, 2, 1, 0, 3));
        text("one/labels.txt", "person\nbicycle\ncar\n");
        text("zero/classes.txt", "person\nbicycle\ncar\n");

        for (String name : List.of("person", "car")) {
            assertPerfect(1, "one", "zero", "--class", name);
            assertPerfect(1, "zero", "one", "--class", name);
        }
    }

    @Test
    void theCarsOfMotsAreScoredAgainstItsCars() throws IOException {
        String masks = "1 1001 1 6 8 " + box(0, 0, 2, 2).compressed() + "\n1 2001 2 6 8 "
                + box(4, 0, 2, 2).compressed() + "\n";
        text("gt/a/gt/gt.txt", masks);
        text("found/a.txt", masks);

        assertPerfect(2, "gt", "found");
        assertPerfect(1, "gt", "found", "--class", "person");
        text("gt/a/seqinfo.ini", "[Sequence]\nseqLength=1\n");
        assertPerfect(1, "gt", "found");
        assertPerfect(1, "gt", "found", "--class", "car");
    }

    @Test
    void framesCountFromZeroInAllSequencesOfASideIfOneHasThatFrame() throws IOException {
        text("zero/a.txt", rows(1, 1, 0, 0, 4));
        text("zero/b.txt", rows(1, 1, 2, 2, 2));
        text("one/a.txt", rows(1, 1, 1, 0, 4));
        text("one/b.txt", rows(1, 1, 3, 2, 2));

        assertPerfect(2, "zero", "one");
        assertThat(err.toString())
                .contains(
                        "ground truth is MOTChallenge text with frames from 0",
                        "predictions are text with frames from 1");
        assertPerfect(2, "one", "zero");
        assertPerfect(2, "zero", "zero");
        text("part/b.txt", rows(1, 1, 3, 2, 2));
        assertPerfect(1, "zero", "part");
        assertThat(refusal("zero", "one", "--gt-first-frame", "1")).contains("has a frame 0");
    }

    @Test
    void aSideThatMayCountFromZeroOrOneIsRefusedWithTheOptionThatDecides() throws IOException {
        text("whole/a.txt", rows(1, 1, 0, 0, 4));
        text("late/a.txt", rows(1, 1, 1, 1, 3));

        assertThat(refusal("whole", "late")).contains("a.txt", "--pred-first-frame 0 or --pred-first-frame 1");
        assertThat(evaluate("whole", "late", "--pred-first-frame", "0")
                        .get("CLR_Re")
                        .asDouble())
                .isEqualTo(0.75);
        assertThat(evaluate("whole", "late", "--pred-first-frame", "1")
                        .get("CLR_Re")
                        .asDouble())
                .isZero();
        assertThat(refusal("late", "whole")).contains("--gt-first-frame 0 or --gt-first-frame 1");
        assertThat(evaluate("late", "whole", "--gt-first-frame", "0")
                        .get("CLR_Re")
                        .asDouble())
                .isEqualTo(1);
    }

    @Test
    void textThatCountsFromZeroIsScoredAgainstMasks() throws IOException {
        StringBuilder rows = new StringBuilder();
        for (int frame = 0; frame < 2; frame++) {
            byte[] labels = new byte[WIDTH * HEIGHT];
            labels[1000 + frame] = 1;
            byte[] png = PalettePng.encode(new LabelMap(WIDTH, HEIGHT, labels));
            OutputFolder.of(folder).write("gt/a/0000" + frame + ".png", png);
            Rle mask = Rle.full(1, 1).placed((1000 + frame) % WIDTH, 1000 / WIDTH, WIDTH, HEIGHT);
            rows.append(frame + " 1 2 " + HEIGHT + " " + WIDTH + " " + mask.compressed() + "\n");
        }
        text("found/a.txt", rows.toString());

        assertPerfect(1, "gt", "found");
    }

    @Test
    void endingsAreReadInAnyCase() throws IOException {
        for (String file : List.of("flat/a.txt", "flat/b.TXT", "nested/a/gt/gt.TXT", "nested/b/gt/gt.txt")) {
            text(file, rows(1, 1, 1, 0, 3));
        }

        assertPerfect(2, "flat", "nested");
        assertPerfect(2, "nested", "flat");
    }

    @Test
    void sidesThatDoNotFitAreRefusedInOneLine() throws IOException {
        writeLabels();
        write("small/a/00000.png", 2, 1, 0, 0, 0);
        text("boxes/a.txt", "1,1,1,1,10,10,1,1,1\n");
        text("twice/a.txt", "1,1,1,1,10,10,1,1,1\n1,1,5,1,10,10,1,1,1\n");
        text("others/b.txt", "1,1,1,1,10,10,1,1,1\n");
        text("others/c.txt", "");
        text("words/a.txt", "no tracks here\n");

        assertThat(refusal("small", "out")).contains("a has frames of 8x6, but its ground truth has 2x2");
        assertThat(refusal("small", "boxes")).contains("a.txt: has boxes, but the ground truth is scored by masks");
        assertThat(refusal("boxes", "out", "--masks")).contains("no masks to score by");
        assertThat(refusal("boxes", "twice")).contains("a.txt: frame 1 has the identity 1 twice");
        assertThat(refusal("others", "out")).contains("has none of the ground truth's sequences, such as b");
        assertThat(refusal("words", "out")).contains("neither MOTChallenge nor MOTS text");
    }

    /** In the versions of .ci/detectors.txt. */
    @Test
    @Tag("slow")
    void trackEvalAndUltralyticsReadTheExportsAndTheMetricsAreTrackEvals() throws Exception {
        String python = System.getenv("FLOWCUT_DETECTORS_PYTHON");
        if (python == null && "1".equals(System.getenv("FLOWCUT_REQUIRE_SERVICES"))) {
            throw new IllegalStateException("FLOWCUT_DETECTORS_PYTHON is not set");
        }
        Assumptions.assumeTrue(python != null, "skipped: FLOWCUT_DETECTORS_PYTHON names no Python with TrackEval");
        succeed(
                "generate",
                "--clips",
                "3",
                "--seed",
                "5",
                "--frames",
                "" + FRAMES,
                "--size",
                WIDTH + "x" + HEIGHT,
                "--out",
                path("labels"));
        // The tracks of a generated clip are certain, unlike those that a job finds.
        JsonNode labels = json("labels/annotations.json");
        labels.get("annotations").forEach(track -> ((ObjectNode) track).put("score", 0.5));
        text("labels/annotations.json", Json.text(labels));
        for (String format : List.of("mot", "mot-gt", "mots", "yolo-boxes")) {
            succeed("export", path("labels"), "--format", format, "--out", path("exports/" + format));
        }
        for (int clip = 0; clip < 3; clip++) {
            writeOtherTruth("seed5-0000" + clip, new Random(clip));
        }

        Path script = Path.of(MotCommandsTest.class.getResource("trackers.py").toURI());
        ProcessBuilder command =
                new ProcessBuilder(python, "-B", script.toString(), folder.toString()).redirectErrorStream(true);
        command.environment().putAll(Map.of("YOLO_CONFIG_DIR", folder.toString(), "YOLO_OFFLINE", "true"));
        Process process = command.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(process.waitFor()).as(printed).isZero();
        JsonNode official = Json.COMPACT.readTree(printed.substring(printed.lastIndexOf('\n') + 1));

        assertThat(official.at("/mot-gt/all/HOTA").asDouble()).isEqualTo(1);
        for (String kind : List.of("mot", "mots")) {
            assertThat(official.at("/" + kind + "/all/HOTA").asDouble()).isBetween(0.1, 0.8);
            assertThat(official.at("/" + kind + "/all/IDSW").asDouble()).isPositive();
            for (String predicted : List.of("labels", "exports/" + kind)) {
                JsonNode ours = evaluate("truth/" + kind, predicted);
                official.get(kind)
                        .properties()
                        .forEach(sequence -> sequence.getValue().properties().forEach(metric -> {
                            JsonNode scores = sequence.getKey().equals("all")
                                    ? ours
                                    : ours.get("sequences").get(sequence.getKey());
                            assertThat(scores.get(metric.getKey()).asDouble())
                                    .as("%s of %s, %s", metric.getKey(), sequence.getKey(), predicted)
                                    .isEqualTo(metric.getValue().asDouble(), within(1e-12));
                        }));
            }
        }
    }

    /** Ground truth that differs from the labels: objects are shifted, missing, renumbered or ignored, and some frames are empty. */
    private void writeOtherTruth(String video, Random random) throws IOException {
        StringBuilder boxes = new StringBuilder();
        StringBuilder masks = new StringBuilder();
        for (int frame = 1; frame < FRAMES - 1; frame += 1 + random.nextInt(8) / 7) {
            Path file = folder.resolve(String.format(Locale.ROOT, "labels/masks/%s/%05d.png", video, frame - 1));
            byte[] labels = PalettePng.read(file).labels();
            byte[] shifted = new byte[labels.length];
            int shift = WIDTH * random.nextInt(8);
            System.arraycopy(labels, 0, shifted, shift, labels.length - shift);
            List<Rle> ignored = new ArrayList<>();
            for (Map.Entry<Integer, Rle> object :
                    new LabelMap(WIDTH, HEIGHT, shifted).objects().entrySet()) {
                int id = 1 + (object.getKey() + frame / 9) % 10;
                int category = List.of(1, 1, 1, 1, 1, 1, 1, 7, 9, 0).get(random.nextInt(10));
                Box box = object.getValue().box();
                if (category > 0) {
                    boxes.append(String.format(
                            Locale.ROOT,
                            "%d,%d,%.2f,%d,%d,%d,%d,%d,1\n",
                            frame,
                            id,
                            box.left() + 4 * random.nextDouble(),
                            box.top() + 1,
                            box.width(),
                            box.height(),
                            category == 1 ? 1 : 0,
                            category));
                }
                if (category == 1) {
                    masks.append(frame + " " + (2000 + id) + " 2 " + HEIGHT + " " + WIDTH + " "
                            + object.getValue().compressed() + "\n");
                } else if (category > 1) {
                    ignored.add(object.getValue());
                }
            }
            if (!ignored.isEmpty()) {
                masks.append(frame + " 10000 10 " + HEIGHT + " " + WIDTH + " "
                        + Rle.union(ignored).compressed() + "\n");
            }
        }
        text("truth/mot/" + video + "/gt/gt.txt", boxes.toString());
        text("truth/mots/" + video + "/gt/gt.txt", masks.toString());
        for (String kind : List.of("mot", "mots")) {
            text("truth/" + kind + "/" + video + "/seqinfo.ini", "[Sequence]\nseqLength=" + FRAMES + "\n");
        }
    }
}
