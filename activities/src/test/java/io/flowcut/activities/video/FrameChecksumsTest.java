package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameChecksums.Match;
import io.flowcut.activities.video.probe.ChecksumReader;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameChecksumsTest {
    @TempDir
    Path folder;

    private final LocalStorage storage = new LocalStorage(new MemoryStore());
    private final ChecksumReader reader = new ChecksumReader(storage);

    private static VideoSource source(Path video) {
        return new VideoSource("video", video.toUri().toString(), Optional.empty());
    }

    private String fingerprint(Path video) {
        return new VideoProber(storage).probe(source(video)).footage().fingerprint();
    }

    private Match match(Path video, String fingerprint) {
        return reader.all(source(video)).match(fingerprint);
    }

    @ParameterizedTest
    @ValueSource(strings = {"matroska", "mpegts", "h264"})
    void theSameFramesInAnotherContainerHaveTheSameFingerprint(String format) throws Exception {
        String before = fingerprint(TestVideo.h264("mp4", 96, 80).write(folder.resolve("a.mp4"), 20));
        Path other = TestVideo.h264(format, 96, 80).write(folder.resolve("a." + format), 20);

        assertThat(fingerprint(other)).isEqualTo(before);
        assertThat(match(other, before)).isEqualTo(Match.SAME);
        assertThat(FrameChecksums.start(reader.first(source(other)).fingerprint()))
                .isNotEmpty()
                .isEqualTo(FrameChecksums.start(before));
    }

    @Test
    void aFileThatWasCutWithinAPacketHasGrownOnceItIsWhole() throws Exception {
        Path whole = TestVideo.mpeg4("avi", 96, 80).write(folder.resolve("whole.avi"), 30);
        byte[] bytes = Files.readAllBytes(whole);
        Path half = Files.write(folder.resolve("half.avi"), Arrays.copyOf(bytes, 2 * bytes.length / 3));

        assertThat(match(whole, fingerprint(half))).isEqualTo(Match.GROWN);
        assertThat(match(half, fingerprint(whole))).isEqualTo(Match.OTHER);
    }

    @Test
    void aVideoThatOnlyBeginsAlikeIsAnotherOne() throws Exception {
        String before = fingerprint(TestVideo.mpeg4("mp4", 96, 80).write(folder.resolve("a.mp4"), 20));
        Path other = TestVideo.mpeg4("mp4", 96, 80)
                .showing(frame -> TestImages.moving(96, 80, Math.min(frame, 10), 3, 1))
                .write(folder.resolve("b.mp4"), 30);

        assertThat(FrameChecksums.start(fingerprint(other))).isEqualTo(FrameChecksums.start(before));
        assertThat(match(other, before)).isEqualTo(Match.OTHER);
        assertThat(match(other, "")).isEqualTo(Match.OTHER);
    }

    @Test
    void aFolderGrowsByFramesAtItsEndAndBecomesAnotherVideoWhenAFrameChanges() throws Exception {
        for (int frame = 0; frame < 3; frame++) {
            writeFrame(frame, frame);
        }
        String before = fingerprint(folder);
        assertThat(match(folder, before)).isEqualTo(Match.SAME);

        writeFrame(3, 3);
        assertThat(match(folder, before)).isEqualTo(Match.GROWN);

        writeFrame(2, 7);
        assertThat(match(folder, before)).isEqualTo(Match.OTHER);
    }

    private void writeFrame(int number, int shown) throws Exception {
        ImageIO.write(
                TestImages.moving(96, 80, shown, 3, 1).buffered(),
                "png",
                folder.resolve(number + ".png").toFile());
    }
}
