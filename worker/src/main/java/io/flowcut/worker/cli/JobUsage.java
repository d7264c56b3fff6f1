package io.flowcut.worker.cli;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.VideoPlan;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.List;

/**
 * What a submitted job asks of S3 and of Temporal when nothing fails. The constants are counts of small jobs with one worker, and
 * {@code UsageEstimateTest} fails when such jobs no longer have them.
 *
 * @param events the other billed actions that histories show: starts of workflows, signals, timers and changes of search attributes
 */
record JobUsage(double requests, double activities, double events) {
    private static final double HEARTBEAT_SECONDS = 2;

    /** Each 30 s, TrackJob takes a timer, an activity and a query. A command that follows the job sends a query each 15 s. */
    private static final double TRACKING_ACTIONS_A_SECOND = 3.0 / 30 + 1.0 / 15;

    private static final JobUsage PACKED_JOB = new JobUsage(95, 4, 10);
    private static final JobUsage JOB_OF_FILES = new JobUsage(77, 4, 10);
    private static final JobUsage WITH_A_DETECTOR = new JobUsage(65, 0, 0);

    /** With its probe, plan, search for shots, matching and export. */
    private static final JobUsage VIDEO = new JobUsage(28, 5, 10);

    private static final List<Step> OF_EVERY_VIDEO = List.of(Step.PROBE, Step.OBJECTS, Step.MATCHING);
    private static final JobUsage FURTHER_VIDEO_STAGE = new JobUsage(8, 1, 1);
    private static final JobUsage PASS_FOR_MASKS = new JobUsage(8, 0, 1);

    private static final double REQUESTS_OF_A_PART = 8;

    /** For each stage. They look its result up, store it, and read it again. */
    private static final double REQUESTS_OF_A_CHUNK = 11.5;

    /** A detector with masks stores the colours of the frames beside its detections. */
    private static final double REQUESTS_OF_A_LONG_CHUNK = 10;

    /** Beside that for the PNG of each frame. */
    private static final double REQUESTS_FOR_FILES = 6;

    private static final double CHUNKS_OF_A_LOOKUP = 256;

    /** A workflow continues as new after about 270 activities, which takes a start and some search attributes. */
    private static final double EVENTS_OF_AN_ACTIVITY = 4.0 / 270;

    /** The usage of a job without its videos. */
    static JobUsage ofJob(PipelineConfig config) {
        JobUsage job = config.dataset().packed() ? PACKED_JOB : JOB_OF_FILES;
        return config.detector().named() ? job.plus(WITH_A_DETECTOR) : job;
    }

    /**
     * @param frames those that are labelled
     * @param distinct those that the stages work on, without repeats and idle frames
     */
    static JobUsage ofVideo(VideoPlan plan, PipelineConfig config, int frames, int distinct) {
        boolean lengthened = plan.hasLongChunks();
        int chunks = (lengthened ? config.chunk().lengthened(distinct) : config.chunk()).chunks(distinct);
        int parts = config.method().parts(distinct).chunks(distinct);
        int windows = config.method().windows(distinct).chunks(distinct);
        long further = plan.stages(Scope.VIDEO).stream()
                .filter(stage -> OF_EVERY_VIDEO.stream().noneMatch(stage::is))
                .count();
        return VIDEO.plus(FURTHER_VIDEO_STAGE.times((double) further))
                .plus(pass(
                        plan.stages(Scope.CHUNK),
                        chunks,
                        chunks * (lengthened ? REQUESTS_OF_A_LONG_CHUNK : REQUESTS_OF_A_CHUNK)))
                .plus(pass(plan.stages(Scope.PART), parts, parts * REQUESTS_OF_A_PART))
                .plus(pass(plan.stages(Scope.WINDOW), windows, chunks * REQUESTS_OF_A_CHUNK))
                .plus(PASS_FOR_MASKS.times(plan.stages(Scope.WINDOW).size()))
                .plus(new JobUsage(config.dataset().packed() ? 0 : REQUESTS_FOR_FILES + frames, 0, 0));
    }

    /** @param requests those of each stage */
    private static JobUsage pass(List<VideoPlan.Stage> stages, int pieces, double requests) {
        // Tokens are part of the activity of flow.
        long each = stages.stream().filter(stage -> !stage.is(Step.TOKENS)).count();
        double activities = stages.isEmpty() ? 0 : each * pieces + Math.ceil(pieces / CHUNKS_OF_A_LOOKUP);
        return new JobUsage(stages.size() * requests, activities, activities * EVENTS_OF_AN_ACTIVITY);
    }

    JobUsage plus(JobUsage other) {
        return new JobUsage(requests + other.requests, activities + other.activities, events + other.events);
    }

    JobUsage times(double factor) {
        return new JobUsage(factor * requests, factor * activities, factor * events);
    }

    /**
     * An activity sends its first heartbeat at once, which makes half of one more on average.
     *
     * @param seconds those of all activities together
     */
    double heartbeats(double seconds) {
        return seconds / HEARTBEAT_SECONDS + activities / 2;
    }

    /** The billed actions with which a job of this duration is tracked, and followed by one command. */
    static double tracking(double seconds) {
        return seconds * TRACKING_ACTIONS_A_SECOND;
    }
}
