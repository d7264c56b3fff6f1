package io.flowcut.worker.jobs.opening;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.CorrectionFolder;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.StoredOutput;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.input.UnusedInputs;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.output.Journal;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds what a model is to learn from, and what it is to label. It learns from the prompts, from the corrections of an output folder that is named in their
 * place, and always from those of its own output folder. These are applied to the prompts in a folder of its own, which is then assembled like any labels.
 * A further round keeps the videos of that folder that were only learned from.
 */
final class LearningInputs {
    /** Release 0.3.0 left the absolute path of the prompts here, under the relative one that its run.json has. */
    private static final String PROMPTS_PLACE = OutputNames.OWN + "/prompts-place.json";

    private final LabellingOpener labels;
    private UnusedInputs unused = UnusedInputs.NONE;
    private final FlowCutConfig worker;
    private final Storage storage;
    private final FileSystem files;
    private final LabelRequest asked;
    private final Location output;
    private final Location given;

    /**
     * @param given the labels to learn from
     * @param all the videos that the model is to label, with their prompts
     */
    record Opened(OpenedLabels given, OpenedLabels all) {}

    /**
     * @param own the videos of the inputs, with their prompts
     * @param further those of the output folder that is learned from which are not among them
     * @param digests by their URIs, of the videos that this folder has
     */
    private record Videos(List<VideoSource> own, List<VideoSource> further, Map<String, String> digests) {
        Optional<String> digest(VideoSource video) {
            return Optional.ofNullable(digests.get(video.uri()));
        }
    }

    /** @param labels their output folder as their only input stands for the videos that were labelled into it */
    LearningInputs(LabellingOpener labels, FlowCutConfig worker) {
        this.labels = labels;
        this.worker = worker;
        asked = labels.asked();
        storage = labels.preparation().storage();
        files = storage.files();
        output = Output.root(asked.output());
        given = output.resolve(OutputNames.GIVEN);
    }

    Opened open(PipelineConfig settings) {
        // The output folder that is learned from, if the prompts name one or there are none.
        String path = settings.prompts().path();
        Optional<Location> source =
                Optional.of(path.isEmpty() ? output : Output.root(path)).filter(this::isOutput);
        PipelineConfig config =
                source.map(folder -> withPromptsOf(folder, settings)).orElse(settings);
        boolean again =
                asked.inputs().size() == 1 && Output.root(asked.inputs().get(0)).equals(output);
        if (again && !source.equals(Optional.of(output))) {
            throw badInput(output, "is the output folder; to learn from other labels, name the videos");
        }
        Optional<Location> other = source.filter(folder -> !folder.equals(output));
        List<VideoInfo> kept = source.equals(Optional.of(output)) ? onlyTaughtBefore() : List.of();
        Set<String> othersCorrected = other.stream()
                .flatMap(folder -> corrected(folder).stream())
                .map(SourceVideo::digest)
                .collect(Collectors.toSet());
        Videos videos = again
                ? new Videos(labelledBefore(), List.of(), Map.of())
                : find(config, earlier(source, kept), othersCorrected);
        List<VideoSource> taught = taught(videos, othersCorrected, kept);
        if (taught.isEmpty()) {
            throw badInput(
                    source.orElse(output),
                    "has no corrections of these videos to learn from; mark some objects with flowcut review --serve");
        }

        List<CorrectionFolder> corrections = new ArrayList<>();
        if (!kept.isEmpty()) {
            corrections.add(new CorrectionFolder(files, given).only(kept, storage.artifacts()));
        }
        if (other.isPresent()) {
            CorrectionFolder others = new CorrectionFolder(files, other.get());
            corrections.add(others);
            Set<String> labelledAgain = videos.own().stream()
                    .flatMap(video -> videos.digest(video).stream())
                    .filter(othersCorrected::contains)
                    .collect(Collectors.toSet());
            if (!labelledAgain.isEmpty()) {
                others.adoptInto(output, labelledAgain);
            }
        }
        corrections.add(new CorrectionFolder(files, output));
        CorrectionFolder.teach(files, corrections, given);
        Optional<String> name = asked.name().map(all -> all + "-given");
        LabelRequest request = new LabelRequest(asked.inputs(), given.uri(), Map.of(), name, /* replace= */ true);
        LabellingOpener first = new LabellingOpener(request, labels.staging(), labels.preparation());
        return new Opened(first.openFound(taught, config), labels.openFound(videos.own(), unused, config));
    }

    /** The videos that have prompts or corrections. */
    private List<VideoSource> taught(Videos videos, Set<String> othersCorrected, List<VideoInfo> kept) {
        Set<String> uris = new HashSet<>();
        Set<String> ids = new HashSet<>();
        for (SourceVideo video : corrected(output)) {
            uris.add(video.uri());
            ids.add(video.videoId());
        }
        kept.forEach(video -> uris.add(video.source().uri()));
        List<VideoSource> all = new ArrayList<>(videos.own());
        all.addAll(videos.further());
        Set<String> present = all.stream().map(VideoSource::uri).collect(Collectors.toSet());
        Set<String> taken = all.stream().map(VideoSource::videoId).collect(Collectors.toCollection(HashSet::new));
        for (VideoInfo video : kept) {
            VideoSource before = video.source();
            if (!present.contains(before.uri())) {
                String id = freeId(before.videoId(), video.digest(), taken);
                all.add(new VideoSource(id, before.uri(), before.frameList(), before.choice(), before.prompts())
                        .with(before.membership()));
            }
        }
        return all.stream()
                .filter(video -> video.prompts().isPresent()
                        || videos.digest(video)
                                .filter(othersCorrected::contains)
                                .isPresent()
                        || uris.contains(video.uri())
                        || ids.contains(video.videoId()))
                .toList();
    }

    private static String freeId(String id, String digest, Set<String> taken) {
        String free = id;
        while (!taken.add(free)) {
            free += "-" + digest.substring(0, 8);
        }
        return free;
    }

    private boolean isOutput(Location folder) {
        if (!files.isFolder(folder)) {
            return false;
        }
        new Output(worker, folder.toString(), storage)
                .settle(labels.preparation().progress());
        boolean found = StoredSummary.find(files, folder).isPresent();
        if (!found && (Journal.isIn(files, folder) || StoredOutput.isOutdated(files, folder))) {
            // This is tried again, since run.json is gone only while a commit is carried out.
            throw FlowCutException.storage(
                    folder, "its labels are being written; if a review was killed, start it again", null);
        }
        return found;
    }

    /** The prompts that an output was made from are a person's work as well. */
    private PipelineConfig withPromptsOf(Location folder, PipelineConfig settings) {
        StoredSummary summary = summaryOf(folder);
        PromptsConfig earlier =
                ConfigLoader.ofRun(summary.config().sections()).pipeline().prompts();
        boolean partial = earlier.addMissing() || settings.prompts().addMissing();
        String path = placeOfPrompts(folder, summary, earlier.path());
        Map<String, Object> changed = Map.of("path", path, "learn", true, "addMissing", partial);
        return Settings.with(settings, Map.of("prompts", Settings.with(earlier, changed)));
    }

    /** @param path as it was given; a relative one is of the directory in which the output was labelled */
    private String placeOfPrompts(Location folder, StoredSummary summary, String path) {
        if (path.isEmpty()) {
            return path;
        }
        String recorded = summary.promptsPath();
        if (!recorded.isEmpty()) {
            return exists(recorded) || !exists(path) ? recorded : path;
        }
        Location file = folder.resolve(PROMPTS_PLACE);
        Optional<String> left = InheritedSettings.read(files, file, JsonNode.class)
                .map(places -> places.path(path).textValue())
                .filter(this::exists);
        if (left.isEmpty() || files.stat(file).orElseThrow().modified().isBefore(endOf(summary))) {
            return left.orElse(path);
        }
        // The folder was copied, or a later job has written the file and failed.
        if (exists(path)) {
            return path;
        }
        labels.preparation()
                .notes()
                .accept(path + " is not here; taking " + left.get() + ", which the last job into " + folder + " read");
        return left.get();
    }

    private boolean exists(String place) {
        return files.stat(Location.of(place)).isPresent();
    }

    /** Rounded up, since run.json has the start in whole seconds. */
    private static Instant endOf(StoredSummary summary) {
        return summary.started().plusSeconds((long) summary.seconds() + 2);
    }

    private StoredSummary summaryOf(Location folder) {
        return StoredSummary.asRecorded(new LabelFiles(files), folder.toString());
    }

    /** The videos of an output folder, where they lie now. */
    private List<SourceVideo> videosOf(Location folder) {
        return isOutput(folder)
                ? StoredSummary.read(new LabelFiles(files), folder.uri()).videos()
                : List.of();
    }

    /** The videos of an output folder that have corrections. */
    private Set<SourceVideo> corrected(Location folder) {
        Set<SourceVideo> corrected = new HashSet<>();
        CheckedTracks.forEach(files, folder, videosOf(folder), (video, corrections) -> corrected.add(video));
        return corrected;
    }

    private List<VideoInfo> labelledInto(Location folder) {
        OutputSnapshot labelled = new Output(worker, folder.toString(), storage).snapshot();
        return Streams.stream(new Outcomes(storage.artifacts()).labelled(labelled.found()))
                .map(VideoResult::info)
                .toList();
    }

    private List<VideoSource> labelledBefore() {
        return labelledInto(output).stream().map(VideoInfo::source).toList();
    }

    /** The videos that the output's model has learned from and not labelled. Their corrections and prompts are kept, so they need no other output. */
    private List<VideoInfo> onlyTaughtBefore() {
        if (!summaryOf(output).config().sections().at("/prompts/learn").asBoolean() || !isOutput(given)) {
            return List.of();
        }
        Set<String> own = videosOf(output).stream().map(SourceVideo::digest).collect(Collectors.toSet());
        List<VideoInfo> kept = labelledInto(given).stream()
                .filter(video -> !own.contains(video.digest()))
                .toList();
        for (VideoInfo video : kept) {
            if (!exists(video.source().uri())) {
                String remedy = "put it back, or remove " + given + " to learn from this output's videos alone";
                throw badInput(
                        Location.of(video.source().uri()),
                        "the model has learned from this video, which is gone; " + remedy);
            }
        }
        return kept;
    }

    /** The videos of the output folder that is learned from, with those that its model has only learned from. */
    private List<SourceVideo> earlier(Optional<Location> source, List<VideoInfo> kept) {
        List<SourceVideo> videos = new ArrayList<>(source.map(this::videosOf).orElse(List.of()));
        if (!kept.isEmpty()) {
            Set<String> digests = kept.stream().map(VideoInfo::digest).collect(Collectors.toSet());
            videosOf(given).stream()
                    .filter(video -> digests.contains(video.digest()))
                    .forEach(videos::add);
        }
        return videos;
    }

    /**
     * Finds the videos of the inputs. The prompts of an output belong to its own videos, so an input that only has the name of one gets none.
     *
     * @param corrected the digests of those of the earlier videos that have corrections
     */
    private Videos find(PipelineConfig config, List<SourceVideo> ofSource, Set<String> corrected) {
        KnownVideos known = OutputSnapshot.knownVideos(storage.files(), storage.artifacts(), output);
        Preparation.Inputs inputs = labels.preparation().resolve(asked.inputs(), config, known);
        unused = inputs.unused();
        List<SourceVideo> earlier = ofSource.stream()
                .filter(video -> config.prompts().given() || corrected.contains(video.digest()))
                .toList();
        NameCollisions collisions = new NameCollisions(storage, inputs.videos(), earlier);

        List<VideoSource> all = new ArrayList<>(inputs.videos());
        Map<String, String> digests = new HashMap<>(collisions.digests());
        Set<String> listed = new HashSet<>(digests.values());
        Set<String> taken = all.stream().map(VideoSource::videoId).collect(Collectors.toCollection(HashSet::new));
        for (SourceVideo video : earlier) {
            if ((corrected.contains(video.digest()) || exists(video.uri())) && listed.add(video.digest())) {
                all.add(new VideoSource(freeId(video.videoId(), video.digest(), taken), video.uri(), Optional.empty()));
                digests.put(video.uri(), video.digest());
            }
        }
        Map<String, String> prompts = new HashMap<>(inputs.prompts());
        collisions.inputs().forEach(video -> prompts.putIfAbsent(video.videoId(), ""));
        Preparation.Prepared found =
                labels.preparation().withPrompts(new Preparation.Inputs(all, prompts, UnusedInputs.NONE), config);
        int own = inputs.videos().size();
        labels.requireNothingLost(found.videos().subList(0, own), Optional.empty());
        known.write(files, output);
        found.keepSummaries(files, output);
        return new Videos(found.videos().subList(0, own), found.videos().subList(own, all.size()), digests);
    }
}
