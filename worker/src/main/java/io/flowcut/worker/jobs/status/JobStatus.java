package io.flowcut.worker.jobs.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.step.Work;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.VideoPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a job is, of any kind.
 *
 * @param job id of its workflow
 * @param state {@code running}, {@code paused}, {@code cancelling}, {@code done}, {@code failed}, {@code cancelled} or
 *     {@code terminated}
 * @param stage what it does now, or {@code waiting} for another worker; empty when it ended or no worker answers
 * @param startedAt ISO 8601 in UTC
 * @param seconds time since the start, or from start to end
 * @param unit what is counted: {@code frames} of labelling, {@code steps} of the others
 * @param done units finished; a frame that passed half of the steps counts a half
 * @param total units in all as far as known, videos not yet opened estimated by the others; 0 while nothing is known
 * @param perSecond units finished per second, pauses left out
 * @param etaSeconds seconds to the end at this rate; negative while not known
 * @param message why there is nothing more to say, or why the job failed; else empty
 * @param work how far a running step of a labelling is that {@code done} does not count yet
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JobStatus(
        String job,
        String state,
        String stage,
        String startedAt,
        double seconds,
        String unit,
        long done,
        long total,
        double perSecond,
        double etaSeconds,
        @Nullable Gpu gpu,
        @Nullable Videos videos,
        @Nullable Training training,
        String message,
        @Nullable Work work) {
    /** The message when there is no worker to ask. */
    static final String NO_WORKER = "no worker answers at the moment";

    /** The stage of a job that needs another worker than those that poll, such as a newer one; its message says why. */
    public static final String WAITING = "waiting";
    /** The seconds for which a video that has just ended may be missing in the count. */
    private static final double MOMENT = 4;

    /**
     * What a job has taken of the workers that poll the GPU queue.
     *
     * @param seconds time in which they had work for it
     * @param frames frames that the first pass computed, on whichever queue; clips where a trained model finds the objects
     * @param framesTwice of these, frames that were lost with their host and computed again
     * @param cost price of that time; 0 while no price is given
     * @param expectedCost the cost of the whole job, if it goes on like this
     */
    public record Gpu(double seconds, long frames, long framesTwice, double cost, double expectedCost) {}

    /**
     * The videos of a labelling job.
     *
     * @param failures the latest that failed
     * @param inWork those in work, 50 at most
     */
    public record Videos(long done, long total, long failed, List<FailedVideo> failures, List<InWork> inWork) {}

    /**
     * A video in work.
     *
     * @param frames its length; 0 while not known
     * @param plan its proposers and stages; null until the plan is made, and for all but the first few videos
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record InWork(
            String videoId,
            String state,
            String stage,
            long framesDone,
            long frames,
            @Nullable VideoPlan plan) {}

    /**
     * How well a training does.
     *
     * @param round number of the round at work, or whose model was kept, from 1; 0 before the first
     * @param loss loss of the last step; negative while not known
     * @param bestAp50 AP50 of the best model of that round, in [0, 1]; negative while not known
     * @param mlflow page of the run on the tracking server; empty while there is none
     * @param failedCheck whether the job is done, and its model has failed the check on held-back tracks
     */
    public record Training(int round, int rounds, double loss, double bestAp50, String mlflow, boolean failedCheck) {}

    /** Whether the job has not ended. */
    public boolean open() {
        return state.equals("running") || state.equals("paused") || state.equals("cancelling");
    }

    /**
     * This status with no fewer frames done than before. Videos are asked one after the other, so one that ends meanwhile is missing for a moment. A
     * count that stays lower, or has fewer videos done, is that of a further stage of a self-training.
     */
    public JobStatus notBehind(JobStatus earlier) {
        boolean goesOn = videos != null
                && earlier.videos != null
                && videos.done() >= earlier.videos.done()
                && seconds - earlier.seconds < MOMENT;
        long least = Math.min(earlier.done, total);
        return goesOn && done < least
                ? new JobStatus(
                        job,
                        state,
                        stage,
                        startedAt,
                        seconds,
                        unit,
                        least,
                        total,
                        perSecond,
                        etaSeconds,
                        gpu,
                        videos,
                        training,
                        message,
                        work)
                : this;
    }
}
