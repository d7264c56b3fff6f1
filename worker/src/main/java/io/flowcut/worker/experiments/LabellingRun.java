package io.flowcut.worker.experiments;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.AppendedVideos;
import io.flowcut.activities.training.experiments.ModelOrigin;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.ClassCounts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** What MLflow is told of a finished labelling job. */
public record LabellingRun(OutputSummary summary, Location out) implements FinishedRun {
    /** So many fit into a description. */
    private static final int MOST_SKIPPED = 5;

    private static final int MOST_WARNINGS = 3;

    @Override
    public String name() {
        return summary.name();
    }

    @Override
    public long startMillis() {
        return Instant.parse(summary.startedAt()).toEpochMilli();
    }

    @Override
    public long endMillis() {
        return startMillis() + Math.round(summary.seconds() * 1000);
    }

    @Override
    public List<String> artifacts() {
        return List.of(OutputNames.PREVIEW, OutputNames.REPORT, OutputNames.SUMMARY);
    }

    /** The settings that have shaped the labels. The artifact run.json has all. */
    @Override
    public Map<String, Map<String, Object>> parameters() {
        Map<String, Map<String, Object>> defaults = ConfigSchema.sections(ConfigSchema.keys(PipelineConfig.DEFAULT));
        return Maps.filterKeys(summary.config(), section -> defaults.containsKey(section) && isUsed(section));
    }

    private boolean isUsed(String section) {
        return switch (section) {
            case "chunk", "dataset" -> false;
            case "flow", "ncut", "crf" ->
                summary.steps().stream().anyMatch(step -> step.step().equals(section));
            case "prediction", "detector" -> !model(section).isEmpty();
            case "classes" -> summary.classes() != null;
            case "prompts" -> summary.prompts() != null && !summary.prompts().isEmpty();
            default -> true;
        };
    }

    /** Such as {@code walk and 3 more}. */
    private Optional<String> videos() {
        int others = summary.counts().videos() - 1;
        return Streams.stream(summary.videos())
                .findFirst()
                .map(first -> first.videoId() + (others > 0 ? " and " + others + " more" : ""));
    }

    private String description() {
        Counts counts = summary.counts();
        double work = summary.steps().stream()
                .filter(step -> !step.step().equals(OutputSummary.OTHER))
                .mapToDouble(OutputSummary.Step::seconds)
                .sum();
        String verdict = "**%s** in %s, for %s of the workers' time%s."
                .formatted(
                        counts.skippedVideos() == 0
                                ? "Done"
                                : "Done with " + Markdown.count(counts.skippedVideos(), "skipped video"),
                        Markdown.duration(summary.seconds()),
                        Markdown.duration(work),
                        summary.gpu().seconds() > 0
                                ? ", of which "
                                        + Markdown.duration(summary.gpu().seconds()) + " on the GPU queue"
                                : "");
        String found =
                "FlowCut found %s in %s of %s, and the labels of %s may be wrong. The labels are in %s, and the artifact `report.html` shows them."
                        .formatted(
                                Markdown.count(counts.tracks(), "track"),
                                Markdown.count(counts.frames(), "frame"),
                                Markdown.count(counts.videos(), "video"),
                                Markdown.count(summary.doubts().videos(), "video"),
                                Markdown.longCode(out.toString()));
        return (verdict + appended() + "\n\n" + found + "\n" + warnings() + skipped()).strip();
    }

    private String appended() {
        AppendedVideos videos = summary.appended();
        return videos == null
                ? ""
                : " It added %s, replaced %d and kept %d."
                        .formatted(Markdown.count(videos.added(), "video"), videos.replaced(), videos.kept());
    }

    /** The first ones name the videos that were removed. */
    private String warnings() {
        return summary.otherWarnings().stream()
                .limit(MOST_WARNINGS)
                .map(warning -> "\n- Warning: " + Markdown.longCode(warning))
                .collect(Collectors.joining());
    }

    private String skipped() {
        StringBuilder list = new StringBuilder();
        summary.failures().stream()
                .limit(MOST_SKIPPED)
                .forEach(video -> list.append(
                        "\n- Skipped " + Markdown.code(video.videoId()) + ": " + Markdown.longCode(video.message())));
        int more = summary.counts().skippedVideos() - MOST_SKIPPED;
        return more > 0 ? list + "\n- Skipped " + more + " more; see `run.json`." : list.toString();
    }

    /** The labelled videos as a dataset. If a trained model made the labels, also its version in the registry and its run. */
    @Override
    public List<TrackingEvent> inputs(FileSystem files) {
        Iterator<OutputSummary.Video> videos = summary.videos().iterator();
        String source = videos.hasNext() ? videos.next().uri().replaceAll("[^/]+/?$", "") : "";
        Counts counts = summary.counts();
        String profile = "{\"videos\":" + counts.videos() + ",\"frames\":" + counts.frames() + "}";
        List<TrackingEvent> events = new ArrayList<>();
        events.add(new DatasetLogged(
                videos().orElse("videos"), summary.digests().inputs(), source, "[]", profile, "labelling"));
        // At most one of the two is set.
        events.addAll(ModelOrigin.events(files, model("prediction") + model("detector")));
        return events;
    }

    private String model(String section) {
        return String.valueOf(summary.config().getOrDefault(section, Map.of()).getOrDefault("model", ""));
    }

    @Override
    public Map<String, String> tags() {
        Map<String, String> tags = new LinkedHashMap<>();
        // The output folder and what was labelled, by which people tell runs apart.
        String labelled = videos().filter(names -> !names.equals(summary.name()))
                .map(names -> ": " + names)
                .orElse("");
        tags.put("mlflow.runName", "label " + summary.name() + labelled);
        tags.put(OutputOutbox.DESCRIPTION_TAG, description());
        tags.put(OutputOutbox.OUTPUT_TAG, out.uri());
        tags.put("flowcut.dataset", summary.name());
        tags.put(OutputOutbox.DIGEST_TAG, summary.digests().dataset());
        tags.put("flowcut.labelledBy", summary.labelledBy());
        for (OutputSummary.Model model : summary.models()) {
            String described = String.join(" ", model.name(), model.engine(), model.precision(), model.sha256());
            tags.merge("flowcut.models." + model.step(), described, (one, other) -> one + ", " + other);
        }
        if (summary.classes() != null) {
            tags.put("flowcut.namedBy", summary.classes().namedBy());
        }
        if (!summary.otherWarnings().isEmpty()) {
            tags.put(
                    "flowcut.warnings",
                    summary.otherWarnings().stream().limit(MOST_WARNINGS).collect(Collectors.joining("\n")));
        }
        List<String> doubts = summary.doubts().briefWarnings();
        if (!doubts.isEmpty()) {
            tags.put("flowcut.doubts", String.join("\n", doubts));
        }
        tags.put("flowcut.state", summary.state());
        tags.put("flowcut.version", summary.versions().flowcut());
        tags.put("mlflow.source.git.commit", summary.versions().git());
        return tags;
    }

    @Override
    public Map<String, Number> metrics() {
        Map<String, Number> metrics = RunTracking.usage(summary.gpu(), /* price= */ 0, /* done= */ 1);
        metrics.putAll(RunTracking.fields(summary.counts()));
        if (summary.duplicateRows() > 0) {
            metrics.put("duplicateRows", summary.duplicateRows());
        }
        AppendedVideos appended = summary.appended();
        if (appended != null) {
            metrics.put("addedVideos", appended.added());
            metrics.put("replacedVideos", appended.replaced());
            metrics.put("keptVideos", appended.kept());
        }
        metrics.put("seconds", summary.seconds());
        metrics.put("framesPerSecond", summary.framesPerSecond());
        // A fixed camera has no optical flow, whose frames count otherwise.
        metrics.put(
                "framesComputed",
                Math.max(
                        summary.gpu().frames(),
                        summary.steps().stream()
                                .filter(step -> step.step().matches("background|predict"))
                                .mapToLong(OutputSummary.Step::computed)
                                .max()
                                .orElse(0)));
        Counts counts = summary.counts();
        metrics.put("objectsPerFrame", (double) counts.masks() / Math.max(1, counts.frames()));
        metrics.put("framesPerTrack", (double) counts.masks() / Math.max(1, counts.tracks()));
        metrics.put("doubtfulVideos", summary.doubts().videos());
        summary.doubts().causes().forEach((cause, videos) -> metrics.put("doubts/" + cause, videos));
        if (summary.estimate() != null) {
            summary.estimate().metrics().forEach((key, value) -> metrics.put(RunTracking.ESTIMATE + "/" + key, value));
        }
        ClassCounts classes = summary.classes();
        if (classes != null) {
            metrics.put("tracksLeftOut", classes.leftOut());
            int number = 0;
            for (Map.Entry<String, Long> one : classes.tracks().entrySet()) {
                // MLflow takes few characters in a key, and may make a file name of it; the number keeps keys apart.
                String name = one.getKey().replaceAll("[^A-Za-z0-9_-]", "_");
                metrics.put("classes/" + ++number + "-" + name, one.getValue());
            }
        }
        for (OutputSummary.Step step : summary.steps()) {
            metrics.put("steps/" + step.step() + "/seconds", step.seconds());
            metrics.put("steps/" + step.step() + "/computed", step.computed());
            metrics.put("steps/" + step.step() + "/reused", step.reused());
        }
        metrics.entrySet()
                .removeIf(metric -> metric.getKey().startsWith("steps/")
                        && metric.getValue().doubleValue() == 0);
        return metrics;
    }
}
