package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.HostFault;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.video.decode.Codecs;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.activities.video.decode.VideoContainer;
import io.flowcut.activities.video.probe.MissingVideos;
import io.flowcut.activities.video.probe.MovedVideos;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.api.history.v1.HistoryEvent;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.global.avcodec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Processes whose mounts fail, differ from those of other processes, or belong to another user. */
@Tag("slow")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class MountsTest {
    /** Root without its capabilities is bound by permissions, and can still read the classes of this test. */
    private static final List<String> WITHOUT_PRIVILEGES = List.of("/usr/bin/setpriv", "--bounding-set=-all");

    private static final int ANOTHER_USER = 4321;

    @TempDir
    Path folder;

    /** Prints what each reader makes of a video file. */
    static final class Readers {
        private Readers() {}

        public static void main(String[] arguments) {
            Path path = Path.of(arguments[0]);
            Location video = Location.of(path);
            FileSystem files = DiskFiles.FAST;
            MovedVideos places = new MovedVideos(Location.of(path.getRoot()), Optional.empty());
            print("missing", () -> MissingVideos.among(files, List.of(video.uri())));
            print("replaced", () -> places.findsAnother(video.uri(), "0".repeat(64), ""));
            print("place", () -> places.find(video.uri(), "0".repeat(64)).equals(video.uri()));
            print("parsed", () -> parse(files.open(video).orElseThrow()));
            print("packets", () -> packets(path));
        }

        private static String parse(InputStream opened) {
            try (InputStream in = opened) {
                return in.readAllBytes().length + " bytes";
            } catch (IOException e) {
                return "damaged";
            }
        }

        private static int packets(Path path) {
            try (VideoContainer video =
                    new VideoContainer(new VideoBytes.OnDisk(path), "video", new Codecs(Set.of()))) {
                AVPacket packet = avcodec.av_packet_alloc();
                int count = 0;
                while (video.read(packet)) {
                    avcodec.av_packet_unref(packet);
                    count++;
                }
                return count;
            }
        }

        private static void print(String reader, Supplier<Object> answer) {
            try {
                System.out.println(reader + ": " + answer.get());
            } catch (FlowCutException e) {
                System.out.println(reader + ": " + (e instanceof HostFault ? "fault of the host" : e.getMessage()));
            }
        }
    }

    private List<String> answers(Map<String, String> mount, Path video) throws InterruptedException {
        try (ProgramProcess readers =
                ProgramProcess.start(Readers.class.getName(), folder, "readers", mount, List.of(video.toString()))) {
            assertThat(readers.waitFor(120)).as(readers.err()).isZero();
            return readers.out().lines().toList();
        }
    }

    private Path videoFile() throws IOException {
        Path videos = Files.createDirectory(folder.resolve("videos"));
        return Files.copy(TestData.path("cases/same-name/later/cam.mp4"), videos.resolve("cam.mp4"));
    }

    @Test
    void aVideoOnAStaleMountIsNeitherMissingNorReplaced() throws Exception {
        Path video = videoFile();

        assertThat(answers(FaultyMount.of("stale", video.getParent(), folder), video))
                .containsExactly(
                        "missing: fault of the host",
                        "replaced: fault of the host",
                        "place: true",
                        "parsed: fault of the host",
                        "packets: fault of the host");
    }

    @Test
    void aVideoWhoseMountBreaksWhileItIsReadIsNeitherDamagedNorShorter() throws Exception {
        Path video = videoFile();
        // A raw stream has no index that would show that frames are missing.
        byte[] frame = new byte[64 * 64 * 3 / 2];
        String raw =
                "YUV4MPEG2 W64 H64 F25:1\n" + ("FRAME\n" + new String(frame, StandardCharsets.US_ASCII)).repeat(20);
        Path stream = Files.writeString(video.resolveSibling("cam.y4m"), raw);
        Map<String, String> mount = FaultyMount.withFailingReads(video.getParent(), folder);

        for (Path file : List.of(video, stream)) {
            assertThat(answers(mount, file))
                    .contains("replaced: fault of the host", "parsed: fault of the host", "packets: fault of the host");
        }
    }

    private List<String> label(Path videos, String out) {
        return Cluster.quick("label", videos.toString(), "--out=" + folder.resolve(out));
    }

    private Map<String, String> withStore(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(more);
        all.put("FLOWCUT_STORAGE_URI", folder.resolve("store").toString());
        all.put("FLOWCUT_STORAGE_SCRATCH", folder.resolve("scratch").toString());
        return all;
    }

    @Test
    void gcRemovesNothingWhileItCannotReadWhatARunRefersTo() throws Exception {
        Cluster.Run run = Cluster.run(withStore(Map.of()), label(Cluster.videos(folder, 1, 4), "out"));
        assertThat(run.exitCode()).as(run.err()).isZero();
        List<Path> stored = FileTree.files(folder.resolve("store"));
        Map<String, String> stale = withStore(FaultyMount.of("stale", folder.resolve("store/objects/"), folder));

        try (ProgramProcess gc = ProgramProcess.start(folder, "gc", stale, List.of("gc", "--older-than=0"))) {
            assertThat(gc.waitFor(120)).isNotZero();
            assertThat(gc.err()).contains("Stale file handle");
        }

        assertThat(FileTree.files(folder.resolve("store"))).containsExactlyInAnyOrderElementsOf(stored);
    }

    @Test
    void aListWhoseVideosLieOnAStaleMountIsNotTakenForOneWithoutVideos() throws Exception {
        Path videos = Cluster.videos(folder, 1, 4);
        Path list = Files.writeString(folder.resolve("list.csv"), "note,taken\nfirst," + videos.resolve("video-0"));
        Map<String, String> stale = withStore(FaultyMount.of("stale", videos, folder));

        try (ProgramProcess job = ProgramProcess.start(folder, "job", stale, label(list, "out"))) {
            assertThat(job.waitFor(120)).isOne();
            assertThat(job.err()).contains("video-0: Stale file handle");
        }
    }

    @Test
    void aNodeWithAnotherDeviceNumberUsesTheProbeOfTheFirst() throws Exception {
        Path video = videoFile();
        FileTime written = FileTime.from(Instant.now().minusSeconds(60));
        Files.setLastModifiedTime(video, written);
        Cluster.Run run = Cluster.run(withStore(Map.of()), withFewFrames(label(video, "first")));
        assertThat(run.exitCode()).as(run.err()).isZero();
        // Only the stored probe can still tell what the file held.
        Files.write(video, new byte[(int) Files.size(video)]);
        Files.setLastModifiedTime(video, written);
        List<Path> keys = FileTree.files(folder.resolve("store/keys"));
        Map<String, String> node = withStore(FaultyMount.of("other-device", video.getParent(), folder));

        try (ProgramProcess job = ProgramProcess.start(folder, "job", node, withFewFrames(label(video, "first")))) {
            assertThat(job.waitFor(180)).as(job.err()).isZero();
        }

        assertThat(FileTree.files(folder.resolve("store/keys"))).containsExactlyInAnyOrderElementsOf(keys);
    }

    private static List<String> withFewFrames(List<String> arguments) {
        return Stream.concat(arguments.stream(), Stream.of("--end=4f")).toList();
    }

    @Test
    void aWorkerWithAStaleMountSaysSoAndLeavesTheVideosToASoundOne() throws Exception {
        Path videos = Cluster.videos(folder, 2, 4);
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, folder)) {
            String job = cluster.submit(videos);
            ProgramProcess broken = cluster.worker(List.of(), FaultyMount.of("stale", videos, folder));

            JobStatus waiting = cluster.await(job, status -> status.stage().equals("waiting"));

            assertThat(waiting.message()).contains("waits for a worker that can reach its files", "Stale file handle");
            assertThat(broken.err()).contains("leaves such steps to other workers: " + videos);
            cluster.workerInThisProcess("--queues", "cpu");
            assertThat(cluster.result(job).exitCode()).isZero();
            assertThat(cluster.out().resolve("masks").toFile().list()).hasSize(2);
        }
    }

    /** Gives what this process has made to another user, with its modes. */
    private static void giveAway(Path top) throws IOException {
        try (Stream<Path> all = Files.walk(top)) {
            for (Path file : all.toList()) {
                Files.setAttribute(file, "unix:uid", ANOTHER_USER);
            }
        }
    }

    private Path share(String permissions) throws IOException {
        assumeThat(System.getProperty("user.name")).isEqualTo("root");
        assumeThat(new File(WITHOUT_PRIVILEGES.get(0))).exists();
        Path share = Files.createDirectory(folder.resolve("share"));
        return Files.setPosixFilePermissions(share, PosixFilePermissions.fromString(permissions));
    }

    @Test
    void twoUsersOfOneGroupShareAStoreAndAnOutput() throws Exception {
        Path share = share("rwxrwxr-x");
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, share)) {
            String job = cluster.submit(Cluster.videos(folder, 1, 4));
            giveAway(share);

            cluster.worker(WITHOUT_PRIVILEGES, Map.of());

            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(cluster.out().resolve("run.json")).content().doesNotContain("tracking:");
            assertThat(cluster.out().resolve("masks/video-0").toFile().list()).hasSize(4);
            try (Stream<Path> all = Files.walk(cluster.out())) {
                assertThat(all.filter(file ->
                                Files.isDirectory(file) || file.toString().matches(".*(/lock|/tracking/.*jsonl)")))
                        .allSatisfy(shared -> assertThat(Files.getPosixFilePermissions(shared))
                                .contains(PosixFilePermission.GROUP_WRITE));
            }
        }
    }

    @Test
    void aJobWhoseWorkersMayNotWriteItsOutputIsRefusedBeforeItsFirstVideo() throws Exception {
        Path share = share("rwxr-xr-x");
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, share)) {
            String job = cluster.submit(Cluster.videos(folder, 1, 4));
            giveAway(cluster.out());

            cluster.worker(WITHOUT_PRIVILEGES, Map.of());

            assertThat(cluster.result(job).err())
                    .contains(cluster.out() + ": the permission to write files is missing");
            assertThat(cluster.history(job)).noneMatch(HistoryEvent::hasChildWorkflowExecutionStartedEventAttributes);
        }
    }
}
