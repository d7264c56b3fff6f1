package io.flowcut.activities.propose.prompts;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScheduleTest {
    @TempDir
    Path folder;

    private String keyFrames = "";

    private List<String> spans(String mot, double secondsAFrame, Integer... shots) {
        try (Prompted job = new Prompted(folder)) {
            job.file("gate.txt", mot);
            VideoSource video = job.read("gate.txt", "auto", "", List.of(), job.video("gate"))
                    .get(0);
            VideoInfo info = job.probe(video);
            try (VideoPrompts given = job.open(video)) {
                ViewPrompts prompts = new ViewPrompts(given, View.of(info, job.storage.artifacts()), info);
                Schedule schedule = new Schedule(
                        prompts, frame -> frame * secondsAFrame, List.of(shots), Prompted.FRAMES, () -> {});
                keyFrames = schedule.keyFrames.toString();
                return schedule.spans.stream()
                        .map(span -> span.identity().number() + " " + span.method() + " " + span.from() + " to "
                                + span.last())
                        .toList();
            }
        }
    }

    private static String box(int frame, int id) {
        return (frame + 1) + "," + id + ",11,11,20,20,1,-1,-1,-1\n";
    }

    @Test
    void objectsOfTheFirstFrameAloneAreFollowedToTheEndOfItsShot() {
        assertThat(spans(box(0, 4) + box(0, 6), 1 / 24.0, 0, 13))
                .containsExactly("4 FOLLOW 0 to 12", "6 FOLLOW 0 to 12");
        assertThat(keyFrames).startsWith("{0, 4, 8, 12, 13");
    }

    @Test
    void boxesOfNearFramesAreInterpolatedAndFadeWhereAFrameLacksThem() {
        assertThat(spans(box(0, 1) + box(0, 2) + box(10, 1) + box(10, 3), 1 / 30.0, 0))
                .containsExactlyInAnyOrder(
                        "1 INTERPOLATE 0 to 9",
                        "2 CARRY 0 to 5",
                        "3 CARRY 10 to 6",
                        "1 CARRY 10 to 19",
                        "3 CARRY 10 to 19");
        assertThat(keyFrames).isEqualTo("{0, 5, 10, 14, 19}");
    }

    @Test
    void betweenDistantPromptsAnObjectIsFollowedFromBothSides() {
        assertThat(spans(box(2, 1) + box(19, 1), 1, 0))
                .containsExactlyInAnyOrder("1 FOLLOW 2 to 0", "1 FOLLOW 2 to 10", "1 FOLLOW 19 to 11");
    }

    @Test
    void anObjectThatIsGivenOnceGoesOnWhereAnotherOneIsGiven() {
        assertThat(spans(box(0, 1) + box(10, 2), 1, 0))
                .containsExactlyInAnyOrder("1 FOLLOW 0 to 19", "2 FOLLOW 10 to 0", "2 FOLLOW 10 to 19");
    }

    @Test
    void objectsWithoutIdentitiesMeetHalfway() {
        assertThat(spans(box(0, -1) + box(19, -1), 1, 0))
                .containsExactlyInAnyOrder("0 FOLLOW 0 to 9", "0 FOLLOW 19 to 10");
    }

    @Test
    void labelsOfEveryFrameAreNotCarriedIntoTheFramesThatTheyLeaveEmpty() {
        String dense = IntStream.range(0, Prompted.FRAMES)
                .filter(frame -> frame < 8 || frame > 11)
                .mapToObj(frame -> box(frame, 1))
                .collect(Collectors.joining());

        assertThat(spans(dense, 1 / 30.0, 0)).isEmpty();
    }
}
