package io.flowcut.worker.cli;

import static java.util.function.Predicate.not;

import com.fasterxml.jackson.core.type.TypeReference;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.AppendedVideos;
import io.flowcut.worker.jobs.client.LabelJob;
import io.flowcut.worker.jobs.client.LearningJob;
import io.flowcut.worker.jobs.client.PreviewJob;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.dataset.ClassCounts;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Says what came out of finished labelling runs.
 *
 * @param commandSeconds how long the command has taken, which includes loading models and writing the report; 0 to show the job's time alone
 */
record LabelReporter(Terminal terminal, OutputOptions output, double commandSeconds) {
    /** This reporter for a command that has run its job, and that began at this instant. */
    LabelReporter since(Instant began) {
        return new LabelReporter(
                terminal, output, Duration.between(began, Instant.now()).toMillis() / 1e3);
    }

    void printPage(LabelJob.Labelled labelled) {
        labelled.page()
                .filter(page -> !output.quiet && !output.json)
                .ifPresent(page -> terminal.printf("MLflow: %s%n", page));
    }

    /** Says what came out of a run, in words or as JSON; returns the exit code. */
    int report(LabelJob.Labelled finished) {
        OutputSummary summary = finished.summary();
        output.report(terminal, json(summary, finished.report()), () -> print(summary, finished.report()));
        printPage(finished);
        return ExitCode.of(summary.state());
    }

    /** Prints the result of a model that was learned, and returns the exit code. */
    int report(LearningJob.Learned learned) {
        OutputSummary summary = learned.summary();
        SelfTrainResult result = learned.result();
        String model = Location.of(result.training().model()).toString();
        Map<String, Object> json = json(summary, learned.report());
        json.put("model", model);
        output.report(terminal, json, () -> {
            if (summary.prompts() != null) {
                summary.prompts().forEach(read -> terminal.printf("%s%n", read.line()));
            }
            Counts given = result.labels().counts();
            terminal.printf(
                    "learned from %s in %s: %s%n", count(given.masks(), "mask"), count(given.videos(), "video"), model);
            terminal.warn(result.warnings().stream()
                    .filter(not(summary.briefWarnings()::contains))
                    .toList());
            terminal.failures(
                    "not learned from", result.labels().failures().stream().filter(not(summary.failures()::contains)));
            print(summary, learned.report());
            result.runUrl().ifPresent(url -> terminal.printf("MLflow: %s%n", url));
        });
        return ExitCode.of(result.state());
    }

    /** Prints a preview, and returns the exit code. */
    int report(PreviewJob.Previewed preview) {
        LabelJob.Labelled sample = preview.sample();
        Map<String, Object> json = json(sample.summary(), sample.report());
        record Estimate(long frames, double seconds, long videos) {}
        json.put("estimate", new Estimate(preview.frames(), preview.seconds(), preview.videos()));
        output.report(terminal, json, () -> {
            print(sample.summary(), sample.report());
            String frames = (preview.exact() ? "" : "about ") + count(preview.frames(), "frame");
            terminal.printf(
                    "the whole job: %s, %s, about %s on this machine%n",
                    count(preview.videos(), "video"), frames, duration(preview.seconds()));
        });
        return ExitCode.of(sample.summary().state());
    }

    private static String duration(double seconds) {
        if (seconds < 120) {
            return count(Math.round(seconds), "second");
        }
        return seconds < 2 * 3600
                ? count(Math.round(seconds / 60), "minute")
                : String.format(Locale.ROOT, "%.1f hours", seconds / 3600);
    }

    private static Map<String, Object> json(OutputSummary summary, String report) {
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("state", summary.state());
        result.put("labelledBy", summary.labelledBy());
        result.putAll(Json.COMPACT.convertValue(summary.counts(), new TypeReference<Map<String, Long>>() {}));
        if (summary.appended() != null) {
            result.put("appended", summary.appended());
        }
        if (summary.classes() != null) {
            result.put("classes", summary.classes());
        }
        result.put("seconds", summary.seconds());
        result.put("framesPerSecond", summary.framesPerSecond());
        result.put("computed", summary.computed());
        result.put("reused", summary.reused());
        result.put("digest", summary.digests().dataset());
        result.put("warnings", summary.warnings());
        result.put("doubts", summary.doubts());
        result.put("failures", summary.failures());
        result.put("report", report);
        return result;
    }

    void print(OutputSummary summary, String report) {
        Counts counts = summary.counts();
        AppendedVideos appended = summary.appended();
        if (appended != null) {
            terminal.printf(
                    "added %s, replaced %d and kept %d%n",
                    count(appended.added(), "video"), appended.replaced(), appended.kept());
        }
        terminal.printf(
                "%s %s: %s, %s in %s, %s%n",
                appended == null ? "labelled" : "the output has",
                count(counts.videos(), "video"),
                count(counts.frames(), "frame"),
                count(counts.masks(), "mask"),
                count(counts.tracks(), "track"),
                count(counts.segments(), "segment"));
        long steps = summary.computed() + summary.reused();
        // A job on a service may have begun before the command that waits for it.
        double seconds = Math.max(summary.seconds(), commandSeconds);
        double speed = summary.framesPerSecond() * (seconds > 0 ? summary.seconds() / seconds : 1);
        terminal.printf(
                "%.1f s, %.1f frames/s; labelled by: %s; reused %d of %d frame steps%n",
                seconds, speed, summary.labelledBy(), summary.reused(), steps);
        if (summary.classes() != null) {
            terminal.out().println(describe(summary.classes()));
        }
        terminal.warn(summary.briefWarnings());
        terminal.failures("skipped", summary.failures().stream());
        terminal.out().println("report: " + report);
    }

    private static String describe(ClassCounts classes) {
        String used = classes.tracks().entrySet().stream()
                .filter(one -> one.getValue() > 0)
                .map(one -> one.getKey() + " " + one.getValue())
                .collect(Collectors.joining(", "));
        return "named by " + classes.namedBy() + ": " + (used.isEmpty() ? "no track" : used)
                + (classes.leftOut() > 0 ? "; " + count(classes.leftOut(), "track") + " without a class left out" : "");
    }

    private static String count(long number, String unit) {
        return number + " " + unit + (number == 1 ? "" : "s");
    }
}
