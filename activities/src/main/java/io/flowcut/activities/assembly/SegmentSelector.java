package io.flowcut.activities.assembly;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Selects the segments of one labelling run into the store, from its pairs of frames and its tracks. They are streamed; of a video its
 * segments' hashes are held. The selection is named by the digests of the label files and by the filters, so that it is made once.
 */
record SegmentSelector(ArtifactStore store, LabelFiles files) {

    /** To be raised when the selection changes for the same segments. */
    private static final int VERSION = 5;

    /**
     * A segment that passed the filters.
     *
     * @param files file of each of its frames, relative to the folder of all videos
     */
    record SelectedSegment(List<String> files, Segment segment) {}

    /** Selects, or finds what an earlier call selected. */
    SegmentSelection process(SelectRequest request, StepProgress progress) {
        StoredSummary run = StoredSummary.read(files, request.labels());
        AssemblyConfig config = request.config();
        String key = StepKey.of("select", VERSION)
                .input(run.digests().segments())
                .input(run.digests().dataset())
                .input(run.labelledBy().toString())
                .input(request.labels())
                .input(run.videos().stream()
                        .map(video -> video.uri() + " " + Json.text(video.coverage()) + " " + video.stride()
                                + (video.complete().isEmpty() ? "" : Json.text(video.complete()))
                                + (video.origin() == null ? "" : " " + run.labelledBy(video))
                                + Json.text(video.membership()))
                        .collect(Collectors.joining("\n")))
                .input("gap " + config.maxGap() + ", iou " + config.minIou() + ", score " + config.minScore()
                        + ", area " + config.minArea() + (config.pairsOnly() ? ", pairs only" : "") + config.classes())
                .hex();
        return StoredJson.find(store, key, SegmentSelection.class).orElseGet(() -> {
            try (WorkFolder copies = new WorkFolder(store.spills())) {
                Optional<TrackFile> tracks = config.pairsOnly()
                        ? Optional.empty()
                        : TrackFile.open(files, request.labels(), run.digests().annotations(), copies.path());
                SegmentSelection selection = select(request, run, tracks, progress.tally("segments and frames read"));
                // Without the tracks, it would outlast the repair of their file.
                if (tracks.isPresent() || config.pairsOnly()) {
                    StoredJson.keep(store, key, selection);
                }
                return selection;
            }
        });
    }

    private SegmentSelection select(
            SelectRequest request, StoredSummary run, Optional<TrackFile> tracks, StepProgress progress) {
        Map<String, StoredSummary.SourceVideo> waiting = new TreeMap<>(run.byId());

        Dropped dropped = Dropped.NONE;
        try (SegmentSource file = SegmentSource.open(
                        files, request.labels(), run.digests().segments());
                SelectionWriter writer = new SelectionWriter(store, request.config())) {
            Optional<SegmentFile.Entry> next = file.next();
            while (next.isPresent() || !waiting.isEmpty()) {
                // The videos without any pair come last.
                String videoId = next.map(SegmentFile.Entry::videoId)
                        .orElseGet(() -> waiting.keySet().iterator().next());
                StoredSummary.SourceVideo source = waiting.remove(videoId);
                if (source == null) {
                    throw FlowCutException.badInput(
                            request.labels(), "segments.json: video " + videoId + " is not among those of run.json");
                }
                Provenance method = run.labelledBy(source);
                SegmentFilter filter = new SegmentFilter(
                        method.hasConfidences() ? request.config().forDetections() : request.config(),
                        method.has(Provenance.Source.PROMPTS));
                WholeFrames frames = new WholeFrames(
                        source, tracks.map(all -> all.of(videoId, progress)).orElse(TrackFile.Labels.NONE), filter);
                for (; next.isPresent() && next.get().videoId().equals(videoId); next = file.next()) {
                    List<String> names = next.get().files();
                    frames.pair(next.get().segment()).ifPresent(pair -> writer.add(new SelectedSegment(names, pair)));
                    progress.finished(0);
                }
                frames.singleFrames(writer::add, progress);
                dropped = dropped.plus(frames.dropped()).plus(filter.dropped());
                writer.endVideo(source, method);
            }
            List<String> warnings = warnings(request, run);
            if (tracks.isEmpty() && !request.config().pairsOnly()) {
                warnings.add(request.labels() + ": annotations.json is missing or was changed, so the objects that"
                        + " segments.json lacks are left out; label again");
            }
            return writer.commit(request.labels(), dropped, warnings, file.classes(), "", List.of());
        }
    }

    /** Of the settings of the matching that are stricter than those of the assembly. */
    private static List<String> warnings(SelectRequest request, StoredSummary run) {
        int maxGap = run.config().maxGap();
        double minIou = run.config().minIou();
        AssemblyConfig config = request.config();
        List<String> warnings = new ArrayList<>();
        if (maxGap < config.maxGap()) {
            warnings.add(request.labels() + ": labelled with matching.maxGap " + maxGap + ", so assembly.maxGap "
                    + config.maxGap() + " finds no pairs beyond that");
        }
        if (minIou > config.minIou()) {
            warnings.add(request.labels() + ": labelled with matching.minIou " + minIou + ", so assembly.minIou "
                    + config.minIou() + " finds no pairs below that");
        }
        return warnings;
    }
}
