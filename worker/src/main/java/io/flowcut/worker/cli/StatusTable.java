package io.flowcut.worker.cli;

import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.status.StatusReport;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Jobs in words and columns. */
final class StatusTable {
    private StatusTable() {}

    static String of(List<StatusReport> jobs) {
        if (jobs.isEmpty()) {
            return "no jobs\n";
        }
        StringBuilder text = new StringBuilder();
        String format = "%-12s %-10s %22s %12s  %-20s  %6s  %-7s  %8s  "
                + Terminal.column(jobs.stream().map(StatusTable::output), "OUTPUT") + "  %s";
        row(text, format, "STATE", "STAGE", "DONE", "LEFT", "STARTED", "FAILED", "MLFLOW", "PRIORITY", "OUTPUT", "JOB");
        for (StatusReport report : jobs) {
            JobStatus job = report.status();
            JobStatus.Videos videos = job.videos();
            String done = job.total() > 0 ? job.done() + "/" + job.total() + " " + job.unit() : "";
            if (videos != null && (done.isEmpty() || (videos.failed() > 0 && !job.open()))) {
                done = videos.done() - videos.failed() + "/" + videos.total() + " videos";
            }
            String left = job.open() && job.etaSeconds() >= 0 ? readable(job.etaSeconds()) : "";
            row(
                    text,
                    format,
                    job.state(),
                    job.stage(),
                    done,
                    left,
                    job.startedAt(),
                    videos == null ? "" : Long.toString(videos.failed()),
                    report.mlflowOwed().isEmpty() ? "" : "pending",
                    report.priority(),
                    output(report),
                    job.job());
        }
        return text.toString();
    }

    private static String output(StatusReport report) {
        return report.output().replaceFirst("^file://", "");
    }

    /** One job with all that is known of it. */
    static String of(StatusReport report) {
        JobStatus job = report.status();
        StringBuilder text = new StringBuilder();
        row(text, "job      %s", job.job());
        String stage = job.stage().isEmpty() ? "" : ", stage " + job.stage();
        row(text, "state    %s%s%s", job.state(), stage, job.message().isEmpty() ? "" : ": " + job.message());
        row(text, "started  %s, %s %s", job.startedAt(), job.open() ? "running for" : "took", readable(job.seconds()));
        if (!report.output().isEmpty()) {
            row(text, "output   %s", output(report));
        }
        row(
                text,
                "priority %d%s",
                report.priority(),
                report.fairnessKey().isEmpty() ? "" : ", fairness key " + report.fairnessKey());
        if (!report.mlflowOwed().isEmpty()) {
            row(text, "pending  MLflow lacks %s", report.mlflowOwed());
        }
        if (job.total() > 0) {
            row(text, "%-8s %s%s", job.unit(), amount(job), repeated(job));
        }
        if (job.work() != null) {
            row(text, "now      %s", job.work().inWords());
        }
        if (job.gpu() != null) {
            gpu(text, job.gpu());
        }
        if (job.training() != null) {
            training(text, job.training());
        }
        if (job.videos() != null) {
            videos(text, job.videos());
        }
        return text.toString();
    }

    private static String repeated(JobStatus job) {
        long frames = job.gpu() == null ? 0 : job.gpu().framesTwice();
        return frames == 0
                ? ""
                : "; " + frames + (frames == 1 ? " was" : " were") + " computed again after a worker was lost";
    }

    private static void gpu(StringBuilder text, JobStatus.Gpu gpu) {
        if (gpu.seconds() > 0) {
            row(text, "GPU time %s", readable(gpu.seconds()));
        }
        if (gpu.cost() > 0) {
            row(text, "cost     %.2f so far, %.2f expected", gpu.cost(), gpu.expectedCost());
        }
    }

    private static void training(StringBuilder text, JobStatus.Training training) {
        if (training.round() > 0) {
            row(text, "round    %d of %d", training.round(), training.rounds());
        }
        if (training.loss() >= 0) {
            row(text, "loss     %.3f", training.loss());
        }
        if (training.bestAp50() >= 0) {
            row(
                    text,
                    "best     AP50 %.1f (in percent, of the model that this round has kept)",
                    100 * training.bestAp50());
        }
        if (training.failedCheck()) {
            row(text, "check    the model has failed its check on held-back tracks");
        }
        if (!training.mlflow().isEmpty()) {
            row(text, "MLflow   %s", training.mlflow());
        }
    }

    private static void videos(StringBuilder text, JobStatus.Videos videos) {
        String format = "videos   %d of %d done, %d failed, %d in progress";
        int inWork = videos.inWork().size();
        row(text, format, videos.done(), videos.total(), videos.failed(), inWork);
        if (inWork > 0) {
            text.append('\n');
            row(text, "%-10s %-10s %13s  %s", "STATE", "STAGE", "FRAMES", "VIDEO");
            for (JobStatus.InWork video : videos.inWork()) {
                String frames = video.frames() > 0 ? video.framesDone() + "/" + video.frames() : "";
                row(text, "%-10s %-10s %13s  %s", video.state(), video.stage(), frames, video.videoId());
                if (video.plan() != null) {
                    row(text, "%-36s %s", "", video.plan().inWords());
                }
            }
        }
        if (!videos.failures().isEmpty()) {
            text.append('\n');
            for (FailedVideo failure : videos.failures()) {
                row(text, "failed   %s: %s: %s", failure.videoId(), failure.errorType(), failure.message());
            }
        }
    }

    static String line(JobStatus job) {
        String state = job.state().equals("running") ? job.stage() : job.state();
        return state + details(job) + (job.total() > 0 ? ", " + job.unit() + " " + amount(job) : "");
    }

    /** What is special about a kind of job, after a comma. */
    static String details(JobStatus job) {
        StringBuilder text = new StringBuilder(job.message().isEmpty() ? "" : ", " + job.message());
        if (job.videos() != null) {
            text.append(", video " + job.videos().done() + "/" + job.videos().total());
        }
        if (job.work() != null) {
            text.append(", ").append(job.work().inWords());
        }
        JobStatus.Training training = job.training();
        if (training != null) {
            if (training.rounds() > 1 && training.round() > 0) {
                text.append(", round ").append(training.round()).append('/').append(training.rounds());
            }
            if (training.loss() >= 0) {
                text.append(String.format(Locale.ROOT, ", loss %.3f", training.loss()));
            }
            if (training.bestAp50() >= 0) {
                text.append(String.format(Locale.ROOT, ", AP50 of the kept model %.1f%%", 100 * training.bestAp50()));
            }
        }
        return text.toString();
    }

    /** Units done, how fast, and how long the others will take. */
    private static String amount(JobStatus job) {
        String left = job.open() && job.etaSeconds() >= 0 ? ", " + readable(job.etaSeconds()) + " left" : "";
        return String.format(Locale.ROOT, "%d of %d, %.2f/s%s", job.done(), job.total(), job.perSecond(), left);
    }

    /** A time in words. */
    static String readable(double seconds) {
        Duration time = Duration.ofSeconds(Math.round(seconds));
        if (time.toHours() > 0) {
            return String.format(Locale.ROOT, "%d h %02d min", time.toHours(), time.toMinutesPart());
        }
        return time.toMinutes() > 0
                ? String.format(Locale.ROOT, "%d min %02d s", time.toMinutes(), time.toSecondsPart())
                : time.toSeconds() + " s";
    }

    @SuppressWarnings("AnnotateFormatMethod") // The format has the widths of the columns.
    private static void row(StringBuilder text, String format, Object... values) {
        text.append(String.format(Locale.ROOT, format, values).stripTrailing()).append('\n');
    }
}
