package io.flowcut.activities.propose.prompts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Labels of numbered samples of a video are put on the frames that their images show. */
class SampledFramesTest {
    private static final String BOX = "0 0.25 0.2 0.25 0.2\n";

    @TempDir
    Path folder;

    private Prompted job;
    private VideoSource video;

    /** A small bright square crosses a still ground. */
    private static RgbImage frame(int index) {
        RgbImage image = TestImages.moving(160, 120, 0, 0, 0);
        for (int y = 50; y < 60; y++) {
            Arrays.fill(image.pixels(), 3 * (160 * y + 3 * index), 3 * (160 * y + 3 * index + 10), (byte) 255);
        }
        return image;
    }

    @BeforeEach
    void open() throws Exception {
        job = new Prompted(folder);
        Path file = TestVideo.h264("mp4", 160, 120)
                .showing(SampledFramesTest::frame)
                .write(folder.resolve("clip.mp4"), 40);
        video = new VideoSource("clip", Location.of(file).uri(), Optional.empty());
    }

    @AfterEach
    void close() {
        job.close();
    }

    private List<Integer> frames(String path, double step) {
        try (VideoPrompts prompts = job.open(job.read(path, "", step, List.of(), video))) {
            return prompts.frames().stream()
                    .filter(frame -> !prompts.at(frame).isEmpty())
                    .toList();
        }
    }

    /** Roboflow stretches its images to a square. */
    private void roboflow(int sample, RgbImage image) throws IOException {
        String name = "clip_mp4-%04d_jpg.rf.0123456789abcdef%d".formatted(sample, sample);
        job.file("export/train/labels/" + name + ".txt", BOX);
        if (image != null) {
            Files.write(job.file("export/train/images/" + name + ".jpg", ""), ImageEncoder.jpeg(image, 112, 112));
        }
    }

    @Test
    void theSamplesOfRoboflowAreFoundAtAStepThatIsNoWholeNumber() throws IOException {
        List<Integer> shown = List.of(0, 7, 15, 22, 30, 37);
        for (int sample = 0; sample < shown.size(); sample++) {
            roboflow(sample, frame(shown.get(sample)));
        }

        assertThat(frames("export", 0)).isEqualTo(shown);
        assertThat(job.summary.line()).containsPattern("by the images, a step of 7.[45] frames");
        assertThat(frames("export/train/labels", 0)).isEqualTo(shown);
    }

    @Test
    void samplesOfEveryFrameStayWhereTheyAre() throws IOException {
        roboflow(3, frame(3));
        roboflow(9, frame(9));

        assertThat(frames("export", 0)).containsExactly(3, 9);
    }

    @Test
    void someOfTheFramesThatFfmpegNumberedFromOneAreFoundToo() throws IOException {
        for (int sample : List.of(1, 2, 4)) {
            job.file("stills/%04d.txt".formatted(sample), BOX);
            TestImages.write(frame(10 * sample - 6), folder.resolve("stills/%04d.png".formatted(sample)));
        }

        assertThat(frames("stills", 0)).containsExactly(4, 14, 34);
    }

    @Test
    void samplesWithoutTheirImagesNeedTheStep() throws IOException {
        roboflow(1, null);
        roboflow(2, null);
        assertThatThrownBy(() -> frames("export", 0))
                .hasMessageContainingAll("images are missing", "--prompts-step", "sampling rate");
        assertThat(frames("export", 12.5)).containsExactly(13, 25);

        roboflow(1, TestImages.moving(160, 120, 5, 3, 1));
        roboflow(2, TestImages.moving(160, 120, 9, 3, 1));
        assertThatThrownBy(() -> frames("export", 0))
                .hasMessageContainingAll("were not found in clip", "--prompts-step");
    }

    @Test
    void aStepAppliesToTheFramesOfMotText() {
        job.file("clip.txt", "1,1,11,7,20,12,1,1,1\n3,1,11,7,20,12,1,1,1\n");

        assertThat(frames("clip.txt", 5)).containsExactly(0, 10);
    }
}
