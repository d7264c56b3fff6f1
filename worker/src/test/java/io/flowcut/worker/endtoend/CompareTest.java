package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The loop around a user's model: fixed splits, {@code flowcut compare}, and {@code flowcut select --model}. */
@Tag("slow")
class CompareTest {
    private static final int WIDTH = 160;
    private static final int HEIGHT = 96;

    /** It finds red cars and blue people, but only those of the classes in SEES. */
    private static final String MODEL = """
        import numpy as np
        CLASSES = ["car", "person"]
        def find(image):
            red, blue = image[..., 0].astype(int), image[..., 2].astype(int)
            found = [(i, m) for i, m in enumerate([red - blue > 100, blue - red > 100]) if i in SEES and m.sum() > 20]
            box = lambda m: [*(np.flatnonzero(m.any(a))[0] for a in (0, 1)), *(np.flatnonzero(m.any(a))[-1] + 1 for a in (0, 1))]
            return {"xyxy": [box(m) for _, m in found], "mask": [m for _, m in found], "confidence": [0.95] * len(found), "class_id": [i for i, _ in found]}
        def load(device, classes):
            return lambda images: [find(image) for image in images]
        """;

    @TempDir
    Path folder;

    private Outputs.Run run(Object... arguments) throws IOException {
        Outputs.Run run = Outputs.run(Stream.concat(
                        Stream.of(arguments).map(Object::toString),
                        Stream.of(
                                "--json",
                                "--set=models.python=" + PythonModelFiles.python(),
                                "--set=models.cache=" + folder.resolve("cache")))
                .toList());
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private Path model(String name, String sees) throws IOException {
        return Files.writeString(folder.resolve(name + ".py"), "SEES = " + sees + "\n" + MODEL);
    }

    /** At ten frames a second, a car and a person cross the view in the frames that are given for them. */
    private Path video(String name, int grey, int frames, IntPredicate car, IntPredicate person) throws Exception {
        IntFunction<RgbImage> images = frame -> {
            byte[] pixels = new byte[3 * WIDTH * HEIGHT];
            Arrays.fill(pixels, (byte) grey);
            for (int object = 0; object < 2; object++) {
                int channel = 2 * object;
                if ((object == 0 ? car : person).test(frame)) {
                    Rle.ofBox(new Box(4 + frame % 30 * 4, 10 + 48 * object, 24, 24), WIDTH, HEIGHT)
                            .forEachPixel(pixel -> {
                                Arrays.fill(pixels, 3 * pixel, 3 * pixel + 3, (byte) 0);
                                pixels[3 * pixel + channel] = (byte) 255;
                            });
                }
            }
            return new RgbImage(WIDTH, HEIGHT, pixels);
        };
        Path file = TestVideo.h264("mp4", WIDTH, HEIGHT)
                .perSecond(10)
                .showing(images)
                .write(folder.resolve(name), frames);
        // The store does not remember a file that has only just changed.
        return Files.setLastModifiedTime(file, FileTime.from(Instant.now().minusSeconds(60)));
    }

    @Test
    void itsApEqualsThatOfPycocotools() throws Exception {
        MakersPython.run("FLOWCUT_REFERENCE_PYTHON", "/io/flowcut/worker/endtoend/coco_scores.py", folder);
        JsonNode expected =
                Json.COMPACT.readTree(folder.resolve("expected.json").toFile());

        JsonNode models = run(
                        "compare",
                        folder.resolve("model0.py"),
                        folder.resolve("model1.py"),
                        "--gt",
                        folder.resolve("coco"),
                        "--out",
                        folder.resolve("out"))
                .json()
                .get("models");

        for (int model = 0; model < 2; model++) {
            JsonNode total = models.get(model).get("total");
            expected.get(model)
                    .forEachEntry((name, value) -> assertThat(total.get(name).asDouble())
                            .as(name)
                            .isBetween(0.05, 0.95)
                            .isCloseTo(value.asDouble(), within(1e-9)));
        }
    }

    @Test
    void allFramesOfGeneratedClipsCountFalsePositives() throws Exception {
        Path clips = folder.resolve("clips");
        assertThat(Outputs.run(List.of("generate", "--clips=1", "--frames=2", "--out=" + clips))
                        .exitCode())
                .isZero();

        JsonNode result = run("compare", clips, "--gt", clips, "--out", folder.resolve("out"))
                .json();

        assertThat(result.at("/models/0/total/precision").asDouble()).isOne();
    }

    @Test
    void aListsSplitsAndGroupsSurviveAppendsAndTheComparisonNamesALostClass() throws Exception {
        Path perfect = model("perfect", "(0, 1)");
        for (int i = 0; i < 3; i++) {
            video("v" + i + ".mp4", 80 + 30 * i, 12, _ -> true, _ -> true);
        }
        Path list =
                Files.writeString(folder.resolve("list.csv"), "path,Split,group\nv0.mp4,train,yard\nv1.mp4,val,gate\n");
        Path truth = folder.resolve("truth");
        run("label", list, "--detector", perfect, "--out", truth);
        Files.writeString(list, "path,split,group\nv1.mp4,Test,\nv2.mp4,valid,yard\n");
        run("label", list, "--detector", perfect, "--out", truth, "--append");
        run("label", folder.resolve("v1.mp4"), "--detector", perfect, "--out", truth, "--append");

        run("dataset", "assemble", truth, "--out", folder.resolve("data"));
        assertThat(Files.readAllLines(folder.resolve("data/videos.jsonl")))
                .map(line -> line.replaceAll(
                        ".*\"video_id\":\"(\\w+)\".*\"split\":\"(\\w+)\",\"group\":\"(\\w+)\".*", "$1 $2 $3"))
                .containsExactly("v0 train yard", "v2 val yard");

        for (String format : List.of("yolo", "coco")) {
            Outputs.run(List.of("export", truth.toString(), "--format", format, "--out=" + folder.resolve(format)));
            assertThat(FileTree.files(folder.resolve(format + "/images")))
                    .as(format)
                    .hasSize(24)
                    .noneMatch(image -> image.getFileName().toString().startsWith("v1_"));
        }

        Object[] compare = {"compare", truth, model("no-cars", "(1,)"), "--gt", truth, "--out", folder.resolve("out")};
        JsonNode first = run(compare).json();
        assertThat(first.at("/verdict/0").asText())
                .startsWith("no-cars.py is worse than truth")
                .contains("the class car (AP50 from 100.0 to 0.0)", "the group gate");
        assertThat(first.at("/models/1/videos").fieldNames()).toIterable().containsExactly("v1");
        assertThat(first.at("/models/1/classes/car/recall").asDouble(-1)).isZero();
        assertThat(first.at("/models/1/millisecondsPerFrame").asDouble()).isPositive();
        assertThat(folder.resolve("out/report.html")).content().contains("\"kind\":\"missed\"");
        assertThat(run(compare).json())
                .as("the stored predictions, with their time")
                .isEqualTo(first);
    }

    @Test
    void theSelectionPrefersWhatTheModelMissesAndStoresItsResults() throws Exception {
        Path recording =
                video("cam.mp4", 110, 240, frame -> frame / 30 == 5, frame -> frame / 30 == 1 || frame / 30 == 3);
        Path out = folder.resolve("next");
        Object[] select = {"select", recording, "--model", model("no-cars", "(1,)"), "--clips=2", "--out", out};

        run(select);

        List<String> rows = Files.readAllLines(out.resolve("clips.csv"));
        assertThat(rows.get(1)).endsWith(",motion without a detection");
        assertThat(Double.parseDouble(rows.get(1).split(",", -1)[1])).isCloseTo(15, within(1.0));
        assertThat(rows.get(2)).doesNotEndWith("detection");

        assertThat(Outputs.run(List.of("gc", out.toString(), "--older-than=0")).exitCode())
                .isZero();
        List<Path> stored = FileTree.files(out.resolve(".flowcut/artifacts/keys"));
        run(select);
        assertThat(FileTree.files(out.resolve(".flowcut/artifacts/keys"))).containsAll(stored);
        assertThat(Files.readAllLines(out.resolve("clips.csv"))).isEqualTo(rows);
    }
}
