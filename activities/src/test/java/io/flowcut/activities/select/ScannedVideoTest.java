package io.flowcut.activities.select;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.bytedeco.ffmpeg.global.avutil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ScannedVideoTest {
    private static final StepProgress UNSHOWN = StepProgress.UNSHOWN;

    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());
    private ModelRuntime runtime;

    @BeforeEach
    void open() {
        runtime = new ModelRuntime(new ModelCache(folder.resolve("models")), "cpu", 1);
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    private static VideoSource source(String uri) {
        return new VideoSource("video", uri, Optional.empty());
    }

    private ScannedVideo open(Storage on, VideoSource video) {
        return new StoredScans(on, runtime).open(video, UNSHOWN);
    }

    /** Its high frame rate gives it many frames and few samples. */
    private VideoSource recording(String name, int frames) throws Exception {
        RgbImage grey = new RgbImage(32, 32, new byte[3 * 32 * 32]);
        Arrays.fill(grey.pixels(), (byte) 120);
        return source(TestVideo.lossless("matroska", avutil.AV_PIX_FMT_BGR0, 32, 32)
                .perSecond(1000)
                .showing(frame -> grey)
                .write(folder.resolve(name), frames)
                .toString());
    }

    @Test
    void aRecordingThatHasMovedAndGrownLacksOnlyItsLastPartsAndARangeSharesThoseInside() throws Exception {
        ScannedVideo first = open(storage, recording("monday.mkv", ScannedVideo.PART + 1500));
        assertThat(first.missing()).containsExactly(0, 1);
        first.scan(UNSHOWN);
        assertThat(first.missing()).isEmpty();

        VideoSource longer = recording("week.mkv", 2 * ScannedVideo.PART + 100);

        assertThat(open(storage, longer).missing()).containsExactly(1, 2);
        assertThat(open(storage, longer.with(FootageConfig.DEFAULT.between(0, ScannedVideo.PART + 10)))
                        .missing())
                .containsExactly(1);
    }

    @Test
    void damageInTheMiddleLosesOnlyTheFramesAroundIt() throws Exception {
        Path file = TestVideo.h264("mp4", 64, 64).perSecond(100).write(folder.resolve("damaged.mp4"), 1000);
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, bytes.length * 35 / 100, bytes.length * 45 / 100, (byte) 0);
        Files.write(file, bytes);

        ScannedVideo.Result result = open(storage, source(file.toString())).scan(UNSHOWN);

        assertThat(result.lostFrames()).isBetween(1, 500);
        assertThat(result.scan().between(0, 2)).isNotEmpty();
        assertThat(result.scan().between(8, 10)).isNotEmpty();
    }

    @Test
    void aCodecThatIsNotAllowedIsNotStoredAsDamage() throws Exception {
        Path file = TestVideo.rare(64, 48).write(folder.resolve("capture.avi"), 3);
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        try (Storage usual = allowing(Set.of());
                Storage extended = allowing(Set.of("asv1"))) {
            ScannedVideo allowed = open(extended, source(file.toString()));
            ScannedVideo refused = open(usual, source(file.toString()));

            assertThatThrownBy(() -> refused.scan(UNSHOWN)).hasMessageContaining("storage.extraCodecs=asv1");
            assertThat(allowed.scan(UNSHOWN).lostFrames()).isZero();
        }
    }

    private Storage allowing(Set<String> codecs) {
        return new Storage(new StorageOptions(
                folder.resolve("store").toString(), "", "", false, "", 0, folder.resolve("scratch"), 1 << 20, codecs));
    }

    @Test
    void aLargeFileInS3IsFetchedOnceByOneWorkerAndNotAtAllByTheNext() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"))) {
            Path file = TestVideo.lossless("matroska", avutil.AV_PIX_FMT_BGR0, 400, 240)
                    .showing(frame -> {
                        byte[] pixels = new byte[3 * 400 * 240];
                        new Random(frame).nextBytes(pixels);
                        return new RgbImage(400, 240, pixels);
                    })
                    .write(server.file("long.mkv"), 60);
            assertThat(Files.size(file)).isGreaterThan(VideoBytes.LARGEST_COPY);

            assertThat(bytesToScan(server, "first")).isBetween(Files.size(file), Files.size(file) + 100_000);
            assertThat(bytesToScan(server, "second")).isLessThan(100_000);
        }
    }

    private long bytesToScan(S3Server server, String worker) {
        AtomicLong downloaded = new AtomicLong();
        StorageListener listener = (quantity, amount) ->
                downloaded.addAndGet(quantity == StorageListener.Quantity.BYTES_DOWNLOADED ? amount : 0);
        try (Storage own = new Storage(
                server.options(folder.resolve("store").toString(), folder.resolve(worker)), listener, files -> files)) {
            open(own, source("s3://" + S3Server.BUCKET + "/long.mkv")).scan(UNSHOWN);
        }
        return downloaded.get();
    }
}
