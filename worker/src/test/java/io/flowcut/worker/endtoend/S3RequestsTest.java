package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.testing.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What packed labels of a fixed camera cost in requests, and that other programs read them where they lie. */
@Tag("slow")
class S3RequestsTest {
    private static final String BUCKET = "s3://" + S3Server.BUCKET;
    private static final int SHORT = 50;
    private static final int MINUTE = 1800;

    @TempDir
    static Path folder;

    /** The first line of each request. */
    private static final Queue<String> HEADS = new ConcurrentLinkedQueue<>();

    private static S3Server server;

    /** Those of a job with one short clip. */
    private static int least;

    @BeforeAll
    static void labelOneClip() throws Exception {
        server = new S3Server(folder.resolve("s3"));
        least = requests("one", 1, SHORT);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static int requests(String name, int clips, int frames) throws Exception {
        Path videos = Files.createDirectories(server.file("videos/" + name));
        for (int i = 0; i < clips; i++) {
            CameraClips.write(videos.resolve("clip" + i + ".mp4"), i, frames);
        }
        return requestsToLabel(name, clips * frames);
    }

    private static int requestsToLabel(String name, int masks, String... options) throws Exception {
        try (FaultyProxy counter = new FaultyProxy(server.port(), 0, 0) {
            @Override
            protected Optional<Refusal> refusal(String head) {
                HEADS.add(head.lines().findFirst().orElseThrow());
                return Optional.empty();
            }
        }) {
            List<String> command = Lists.newArrayList(
                    "label",
                    BUCKET + "/videos/" + name,
                    "--out",
                    BUCKET + "/" + name,
                    "--set",
                    "dataset.layout=packed",
                    "--set",
                    "storage.endpoint=" + counter.endpoint(),
                    "--set",
                    "storage.pathStyle=true",
                    "--set",
                    "storage.scratch=" + folder.resolve(name));
            command.addAll(List.of(options));
            Outputs.Run run = Outputs.run(command);
            assertThat(run.out()).as(run.err()).contains(masks + " masks");
            return counter.calls();
        }
    }

    @Test
    void aFurtherClipTakesAtMostFortyRequests() throws Exception {
        assertThat(least).isLessThanOrEqualTo(160);
        assertThat(requests("three", 3, SHORT) - least).isLessThanOrEqualTo(2 * 40);
    }

    @Test
    void appendingAClipToAFolderOfOthersTakesLessThanTwiceTheRequestsOfThatClip() throws Exception {
        requests("growing", 4, SHORT);
        CameraClips.write(server.file("videos/growing/new.mp4"), 4, SHORT);

        Set<FileSystem.Entry> before = parts();

        assertThat(requestsToLabel("growing", 5 * SHORT, "--append")).isLessThan(2 * least);
        assertThat(parts()).hasSize(2).containsAll(before);
    }

    private static Set<FileSystem.Entry> parts() {
        Set<FileSystem.Entry> parts = new HashSet<>();
        DiskFiles.FAST.walk(Location.of(server.file("growing/masks.parquet")), parts::add);
        return parts;
    }

    @Test
    void labellingAFolderAgainWithAFurtherClipWritesOnlyThePngsOfThatClip() throws Exception {
        CameraClips.write(server.file("videos/pngs/old.mp4"), 0, SHORT);
        requestsToLabel("pngs", SHORT, "--set", "dataset.layout=files");
        CameraClips.write(server.file("videos/pngs/new.mp4"), 1, SHORT);
        HEADS.clear();

        requestsToLabel("pngs", 2 * SHORT, "--set", "dataset.layout=files");

        assertThat(HEADS)
                .anyMatch(head -> head.matches("PUT .*/masks/new/.*"))
                .noneMatch(head -> head.matches("(PUT|DELETE) .*/masks/old/.*"));
    }

    @Test
    void aFurtherFrameTakesAtMostATenthOfARequest() throws Exception {
        assertThat(requests("long", 1, SHORT + 400) - least).isLessThanOrEqualTo(40);
    }

    @Test
    void aMinuteOfADetectorWithMasksTakesLessThanATenthOfARequestForEachFrame() throws Exception {
        Path model = Files.writeString(
                folder.resolve("square.py"), PythonModelFiles.square(folder.resolve("journal"), "pass"));
        String[] options = {
            "--detector", model.toString(), "--classes", "box", "--set", "models.python=" + PythonModelFiles.python()
        };
        CameraClips.write(server.file("videos/detected/clip.mp4"), 0, SHORT);
        CameraClips.write(server.file("videos/detected-long/clip.mp4"), 0, MINUTE);

        int ofShort = requestsToLabel("detected", SHORT, options);
        int ofLong = requestsToLabel("detected-long", MINUTE, options);

        assertThat(ofLong).isLessThan(MINUTE / 10);
        assertThat(ofLong - ofShort).isLessThan((MINUTE - SHORT) / 50);
    }

    @Test
    void duckDbAndPyArrowReadTheTablesFromS3() throws Exception {
        MakersPython.run(
                MakersPython.READERS,
                "/io/flowcut/worker/endtoend/read_packed.py",
                folder,
                server.endpoint(),
                S3Server.ACCESS_KEY,
                S3Server.SECRET,
                S3Server.BUCKET + "/one");

        assertThat(folder.resolve("tracks.txt")).hasContent("[('clip0', 1, 'object', 50)]");
    }
}
