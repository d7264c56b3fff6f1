package io.flowcut.worker.output;

import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Garbage;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.label.JobOutputBuilder;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.jobs.opening.LabellingOpener;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Jobs whose videos cost nothing. A file is only a number, and its one track lies where that number says. All else that a job does is real. */
record UnlabelledVideos(FlowCutConfig config, Storage storage, Location out) {
    static final int FRAMES = 2;
    static final int SIDE = 64;

    /** Files of one size differ only in their content and their time. */
    static void write(Path file, int content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "%08d".formatted(content));
        Files.setLastModifiedTime(
                file, FileTime.from(Instant.parse("2020-01-01T00:00:00Z").plusSeconds(content)));
    }

    static String digest(int content) {
        return Sha256.of("%08d".formatted(content).getBytes(StandardCharsets.UTF_8));
    }

    static Track track(int content) {
        Rle mask = Rle.full(8, 8).placed(content % 50, content / 50, SIDE, SIDE);
        return new Track(1, 0.9, List.of(new TrackMask(0, mask, 0.9), new TrackMask(1, mask, 0.9)));
    }

    Output output() {
        return new Output(config, out.toString(), storage);
    }

    /** Does all that a job does before it publishes. */
    StagedLabels stage(Path inputs, boolean append) {
        return stage(inputs, !append, append, this::result);
    }

    /** @param labeller stands in for the steps that label a video */
    StagedLabels stage(Path inputs, boolean replace, boolean append, Function<VideoSource, VideoResult> labeller) {
        LabelRequest asked =
                new LabelRequest(List.of(inputs.toString()), out.uri(), Map.of(), Optional.empty(), replace, append);
        OpenedLabels opened = new LabellingOpener(
                        asked, "", new Preparation(storage, config, false, done -> {}, note -> {}))
                .open(config.pipeline(), config.pipeline(), id -> {});
        output().clearJobs();
        DatasetRequest request = opened.request();
        Outcomes.Writer outcomes = new Outcomes(storage.artifacts()).writer(Optional.empty());
        List<VideoSource> videos = new ArrayList<>();
        Preparation.forEachVideo(storage, request, videos::add);
        for (int i = 0; i < videos.size(); i++) {
            outcomes.put(i, labeller.apply(videos.get(i)));
        }
        OutputRequest assembly =
                new OutputRequest(request.name(), outcomes.flush(), request.config(), request.output());
        JobOutputBuilder step = new JobOutputBuilder(
                storage.artifacts(), FrameNames.stored(storage.artifacts()), storage.files(), assembly, done -> {});
        return new StagedLabels(opened, step.stageOn(output().snapshot()).result());
    }

    private VideoResult result(VideoSource source) {
        Location file = Location.of(source.uri());
        FileSystem.Entry entry = DiskFiles.FAST.stat(file).orElseThrow();
        int content = Integer.parseInt(new String(DiskFiles.FAST.read(file).orElseThrow(), StandardCharsets.UTF_8));
        ArtifactStore store = storage.artifacts();
        VideoIndex index = new VideoIndex.File(
                entry.size(),
                entry.modified().toEpochMilli(),
                1,
                25,
                new long[] {0, 1},
                new int[] {0},
                true,
                null,
                false,
                0,
                null,
                new int[0]);
        VideoInfo info =
                new VideoInfo(source, digest(content), FRAMES, SIDE, SIDE, StoredJson.write(store, index), List.of());
        return labelled(info, track(content));
    }

    VideoResult labelled(VideoInfo info, Track track) {
        ArtifactStore store = storage.artifacts();
        ArtifactRef none = JsonLines.store(store, List.of());
        return VideoTracks.replace(
                store,
                new VideoResult(
                        info,
                        none,
                        none,
                        none,
                        0,
                        0,
                        0,
                        List.of(),
                        List.of(0),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()),
                List.of(track),
                MatchingConfig.DEFAULT,
                Optional.empty());
    }

    OutputSummary publish(StagedLabels labels) {
        return Publication.ofJob(labels, storage, config, done -> {});
    }

    OutputSummary append(Path inputs) {
        return publish(stage(inputs, true));
    }

    /** Saves a name for the track of a video as a review does, without writing the labels. */
    void name(int content, String name) {
        try (OutputWriter writer = output().write(Duration.ZERO)) {
            OutputSnapshot snapshot = writer.snapshot();
            VideoInfo video = Streams.stream(new Outcomes(storage.artifacts()).labelled(snapshot.found()))
                    .map(VideoResult::info)
                    .filter(info -> info.digest().equals(digest(content)))
                    .findFirst()
                    .orElseThrow();
            Track track = track(content);
            CheckedTracks checked = snapshot.corrections();
            checked.put(Map.of(
                    video,
                    new Corrections(
                            List.of(new Corrections.CheckedTrack(track, name, Map.of())),
                            List.of(track.masks()),
                            Set.of())));
            writer.recordCorrections(snapshot);
            checked.write();
        }
    }

    /** Writes the labels as a review does. */
    void commitEdits() {
        try (OutputWriter writer = output().write(Duration.ZERO)) {
            new Revision(writer).withoutReport().commit();
        }
    }

    /** Removes a video, unless another writer is at work. */
    void remove(String id) {
        try (OutputWriter writer = output().write(Duration.ZERO)) {
            Revision revision = new Revision(writer);
            revision.remove(Set.of(id));
            revision.commit();
        }
    }

    /** As {@code flowcut gc --older-than 0}. */
    void collectGarbage() {
        Garbage garbage = new Garbage(storage.artifacts());
        garbage.collect(garbage.manifests().values(), Duration.ofSeconds(-1), false);
    }
}
