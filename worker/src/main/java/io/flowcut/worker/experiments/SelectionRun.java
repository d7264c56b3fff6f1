package io.flowcut.worker.experiments;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.method.ModelNames;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.select.OpenedSelection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What MLflow is told of a finished selection.
 *
 * @param digest SHA-256 of its list of clips
 */
public record SelectionRun(OpenedSelection opened, SelectResult result, String digest, long endMillis)
        implements FinishedRun {

    @Override
    public String name() {
        return opened.name();
    }

    @Override
    public long startMillis() {
        return opened.startedMillis();
    }

    @Override
    public Map<String, Map<String, Object>> parameters() {
        OpenedSelection.Choice asked = opened.choice().orElseThrow();
        Map<String, Object> own = new LinkedHashMap<>();
        own.put("clips", asked.clips());
        own.put("seconds", asked.seconds());
        asked.unlike().ifPresent(output -> own.put("unlike", output));
        asked.model()
                .ifPresent(model ->
                        own.put("model", ModelNames.registered(model.model()).orElse(model.model())));
        Map<String, Map<String, Object>> sections =
                new LinkedHashMap<>(ConfigSchema.sections(ConfigSchema.keys(asked.footage())));
        sections.put("select", own);
        return sections;
    }

    @Override
    public Map<String, String> tags() {
        SelectResult.Counts counts = result.counts();
        String description = "**Done** in %s: %s from %s of footage in %s, %d skipped.\n\nThe list is %s."
                .formatted(
                        Markdown.duration((endMillis - startMillis()) / 1e3),
                        Markdown.count(counts.clips(), "clip"),
                        Markdown.duration(counts.seconds()),
                        Markdown.count(counts.videos(), "video"),
                        counts.skippedVideos(),
                        Markdown.longCode(Location.of(result.clips()).toString()));
        return Map.of(
                OutputOutbox.DESCRIPTION_TAG,
                description,
                OutputOutbox.OUTPUT_TAG,
                Location.of(opened.output()).uri(),
                "flowcut.dataset",
                name(),
                OutputOutbox.DIGEST_TAG,
                digest);
    }

    @Override
    public Map<String, Number> metrics() {
        return new LinkedHashMap<>(RunTracking.fields(result.counts()));
    }

    @Override
    public List<String> artifacts() {
        return List.of(OutputNames.CLIPS, OutputNames.REPORT);
    }

    /** A link to the run of the labels that the clips differ from. */
    @Override
    public List<TrackingEvent> inputs(FileSystem files) {
        return opened.choice().orElseThrow().unlike().stream()
                .flatMap(labels -> OutputOutbox.lastRun(files, Location.of(labels), RunTracking.LABELLING).stream())
                .<TrackingEvent>map(run -> new TrackingEvent.RunsLinked("unlike", List.of(run)))
                .toList();
    }
}
