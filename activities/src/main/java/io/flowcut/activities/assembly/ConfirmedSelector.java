package io.flowcut.activities.assembly;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Selects the confirmed pseudo-labels of one labelling run into the store, one video at a time. */
record ConfirmedSelector(ArtifactStore store, LabelFiles files) {

    /** To be raised when the same labels are sorted or chosen in another way. */
    private static final int VERSION = 1;

    /** Selects, or finds what an earlier call selected. Where nothing is confirmed, it takes all labels and says so. */
    SegmentSelection process(SelectRequest request, StepProgress progress) {
        StoredSummary run = StoredSummary.read(files, request.labels());
        String copyFolder = request.config().copy();
        Optional<StoredSummary> copy =
                copyFolder.isEmpty() ? Optional.empty() : Optional.of(StoredSummary.read(files, copyFolder));
        String key = StepKey.of("select confirmed", VERSION)
                .input(request.labels())
                .input(identity(run))
                .input(copy.map(ConfirmedSelector::identity).orElse(""))
                .config(request.config())
                .hex();
        SegmentSelection confirmed = StoredJson.computeIfAbsent(
                store, key, SegmentSelection.class, () -> select(request, run, copy, progress.tally("frames sorted")));
        if (confirmed.segments().size() > 0) {
            return confirmed;
        }
        SegmentSelection all = new SegmentSelector(store, files).process(request, progress);
        List<String> warnings = new ArrayList<>(all.warnings());
        warnings.add(Location.of(request.labels())
                + ": no pseudo-label is confirmed, so all are used for training, and the model may learn their"
                + " mistakes");
        return Settings.with(all, Map.of("warnings", warnings));
    }

    private static String identity(StoredSummary run) {
        Sha256 digest =
                new Sha256().text(run.digests().dataset()).text(run.labelledBy().toString());
        run.videos().forEach(video -> digest.text(Json.text(video)));
        return digest.hex();
    }

    private SegmentSelection select(
            SelectRequest request, StoredSummary run, Optional<StoredSummary> copy, StepProgress progress) {
        AssemblyConfig config = request.config();
        Map<String, List<List<TrackMask>>> deleted = new HashMap<>();
        CheckedTracks.forEach(
                files.files(),
                Location.of(request.labels()),
                run.videos(),
                (video, corrections) -> deleted.put(video.videoId(), corrections.deleted()));
        Map<String, SourceVideo> copied = copy.map(StoredSummary::byId).orElse(Map.of());
        List<String> unconfirmed = new ArrayList<>();
        List<String> withoutCopy = new ArrayList<>();
        VideoEvidence.Counts counts = VideoEvidence.Counts.NONE;
        try (WorkFolder own = new WorkFolder(store.spills());
                WorkFolder other = new WorkFolder(store.spills());
                SelectionWriter writer = new SelectionWriter(store, config)) {
            TrackFile tracks = open(request.labels(), run, own);
            Optional<TrackFile> tracksOfCopy = copy.map(second -> open(config.copy(), second, other));
            for (SourceVideo video : run.videos()) {
                String id = video.videoId();
                Optional<LabelSorter.Copy> second = Optional.ofNullable(copied.get(id))
                        .filter(same -> same.digest().equals(video.digest()))
                        .map(same -> new LabelSorter.Copy(
                                tracksOfCopy.orElseThrow().of(id, progress).tracks(),
                                same.coverage().frames()));
                AssemblyConfig ofVideo = run.labelledBy(video).hasConfidences() ? config.forDetections() : config;
                TrackFile.Labels labels = tracks.of(id, progress);
                LabelSorter sorter = new LabelSorter(
                        video,
                        labels.tracks(),
                        second.orElse(LabelSorter.Copy.NONE),
                        deleted.getOrDefault(id, List.of()),
                        ofVideo);
                VideoEvidence evidence =
                        new ConfirmedFrames(video, sorter, labels.files(), ofVideo).process(writer::add, progress);
                writer.add(evidence);
                writer.endVideo(video, run.labelledBy(video));
                counts = counts.plus(evidence.counts());
                if (evidence.frames().isEmpty()) {
                    unconfirmed.add(id);
                }
                if (copy.isPresent() && second.isEmpty()) {
                    withoutCopy.add(id);
                }
            }
            List<String> warnings = Stream.concat(
                            warning(unconfirmed, "left out of the dataset, since no pseudo-label is confirmed"),
                            warning(
                                    withoutCopy,
                                    "not in " + config.copy() + ", so the scores alone confirm the pseudo-labels"))
                    .toList();
            List<String> classes = List.copyOf(new TreeMap<>(tracks.classes()).values());
            return writer.commit(
                    request.labels(), Dropped.NONE, warnings, classes, "pseudo-labels: " + counts.text(), List.of());
        }
    }

    private static Stream<String> warning(List<String> videos, String text) {
        return videos.isEmpty() ? Stream.empty() : Stream.of(FolderListing.some(videos, 3) + ": " + text);
    }

    private TrackFile open(String folder, StoredSummary run, WorkFolder copies) {
        return TrackFile.open(files, folder, run.digests().annotations(), copies.path())
                .orElseThrow(
                        () -> FlowCutException.badInput(folder, "its tracks are missing or were changed; label again"));
    }
}
