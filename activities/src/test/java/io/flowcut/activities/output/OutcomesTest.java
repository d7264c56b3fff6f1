package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OutcomesTest {
    private static final ArtifactRef NOTHING = new ArtifactRef("file:/nothing", "text/plain", "0".repeat(64), 0);

    private final Outcomes outcomes = new Outcomes(new MemoryStore());

    private static VideoOutcome outcome(int position, boolean failed) {
        String id = "v" + position;
        if (failed) {
            return new VideoOutcome(position, Optional.empty(), Optional.of(new FailedVideo(id, "BadInput", "no")));
        }
        VideoSource source = new VideoSource(id, "file:/" + id, Optional.empty());
        VideoInfo info = new VideoInfo(source, "0".repeat(64), 2, 4, 4, NOTHING, List.of());
        VideoResult result = new VideoResult(
                info,
                NOTHING,
                NOTHING,
                NOTHING,
                1,
                1,
                0,
                List.of(),
                List.of(0),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new VideoOutcome(position, Optional.of(result), Optional.empty());
    }

    private static List<String> ids(Iterable<VideoResult> videos) {
        List<String> ids = new ArrayList<>();
        videos.forEach(video -> ids.add(video.info().source().videoId()));
        return ids;
    }

    @Test
    void labelledVideosAreGoneOverInTheirOrderAsOftenAsNeeded() {
        List<VideoOutcome> all = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 900; i++) {
            boolean failed = i % 7 == 3 || (i >= 256 && i < 520);
            all.add(outcome(i, failed));
            if (!failed) {
                expected.add("v" + i);
            }
        }
        ArtifactRef root = outcomes.append(new OutcomesRequest(Optional.empty(), all));
        Iterable<VideoResult> labelled = outcomes.labelled(root);
        assertThat(ids(labelled)).isEqualTo(expected);
        Iterator<VideoResult> some = labelled.iterator();
        some.next();
        assertThat(some.next().info().source().videoId()).isEqualTo("v1");
        assertThat(ids(labelled)).isEqualTo(expected);
    }

    @Test
    void whereAllFailedNoneIsLabelled() {
        ArtifactRef root =
                outcomes.append(new OutcomesRequest(Optional.empty(), List.of(outcome(0, true), outcome(1, true))));
        assertThat(outcomes.labelled(root)).isEmpty();
        assertThat(outcomes.labelled(outcomes.append(new OutcomesRequest(Optional.empty(), List.of()))))
                .isEmpty();
    }

    @Test
    void laterOutcomesReplaceEarlierOnesAndOldReferencesStay() {
        ArtifactRef first = outcomes.append(new OutcomesRequest(
                Optional.empty(), List.of(outcome(3, true), outcome(700, false), outcome(9, true))));
        ArtifactRef second = outcomes.append(
                new OutcomesRequest(Optional.of(first), List.of(outcome(9, false), outcome(300, true))));
        assertThat(failures(first, 0)).containsExactly(3, 9);
        assertThat(failures(second, 0)).containsExactly(3, 300);
        assertThat(failures(second, 4)).containsExactly(300);
        assertThat(ids(outcomes.labelled(second))).containsExactly("v9", "v700");
    }

    private List<Integer> failures(ArtifactRef root, int from) {
        return outcomes.from(from, root)
                .filter(outcome -> outcome.failure().isPresent())
                .map(VideoOutcome::position)
                .toList();
    }
}
