package io.flowcut.worker.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.output.LabelRun.SourceVideo;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds what a model is to learn from, and what it is to label. It learns from the prompts, from the corrections of an output folder that is named in their
 * place, and always from those of its own output folder. These are applied to the prompts in a folder of its own, which is then assembled like any labels.
 */
public final class LearningInputs {

    private static final Logger LOG = LoggerFactory.getLogger(LearningInputs.class);

    private final RequestedLabels labels;
    private final Storage storage;
    private final FileSystem files;
    private final LabelRequest asked;
    private final Location output;

    /**
     * @param given the labels to learn from
     * @param all the videos that the model is to label, with their prompts
     */
    public record Found(OpenedLabels given, OpenedLabels all) {}

    /** @param asked its output folder as its only input stands for the videos that were labelled into it */
    public LearningInputs(RequestedLabels labels, LabelRequest asked) {
        this.labels = labels;
        this.asked = asked;
        storage = labels.storage();
        files = storage.files();
        output = RunFolder.root(asked.output());
    }

    /**
     * @param run names the staging folders
     * @param attributes whether the service knows our search attributes
     */
    public Found open(PipelineConfig settings, String run, boolean attributes, StepProgress progress) {
        Optional<Location> source = source(settings);
        PipelineConfig config =
                source.map(folder -> withPromptsOf(folder, settings)).orElse(settings);
        if (labelsAgain() && !source.equals(Optional.of(output))) {
            throw FlowCutException.badInput(
                    output, "is the output folder; to learn from other labels, name the videos");
        }
        Map<String, SourceVideo> corrected = corrected(output);
        Map<String, SourceVideo> others = source.filter(folder -> !folder.equals(output))
                .map(this::corrected)
                .orElse(Map.of());

        List<VideoSource> extra = new ArrayList<>();
        List<VideoSource> videos = videos(config, others, extra, progress);
        List<VideoSource> own = videos.subList(0, videos.size() - extra.size());
        List<VideoSource> taught = videos.stream()
                .filter(video -> video.prompts().isPresent()
                        || others.containsKey(video.uri())
                        || corrected.containsKey(video.uri())
                        || corrected.values().stream()
                                .anyMatch(one -> one.videoId().equals(video.videoId())))
                .toList();
        if (taught.isEmpty()) {
            throw FlowCutException.badInput(
                    source.orElse(output),
                    "has no corrections of these videos to learn from; mark some objects with flowcut review --serve");
        }

        Location given = output.resolve(OutputNames.GIVEN);
        files.deleteAll(given.resolve(OutputNames.CHECKED));
        source.filter(folder -> !folder.equals(output)).ifPresent(folder -> {
            CheckedTracks.copyTaught(files, folder, given);
            if (own.stream().anyMatch(video -> others.containsKey(video.uri()))) {
                checked(folder).forEach(name -> adopt(folder, name));
            }
        });
        CheckedTracks.copyTaught(files, output, given);
        LabelRequest first = new LabelRequest(
                asked.inputs(), given.uri(), Map.of(), asked.name().map(name -> name + "-given"), /* replace= */ true);
        return new Found(
                labels.open(taught, first, config, run, attributes), labels.open(own, asked, config, run, attributes));
    }

    private boolean labelsAgain() {
        return asked.inputs().size() == 1
                && RunFolder.root(asked.inputs().get(0)).equals(output);
    }

    /** The output folder that is learned from, if one is named. */
    private Optional<Location> source(PipelineConfig settings) {
        String path = settings.prompts().path();
        if (path.isEmpty()) {
            return Optional.of(output).filter(this::isOutput);
        }
        return Optional.of(RunFolder.root(path)).filter(this::isOutput);
    }

    private boolean isOutput(Location folder) {
        if (!files.isFolder(folder)) {
            return false;
        }
        boolean found = LabelRun.find(files, folder).isPresent();
        if (!found && files.isFile(folder.resolve(OutputNames.IMPORT))) {
            // This is tried again, since run.json is gone only while a review writes its edits.
            throw FlowCutException.storage(
                    folder, "its labels are being written; if a review was killed, start it again", null);
        }
        return found;
    }

    /** The prompts that an output was made from are a person's work as well. */
    private PipelineConfig withPromptsOf(Location folder, PipelineConfig settings) {
        PromptsConfig earlier = ConfigLoader.ofRun(
                        summary(files, folder, JsonNode.class).path("config"))
                .pipeline()
                .prompts();
        boolean partial = earlier.addMissing() || settings.prompts().addMissing();
        return Settings.with(
                settings, Map.of("prompts", Settings.with(earlier, Map.of("learn", true, "addMissing", partial))));
    }

    static <T> T summary(FileSystem files, Location folder, Class<T> type) {
        Location file = folder.resolve(OutputNames.SUMMARY);
        try {
            return Json.COMPACT.readValue(
                    files.read(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file")), type);
        } catch (IOException e) {
            throw FlowCutException.badInput(file, "not that of flowcut label: " + e.getMessage());
        }
    }

    /** The videos of an output folder that have corrections, by the URIs at which they lie now. */
    private Map<String, SourceVideo> corrected(Location folder) {
        Map<String, SourceVideo> corrected = new TreeMap<>();
        if (isOutput(folder)) {
            List<SourceVideo> videos =
                    LabelRun.read(new LabelFiles(files), folder.uri()).videos();
            CheckedTracks.forEach(files, folder, videos, (video, corrections) -> corrected.put(video.uri(), video));
        }
        return corrected;
    }

    /**
     * The videos of the inputs with their prompts, and after them those that are only learned from.
     *
     * @param extra gets the latter
     */
    private List<VideoSource> videos(
            PipelineConfig config, Map<String, SourceVideo> others, List<VideoSource> extra, StepProgress progress) {
        if (labelsAgain()) {
            CorrectedOutput earlier = new CorrectedOutput(labels.config(), asked.output(), storage);
            return StreamSupport.stream(
                            new Outcomes(storage.artifacts())
                                    .labelled(earlier.start().found())
                                    .spliterator(),
                            false)
                    .map(video -> video.info().source())
                    .toList();
        }
        KnownVideos known = LabelJob.known(storage, output);
        LabelJob.Found found = new LabelJob(asked.inputs(), output.name())
                .find(storage, config, known, progress, LOG::info, inputs -> {
                    Set<String> uris = inputs.stream().map(VideoSource::uri).collect(Collectors.toSet());
                    Set<String> ids = inputs.stream().map(VideoSource::videoId).collect(Collectors.toSet());
                    others.values().stream()
                            .filter(video -> !uris.contains(video.uri()))
                            .forEach(video -> {
                                String id = video.videoId()
                                        + (ids.contains(video.videoId())
                                                ? "-" + video.digest().substring(0, 8)
                                                : "");
                                extra.add(new VideoSource(id, video.uri(), Optional.empty()));
                            });
                    return extra;
                });
        known.write(files, output);
        found.keepSummaries(files, output);
        return found.videos();
    }

    private List<String> checked(Location folder) {
        List<String> names = new ArrayList<>();
        files.list(folder.resolve(OutputNames.CHECKED), entry -> {
            if (!entry.folder() && !entry.location().name().startsWith(".")) {
                names.add(OutputNames.CHECKED + "/" + entry.location().name());
            }
        });
        return names;
    }

    private void copy(Location from, Location to, String name) {
        files.copy(from.resolve(name), to.resolve(name));
    }

    /** The output gets the corrections of another one, but not in place of what a person has corrected in it. */
    private void adopt(Location source, String name) {
        Location adopted = output.resolve(OutputNames.ADOPTED);
        Optional<byte[]> present = files.read(output.resolve(name));
        if (present.isEmpty()
                || Arrays.equals(
                        present.get(), files.read(adopted.resolve(name)).orElse(new byte[0]))) {
            copy(source, output, name);
            copy(source, adopted, name);
        }
    }
}
