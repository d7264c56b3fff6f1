package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.worker.service.ProgramProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What editing and high frame rates do to a video, in which a disc moves before a panning camera. */
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class EditedVideoTest {
    private static final int WIDTH = 160;
    private static final int HEIGHT = 120;

    @TempDir
    Path folder;

    /** @param ground the least Y, U and V of the background, as {@code object} has those of the disc */
    private record Take(RgbImage texture, int[] ground, int[] object, int start, double speed) {
        static Take of(int seed, int[] ground, int[] object, int start, double speed) {
            NativeLibraries.load();
            byte[] noise = new byte[3 * 32 * 15];
            new Random(seed).nextBytes(noise);
            return new Take(new RgbImage(32, 15, noise).resized(256, HEIGHT), ground, object, start, speed);
        }

        boolean isObject(int frame, int pixel) {
            return Math.hypot((pixel % WIDTH - centre(frame)) / 16.0, (Math.floorDiv(pixel, WIDTH) - 58) / 12.0) < 1;
        }

        private int centre(int frame) {
            return (int) (start + speed * frame);
        }

        Rle mask(int frame) {
            return Rle.encode(BinaryMask.where(WIDTH, HEIGHT, pixel -> isObject(frame, pixel)));
        }

        double level(int frame, int pixel, int channel) {
            boolean inside = isObject(frame, pixel);
            int x = pixel % WIDTH + (inside ? 230 - centre(frame) : frame);
            int noise = texture.pixels()[3 * (pixel / WIDTH * 256 + x) + channel] & 0xff;
            return (inside ? object : ground)[channel] + noise / (inside || channel > 0 ? 6.0 : 3.0);
        }
    }

    private interface Levels {
        double at(int frame, int pixel, int channel);
    }

    private static Take red(int start, double speed) {
        return Take.of(1, new int[] {115, 107, 107}, new int[] {60, 80, 190}, start, speed);
    }

    @Test
    void theSubjectsOnBothSidesOfADissolveHaveTheirOwnTracks() throws IOException {
        Take first = red(30, 2.4);
        Take second = Take.of(2, new int[] {70, 70, 70}, new int[] {40, 180, 100}, 34, 2.2);
        Path video = film(25, 40, (t, pixel, channel) -> {
            double share = Math.clamp((t - 15) / 10.0, 0, 1);
            return (1 - share) * first.level(t, pixel, channel) + share * second.level(t, pixel, channel);
        });

        List<List<Rle>> tracks = label(video, "out");

        assertThat(shots()).hasSize(2);
        assertThat(shots().get(1).asInt()).isBetween(17, 23);
        assertThat(tracks)
                .anyMatch(track ->
                        track.get(5).iou(first.mask(5)) > 0.5 && track.get(35).area() == 0);
        assertThat(tracks).anyMatch(track -> track.get(35).iou(second.mask(35)) > 0.5);
    }

    @Test
    void oneTrackFollowsAnObjectThroughAFlashAlsoAtAnOrdinaryFrameRate() throws IOException {
        Take take = red(30, 3);
        Path video = film(
                25, 28, (t, pixel, channel) -> take.level(t, pixel, channel) + (channel == 0 && t / 2 == 7 ? 100 : 0));

        List<Rle> track = label(video, "out").get(0);

        assertThat(shots()).hasSize(1);
        assertThat(IntStream.range(0, 28)).allMatch(t -> track.get(t).iou(take.mask(t)) > 0.6);
    }

    @Test
    void aFastObjectGetsFurtherKeyFramesAndTheSameTrackAfterAKill() throws Exception {
        Take take = red(-130, 7);
        Path video = film(120, 72, take::level);

        List<List<Rle>> tracks = label(video, "out");

        assertThat(tracks.stream().flatMap(List::stream)).allMatch(mask -> mask.area() < WIDTH * HEIGHT / 4);
        assertThat(IntStream.range(22, 38)).allMatch(t -> tracks.get(0).get(t).iou(take.mask(t)) > 0.5);
        assertThat(json("out/run.json").at("/gpu/frames").asInt())
                .as("key frames")
                .isLessThan(42);

        ProgramProcess process = ProgramProcess.start(folder, "label", Map.of(), arguments(video, "killed"));
        int third =
                FileTree.files(folder.resolve("out/.flowcut/artifacts/keys")).size() / 3;
        while (process.alive()
                && FileTree.files(folder.resolve("killed/.flowcut/artifacts/keys"))
                                .size()
                        < third) {
            Thread.sleep(20);
        }
        process.kill();

        assertThat(process.waitFor(60)).isEqualTo(137);
        assertThat(folder.resolve("killed/annotations.json")).doesNotExist();
        assertThat(label(video, "killed")).isEqualTo(tracks);
    }

    private Path film(int rate, int frames, Levels levels) throws IOException {
        ByteArrayOutputStream video = new ByteArrayOutputStream();
        video.writeBytes(("YUV4MPEG2 W" + WIDTH + " H" + HEIGHT + " F" + rate + ":1 Ip C444\n")
                .getBytes(StandardCharsets.US_ASCII));
        for (int frame = 0; frame < frames; frame++) {
            video.writeBytes("FRAME\n".getBytes(StandardCharsets.US_ASCII));
            for (int i = 0; i < 3 * WIDTH * HEIGHT; i++) {
                video.write((int) Math.min(255, levels.at(frame, i % (WIDTH * HEIGHT), i / (WIDTH * HEIGHT))));
            }
        }
        return Files.write(folder.resolve("edited.y4m"), video.toByteArray());
    }

    private List<String> arguments(Path video, String out) {
        return List.of(
                "label",
                video.toString(),
                "--out",
                folder.resolve(out).toString(),
                "--set=storage.scratch=" + folder.resolve(out + "-scratch"));
    }

    /** The mask of each track in each frame. */
    private List<List<Rle>> label(Path video, String out) throws IOException {
        Outputs.Run run = Outputs.run(arguments(video, out));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return Streams.stream(json(out + "/annotations.json").get("annotations"))
                .map(track -> Streams.stream(track.get("segmentations"))
                        .map(mask -> mask.isNull() ? Rle.empty(WIDTH, HEIGHT) : FootageRunTest.mask(mask))
                        .toList())
                .toList();
    }

    private JsonNode shots() throws IOException {
        return json("out/run.json").at("/videos/0/shots");
    }

    private JsonNode json(String file) throws IOException {
        return Json.COMPACT.readTree(folder.resolve(file).toFile());
    }
}
