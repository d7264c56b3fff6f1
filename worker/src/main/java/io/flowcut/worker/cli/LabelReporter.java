package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.run.LabelJob;
import io.flowcut.worker.run.LearningJob;
import io.flowcut.worker.run.PreviewJob;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.dataset.ClassCounts;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Tells MLflow of finished labelling runs, and says what came out of them. */
record LabelReporter(Terminal terminal, RunTracking tracking) {
    /** Tells MLflow. What goes wrong is said, and does not fail the run. */
    void track(LabelJob.Labelled labelled, StorageConfig storage) {
        tracking.record(labelled.folder(), storage, labelled.summary()).ifPresent(terminal::note);
    }

    /** Says what came out of a run, in words or as JSON, and tells MLflow of it; returns the exit code. */
    int report(LabelJob.Labelled finished, StorageConfig storage, OutputOptions output) {
        RunSummary summary = finished.summary();
        output.report(terminal, () -> print(summary, finished.report()), result(summary, finished.report()));
        // Last, for a server may take its time.
        track(finished, storage);
        return exitCode(summary);
    }

    /** The same for the labels of a model that was learned. Its workflow has told MLflow. */
    int report(LearningJob.Learned learned, OutputOptions output) {
        RunSummary summary = learned.summary();
        SelfTrainResult result = learned.result();
        String model = Location.of(result.training().model()).toString();
        if (!output.quiet) {
            Objects.requireNonNullElse(summary.prompts(), List.<LabelSummary>of())
                    .forEach(read -> terminal.out().println(read.line()));
            terminal.printf(
                    "learned from %s in %s: %s%n",
                    count(result.labels().counts().masks(), "mask"),
                    count(result.labels().counts().videos(), "video"),
                    model);
            result.warnings().stream()
                    .filter(warning -> !summary.warnings().contains(warning))
                    .forEach(warning -> terminal.out().println("warning: " + warning));
            result.labels().failures().stream()
                    .filter(failure -> !summary.failures().contains(failure))
                    .forEach(failure ->
                            terminal.out().println("not learned from " + failure.videoId() + ": " + failure.message()));
            print(summary, learned.report());
            result.runUrl().ifPresent(url -> terminal.out().println("MLflow: " + url));
        }
        if (output.json) {
            Map<String, Object> json = result(summary, learned.report());
            json.put("model", model);
            terminal.json(json);
        }
        return result.state().equals("done") ? ExitCode.DONE : ExitCode.DONE_WITH_SKIPPED_VIDEOS;
    }

    /** The same for a preview, of which MLflow is not told. */
    int report(PreviewJob.Previewed preview, OutputOptions output) {
        LabelJob.Labelled sample = preview.sample();
        if (!output.quiet) {
            print(sample.summary(), sample.report());
            terminal.printf(
                    "the whole job: %s, %s%s, about %s on this machine%n",
                    count(preview.videos(), "video"),
                    preview.exact() ? "" : "about ",
                    count(preview.frames(), "frame"),
                    duration(preview.seconds()));
        }
        if (output.json) {
            Map<String, Object> result = result(sample.summary(), sample.report());
            record Estimate(long frames, double seconds, long videos) {}
            result.put("estimate", new Estimate(preview.frames(), preview.seconds(), preview.videos()));
            terminal.json(result);
        }
        return exitCode(sample.summary());
    }

    private static String duration(double seconds) {
        if (seconds < 120) {
            return count(Math.round(seconds), "second");
        }
        return seconds < 2 * 3600
                ? count(Math.round(seconds / 60), "minute")
                : String.format(Locale.ROOT, "%.1f hours", seconds / 3600);
    }

    private static Map<String, Object> result(RunSummary summary, String report) {
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("state", summary.state());
        result.put("labelledBy", summary.labelledBy());
        result.put("videos", summary.counts().videos());
        result.put("skippedVideos", summary.counts().skippedVideos());
        result.put("frames", summary.counts().frames());
        result.put("masks", summary.counts().masks());
        result.put("tracks", summary.counts().tracks());
        result.put("segments", summary.counts().segments());
        if (summary.classes() != null) {
            result.put("classes", summary.classes());
        }
        result.put("seconds", summary.seconds());
        result.put("framesPerSecond", summary.framesPerSecond());
        result.put("computed", summary.computed());
        result.put("reused", summary.reused());
        result.put("digest", summary.digests().dataset());
        result.put("warnings", summary.warnings());
        result.put("failures", summary.failures());
        result.put("report", report);
        return result;
    }

    static int exitCode(RunSummary summary) {
        return summary.counts().skippedVideos() > 0 ? ExitCode.DONE_WITH_SKIPPED_VIDEOS : ExitCode.DONE;
    }

    void print(RunSummary summary, String report) {
        PrintWriter out = terminal.out();
        Counts counts = summary.counts();
        terminal.printf(
                "labelled %s: %s, %s in %s, %s%n",
                count(counts.videos(), "video"),
                count(counts.frames(), "frame"),
                count(counts.masks(), "mask"),
                count(counts.tracks(), "track"),
                count(counts.segments(), "segment"));
        terminal.printf(
                "%.1f s, %.1f frames/s; labelled by: %s; reused %d of %d frame steps%n",
                summary.seconds(),
                summary.framesPerSecond(),
                summary.labelledBy(),
                summary.reused(),
                summary.computed() + summary.reused());
        if (summary.classes() != null) {
            out.println(describe(summary.classes()));
        }
        summary.warnings().forEach(warning -> out.println("warning: " + warning));
        for (FailedVideo failure : summary.failures()) {
            out.println("skipped " + failure.videoId() + ": " + failure.message());
        }
        out.println("report: " + report);
    }

    private static String describe(ClassCounts classes) {
        String used = classes.tracks().entrySet().stream()
                .filter(one -> one.getValue() > 0)
                .map(one -> one.getKey() + " " + one.getValue())
                .collect(Collectors.joining(", "));
        return "named by " + classes.namedBy() + ": " + (used.isEmpty() ? "no track" : used)
                + (classes.leftOut() > 0 ? "; " + count(classes.leftOut(), "track") + " of no class left out" : "");
    }

    private static String count(long number, String unit) {
        return number + " " + unit + (number == 1 ? "" : "s");
    }
}
