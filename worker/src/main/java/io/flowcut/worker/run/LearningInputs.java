package io.flowcut.worker.run;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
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
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds what a model is to learn from, and what it is to label. It learns from the prompts, from the corrections of an output folder that is named in their
 * place, and always from those of its own output folder. These are applied to the prompts in a folder of its own, which is then assembled like any labels.
 */
public final class LearningInputs {
    private final RequestedLabels labels;
    private final FlowCutConfig worker;
    private final Storage storage;
    private final FileSystem files;
    private final LabelRequest asked;
    private final Location output;

    /** The videos that are not among the inputs, and are only learned from. */
    private final List<VideoSource> onlyTaught = new ArrayList<>();

    /**
     * @param given the labels to learn from
     * @param all the videos that the model is to label, with their prompts
     */
    public record Found(OpenedLabels given, OpenedLabels all) {}

    /** @param labels their output folder as their only input stands for the videos that were labelled into it */
    public LearningInputs(RequestedLabels labels, FlowCutConfig worker) {
        this.labels = labels;
        this.worker = worker;
        asked = labels.asked();
        storage = labels.preparation().storage();
        files = storage.files();
        output = RunFolder.root(asked.output());
    }

    public Found open(PipelineConfig settings) {
        // The output folder that is learned from, if the prompts name one or there are none.
        String path = settings.prompts().path();
        Optional<Location> source =
                Optional.of(path.isEmpty() ? output : RunFolder.root(path)).filter(this::isOutput);
        PipelineConfig config =
                source.map(folder -> withPromptsOf(folder, settings)).orElse(settings);
        boolean again = asked.inputs().size() == 1
                && RunFolder.root(asked.inputs().get(0)).equals(output);
        if (again && !source.equals(Optional.of(output))) {
            throw badInput(output, "is the output folder; to learn from other labels, name the videos");
        }
        Optional<Location> other = source.filter(folder -> !folder.equals(output));
        Map<String, SourceVideo> corrected = corrected(output);
        Map<String, SourceVideo> others = other.map(this::corrected).orElse(Map.of());

        List<VideoSource> videos = again ? labelledBefore() : find(config, others);
        List<VideoSource> own = videos.subList(0, videos.size() - onlyTaught.size());
        Set<String> ids = corrected.values().stream().map(SourceVideo::videoId).collect(Collectors.toSet());
        List<VideoSource> taught = videos.stream()
                .filter(video -> video.prompts().isPresent()
                        || others.containsKey(video.uri())
                        || corrected.containsKey(video.uri())
                        || ids.contains(video.videoId()))
                .toList();
        if (taught.isEmpty()) {
            throw badInput(
                    source.orElse(output),
                    "has no corrections of these videos to learn from; mark some objects with flowcut review --serve");
        }

        Location given = output.resolve(OutputNames.GIVEN);
        files.deleteAll(given.resolve(OutputNames.CHECKED));
        if (other.isPresent()) {
            CheckedTracks.copyTaught(files, other.get(), given);
            if (own.stream().anyMatch(video -> others.containsKey(video.uri()))) {
                adoptCorrections(other.get());
            }
        }
        CheckedTracks.copyTaught(files, output, given);
        Optional<String> name = asked.name().map(all -> all + "-given");
        LabelRequest request = new LabelRequest(asked.inputs(), given.uri(), Map.of(), name, /* replace= */ true);
        RequestedLabels first = new RequestedLabels(request, labels.run(), labels.preparation());
        return new Found(first.openFound(taught, config), labels.openFound(own, config));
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
        JsonNode summary = CorrectedOutput.summary(files, folder, JsonNode.class);
        PromptsConfig earlier =
                ConfigLoader.ofRun(summary.path("config")).pipeline().prompts();
        boolean partial = earlier.addMissing() || settings.prompts().addMissing();
        // A relative path is one of the directory in which the output was labelled.
        String path = files.stat(folder.resolve(Preparation.PROMPTS_PLACE))
                // A later job may have written the file, and failed.
                .filter(file -> file.modified().isBefore(endOf(summary)))
                .flatMap(file -> CorrectedOutput.read(files, file.location(), JsonNode.class))
                .map(places -> places.path(earlier.path()).textValue())
                .filter(place -> files.stat(Location.of(place)).isPresent())
                .orElse(earlier.path());
        Map<String, Object> changed = Map.of("path", path, "learn", true, "addMissing", partial);
        return Settings.with(settings, Map.of("prompts", Settings.with(earlier, changed)));
    }

    /** Rounded up, since run.json has the start in whole seconds. */
    private static Instant endOf(JsonNode summary) {
        Instant started = Instant.parse(summary.path("startedAt").asText());
        return started.plusSeconds(summary.path("seconds").asLong() + 2);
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

    private List<VideoSource> labelledBefore() {
        CorrectedOutput.Start start = new CorrectedOutput(worker, asked.output(), storage).start();
        List<VideoSource> videos = new ArrayList<>();
        for (VideoResult video : new Outcomes(storage.artifacts()).labelled(start.found())) {
            videos.add(video.info().source());
        }
        return videos;
    }

    /** The videos of the inputs with their prompts, and after them those that are only learned from. */
    private List<VideoSource> find(PipelineConfig config, Map<String, SourceVideo> others) {
        KnownVideos known = new StoredLabels(storage).videos(output);
        Preparation.Found found = labels.preparation().find(asked.inputs(), config, known, inputs -> {
            Set<String> uris = inputs.stream().map(VideoSource::uri).collect(Collectors.toSet());
            Set<String> ids = inputs.stream().map(VideoSource::videoId).collect(Collectors.toSet());
            for (SourceVideo video : others.values()) {
                if (!uris.contains(video.uri())) {
                    String suffix =
                            ids.contains(video.videoId()) ? "-" + video.digest().substring(0, 8) : "";
                    onlyTaught.add(new VideoSource(video.videoId() + suffix, video.uri(), Optional.empty()));
                }
            }
            return onlyTaught;
        });
        known.write(files, output);
        found.keepSummaries(files, output);
        return found.videos();
    }

    /** The output gets the corrections of another one, but not in place of what a person has corrected in it. */
    private void adoptCorrections(Location source) {
        files.list(source.resolve(OutputNames.CHECKED), entry -> {
            if (entry.folder() || entry.location().name().startsWith(".")) {
                return;
            }
            String name = OutputNames.CHECKED + "/" + entry.location().name();
            Location adopted = output.resolve(OutputNames.ADOPTED).resolve(name);
            Optional<byte[]> present = files.read(output.resolve(name));
            if (present.isEmpty()
                    || Arrays.equals(present.get(), files.read(adopted).orElse(new byte[0]))) {
                files.copy(entry.location(), output.resolve(name));
                files.copy(entry.location(), adopted);
            }
        });
    }
}
