package io.flowcut.activities.video;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.FileBlocks;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bytedeco.ffmpeg.global.avutil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A video in a real S3 server that is too large to be copied whole. */
@Tag("slow")
class LargeFileInS3Test {
    private static final int FRAMES = 60;
    private static final long SCRATCH = 4L * FileBlocks.BLOCK;

    @TempDir
    static Path shared;

    private static S3Server server;
    private static Path local;
    private static VideoInfo video;

    @TempDir
    Path scratch;

    private final AtomicLong downloaded = new AtomicLong();
    private boolean unreachable;

    private static RgbImage noise(int frame) {
        byte[] pixels = new byte[3 * 400 * 240];
        new Random(frame).nextBytes(pixels);
        return new RgbImage(400, 240, pixels);
    }

    @BeforeAll
    static void uploadAndProbe() throws Exception {
        server = new S3Server(shared.resolve("s3"));
        local = TestVideo.lossless("matroska", avutil.AV_PIX_FMT_BGR0, 400, 240)
                .keyEvery(2)
                .showing(LargeFileInS3Test::noise)
                .write(shared.resolve("long.mkv"), FRAMES);
        assertThat(Files.size(local)).isGreaterThan(VideoBytes.LARGEST_COPY);
        Files.copy(local, server.file("long.mkv"));
        try (Storage storage = new Storage(options(shared.resolve("scratch")))) {
            video = probe(storage, "s3://" + S3Server.BUCKET + "/long.mkv");
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static VideoInfo probe(Storage storage, String uri) {
        return new VideoProber(storage).probe(new VideoSource("long", uri, Optional.empty()));
    }

    private static StorageOptions options(Path scratch) {
        StorageOptions usual = server.options(shared.resolve("store").toString(), scratch);
        return new StorageOptions(
                usual.uri(), usual.endpoint(), usual.region(), true, usual.profile(), 0, scratch, SCRATCH, Set.of());
    }

    /** Another worker, which has nothing in its scratch. */
    private Storage worker() {
        StorageListener listener = (quantity, amount) ->
                downloaded.addAndGet(quantity == StorageListener.Quantity.BYTES_DOWNLOADED ? amount : 0);
        return new Storage(options(scratch), listener, files -> (FileSystem) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    if (unreachable && arguments[0] instanceof FileSystem.Entry) {
                        throw FlowCutException.storage("long.mkv", "S3 answers 503", null);
                    }
                    return method.invoke(files, arguments);
                }));
    }

    private static List<Path> filesIn(Path scratch) throws Exception {
        try (Stream<Path> files = Files.walk(scratch.resolve("files"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void theProbeFindsWhatItFindsOnADiskWithAScratchSmallerThanTheFile() throws Exception {
        try (Storage storage = worker()) {
            VideoInfo onDisk = probe(storage, local.toUri().toString());

            assertThat(video.frames()).isEqualTo(FRAMES);
            assertThat(video.digest()).isEqualTo(onDisk.digest());
            assertThat(video.footage()).isEqualTo(onDisk.footage());
        }
        assertThat(filesIn(shared.resolve("scratch")).stream()
                        .mapToLong(file -> file.toFile().length())
                        .sum())
                .isLessThanOrEqualTo(SCRATCH);
    }

    @Test
    void aFurtherClipOfARecordingFetchesOnlyItsOwnFrames() {
        VideoSource source = video.source();
        try (Storage storage = worker()) {
            new VideoProber(storage).probe(source.with(FootageConfig.DEFAULT.between(10, 12)));
            downloaded.set(0);
            VideoInfo clip = new VideoProber(storage).probe(source.with(FootageConfig.DEFAULT.between(30, 32)));

            assertThat(clip.digest()).isEqualTo(video.digest());
            assertThat(clip.labelled().frames()).containsExactly(30, 31);
            assertThat(downloaded.get()).isLessThanOrEqualTo(4L * FileBlocks.BLOCK);
        }
    }

    @Test
    void aWorkerFetchesOnlyTheRangesThatItReadsAndTheseOnce() {
        try (Storage storage = worker()) {
            assertFrame(storage, 30);
            long fetched = downloaded.get();
            assertFrame(storage, 30);

            // The header, the index at the end, and the frame.
            assertThat(fetched).isBetween(1L, 4L * FileBlocks.BLOCK);
            assertThat(downloaded).hasValue(fetched);
        }
    }

    @Test
    void aBlockThatIsDamagedInScratchIsFetchedAgain() throws Exception {
        try (Storage storage = worker()) {
            assertFrame(storage, 30);
            for (Path block : filesIn(scratch)) {
                byte[] bytes = Files.readAllBytes(block);
                bytes[0]++;
                Files.write(block, bytes);
            }

            assertFrame(storage, 30);
        }
    }

    @Test
    void aFailureOfS3IsNoDamageOfTheVideoAndTheNextAttemptGetsTheFrame() {
        try (Storage storage = worker();
                SharedDecoders decoders = new SharedDecoders(0, Long.MAX_VALUE);
                FrameSource frames = VideoIndex.open(video, storage, Integer.MAX_VALUE, decoders)) {
            for (int frame : new int[] {0, 20}) {
                unreachable = true;
                assertThatThrownBy(() -> frames.read(frame))
                        .isInstanceOfSatisfying(
                                FlowCutException.class,
                                failure -> assertThat(failure.type()).isEqualTo(ErrorType.STORAGE));

                unreachable = false;
                assertThat(frames.read(frame).pixels()).isEqualTo(noise(frame).pixels());
            }
        }
    }

    @Test
    void aFileThatIsReplacedWhileItIsReadIsRefused() throws Exception {
        Files.copy(local, server.file("replaced.mkv"));
        try (Storage storage = worker()) {
            Location place = Location.of("s3://" + S3Server.BUCKET + "/replaced.mkv");
            FileBlocks blocks =
                    new FileBlocks(storage, storage.files().stat(place).orElseThrow());
            storage.files().write(place, out -> out.write(new byte[FileBlocks.BLOCK + 1]));

            badInput(blocks::read, "replaced.mkv", "changed while it was read");
        }
    }

    private static void assertFrame(Storage storage, int frame) {
        try (FrameSource frames = VideoIndex.open(video, storage)) {
            assertThat(frames.read(frame).pixels()).isEqualTo(noise(frame).pixels());
        }
    }
}
