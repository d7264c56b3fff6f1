package io.flowcut.worker.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.video.TestVideo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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

    @TempDir
    static Path folder;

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

    /** A dark square goes round on a bright ground. */
    private static RgbImage frame(double angle) {
        byte[] pixels = new byte[3 * 96 * 64];
        Arrays.fill(pixels, (byte) 220);
        Rle.full(10, 10)
                .placed((int) (43 + 34 * Math.cos(angle)), (int) (27 + 20 * Math.sin(angle)), 96, 64)
                .forEachPixel(i -> Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) 40));
        return new RgbImage(96, 64, pixels);
    }

    private static int requests(String name, int clips, int frames) throws Exception {
        Path videos = Files.createDirectories(server.file("videos/" + name));
        for (int i = 0; i < clips; i++) {
            int start = i;
            TestVideo.mpeg4("mp4", 96, 64)
                    .showing(t -> frame(start + t / 8.0))
                    .write(videos.resolve("clip" + i + ".mp4"), frames);
        }
        try (FaultyProxy counter = new FaultyProxy(server.port(), 0, 0)) {
            Outputs.Run run = Outputs.run(List.of(
                    "label",
                    BUCKET + "/videos/" + name,
                    "--out",
                    BUCKET + "/" + name,
                    "--layout",
                    "packed",
                    "--set",
                    "storage.endpoint=" + counter.endpoint(),
                    "--set",
                    "storage.pathStyle=true",
                    "--set",
                    "storage.scratch=" + folder.resolve(name)));
            assertThat(run.out()).as(run.err()).contains(clips * frames + " masks");
            return counter.calls();
        }
    }

    @Test
    void aFurtherClipTakesAtMostFortyRequests() throws Exception {
        assertThat(least).isLessThanOrEqualTo(150);
        assertThat(requests("three", 3, SHORT) - least).isLessThanOrEqualTo(2 * 40);
    }

    @Test
    void aFurtherFrameTakesAtMostATenthOfARequest() throws Exception {
        assertThat(requests("long", 1, SHORT + 400) - least).isLessThanOrEqualTo(40);
    }

    @Test
    void duckDbAndPyArrowReadTheTablesFromS3() throws Exception {
        MakersPython.run(
                MakersPython.READERS,
                "/io/flowcut/worker/run/read_packed.py",
                folder,
                server.endpoint(),
                S3Server.ACCESS_KEY,
                S3Server.SECRET,
                S3Server.BUCKET + "/one");

        assertThat(folder.resolve("tracks.txt")).hasContent("[('clip0', 1, 'object', 50)]");
    }
}
