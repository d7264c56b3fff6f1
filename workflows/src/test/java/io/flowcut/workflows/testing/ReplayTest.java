package io.flowcut.workflows.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.temporal.common.WorkflowExecutionHistory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Workflows that are under way must go on after an upgrade: recorded histories replay on today's code. Those in a folder
 * that is named by a release were recorded by that release, and are never recorded again.
 */
class ReplayTest {
    @ParameterizedTest
    @CsvSource({
        "video-motion, video-motion",
        "video-network, video-network",
        "video-cancelled, video-cancelled",
        "video-hosts, video-hosts",
        "video-lost-artifact, video-lost-artifact",
        "video-predicted, video-predicted",
        "video-prompted, video-prompted",
        "assembly, assembly",
        "training, training",
        "dataset-failed-video, dataset",
        "dataset-retry, dataset",
        "dataset-paused, dataset-paused",
        "dataset-hands-over, dataset",
        "dataset-carried-video, dataset",
        "label-videos, labels",
        "self-train, loop"
    })
    void recordedHistoriesReplayAndSoDoThoseOfTheLastReleases(String name, String workflowId) throws IOException {
        assertReplays(name, workflowId);
        assertReplays("31aa8f7f/" + name, workflowId);
        assertReplays("efefd03e/" + name, workflowId);
        assertReplays("feac3180/" + name, workflowId);
        assertReplays("a24d72ef/" + name, workflowId);
        assertReplays("ae235be9/" + name, workflowId);
        assertReplays("594c7f29/" + name, workflowId);
    }

    @ParameterizedTest
    @CsvSource({
        "self-train-sample, loop",
        "dataset-follows-workers, dataset",
        "video-follows-workers, dataset/v0",
        "video-divided-probe, dataset/v0",
        "video-parts, video-parts"
    })
    void historiesOfLargeJobsReplayAndSoDoThoseOfTheLastRelease(String name, String workflowId) throws IOException {
        assertReplays(name, workflowId);
        assertReplays("feac3180/" + name, workflowId);
        assertReplays("a24d72ef/" + name, workflowId);
        assertReplays("ae235be9/" + name, workflowId);
        assertReplays("594c7f29/" + name, workflowId);
    }

    @ParameterizedTest
    @CsvSource({
        "3738127/assemble-dataset, dataset",
        "a24d72ef/submit, flowcut-labels-2c42e29078384acd",
        "a24d72ef/submit-video, flowcut-labels-2c42e29078384acd/mice1-00000",
        "a24d72ef/command-self-train, flowcut-self-training-loop-5a253622cbe38e32",
        "a24d72ef/command-self-train-labels, flowcut-self-training-loop-5a253622cbe38e32/labels",
        "a24d72ef/command-self-train-dataset, flowcut-self-training-loop-5a253622cbe38e32/dataset",
        "a24d72ef/command-self-train-training, flowcut-self-training-loop-5a253622cbe38e32/training",
        "a956d5a/dataset-adopts, dataset",
        "a956d5a/video-cancelled-with-attributes, video",
        "a956d5a/video-predicted-preempted, video",
        "a956d5a/video-preempted, video",
        "a956d5a/video-sam, video",
        "efefd03e/video-beside-newer-workers, video",
        "efefd03e/video-fixed, video",
        "efefd03e/video-sam-with-repeats, video",
        "efefd03e/video-taken-over, video"
    })
    void historiesOfEarlierReleasesReplay(String name, String workflowId) throws IOException {
        assertReplays(name, workflowId);
    }

    @Test
    void theHistoryOfTrackingReplays() throws IOException {
        assertReplays("track-job", "tracking");
        assertReplays("ae235be9/track-job", "tracking");
        assertReplays("594c7f29/track-job", "tracking");
    }

    private static void assertReplays(String name, String workflowId) throws IOException {
        WorkflowExecutionHistory history = WorkflowExecutionHistory.fromJson(read(name), workflowId);
        assertThatCode(() -> LabellingWorkers.replay(history)).as(name).doesNotThrowAnyException();
    }

    /** An earlier program left out what the probe of a newer worker said of repeats. */
    @Test
    void aVideoThatWasBegunWithItsRepeatsGoesOnWithThem() throws IOException {
        String begun = read("efefd03e/video-motion");
        Matcher probe = Pattern.compile("\"(eyJzb3VyY2Ui[\\w+/]*)[^\"]*\"").matcher(begun);
        assertThat(probe.find()).isTrue();
        String info = new String(Base64.getDecoder().decode(probe.group(1)), StandardCharsets.UTF_8);
        String index = info.substring(info.indexOf("{\"uri\":\"file:/store"), info.indexOf(",\"warnings\""));
        String distinct = info.substring(0, info.length() - 1) + ",\"distinct\":{\"digest\":\"" + "2".repeat(64)
                + "\",\"frames\":2,\"index\":" + index + "}}";
        String encoded = Base64.getEncoder().encodeToString(distinct.getBytes(StandardCharsets.UTF_8));
        WorkflowExecutionHistory history =
                WorkflowExecutionHistory.fromJson(begun.replace(probe.group(), "\"" + encoded + "\""), "video-motion");
        assertThatCode(() -> LabellingWorkers.replay(history)).doesNotThrowAnyException();
    }

    @Test
    void anotherOrderOfStepsIsFound() throws IOException {
        String changed = read("video-network").replace("\"ExtractFeatures\"", "\"CutFrames\"");
        WorkflowExecutionHistory history = WorkflowExecutionHistory.fromJson(changed, "video-network");
        assertThatThrownBy(() -> LabellingWorkers.replay(history)).hasStackTraceContaining("NonDeterministicException");
    }

    /** The history of this name; long ones are compressed. */
    private static String read(String name) throws IOException {
        ClassLoader resources = ReplayTest.class.getClassLoader();
        String resource = "histories/" + name + ".json";
        InputStream plain = resources.getResourceAsStream(resource);
        try (InputStream in = plain != null
                ? plain
                : new GZIPInputStream(
                        Objects.requireNonNull(resources.getResourceAsStream(resource + ".gz"), resource))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
