package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.dataset.Coverage;
import io.flowcut.activities.dataset.LabelFiles;
import io.flowcut.activities.dataset.LabelRun;
import io.flowcut.activities.matching.Segment;
import io.flowcut.activities.step.StepProgress;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.activities.storage.StoredJson;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Filters the segments of one labelling run into the store. They are streamed; of a video its segments' hashes are held.
 * The selection is named by the digest of segments.json and the filters, so that it is made once.
 */
final class SegmentSelector {
    private static final String STEP = "select";
    /** To be raised when the selection changes for the same segments. */
    private static final int VERSION = 2;

    /**
     * A segment that passed the filters.
     *
     * @param files file of each of its frames, relative to the folder of all videos
     */
    record SelectedSegment(List<String> files, Segment segment) {}

    private final ArtifactStore store;
    private final LabelFiles files;

    SegmentSelector(ArtifactStore store, LabelFiles files) {
        this.store = store;
        this.files = files;
    }

    /** Selects, or finds what an earlier call selected. */
    SegmentSelection process(SelectRequest request, StepProgress progress) {
        LabelRun run = LabelRun.read(files, request.labels());
        AssemblyConfig config = request.config();
        String key = StepKey.of(STEP, VERSION)
                .input(run.digests().segments())
                .input(request.labels())
                .input(run.videos().stream()
                        .map(video -> video.uri() + " " + Json.text(video.coverage()) + " " + video.stride()
                                + (video.complete().isEmpty() ? "" : Json.text(video.complete())))
                        .collect(Collectors.joining("\n")))
                .input("gap " + config.maxGap() + ", iou " + config.minIou() + ", score " + config.minScore()
                        + ", area " + config.minArea())
                .hex();
        return StoredJson.find(store, key, SegmentSelection.class).orElseGet(() -> {
            SegmentSelection selection = select(request, run, progress);
            StoredJson.keep(store, key, selection);
            return selection;
        });
    }

    private SegmentSelection select(SelectRequest request, LabelRun run, StepProgress progress) {
        Map<String, LabelRun.SourceVideo> sources = new HashMap<>();
        run.videos().forEach(source -> sources.put(source.videoId(), source));
        SegmentFilter filter = new SegmentFilter(request.config());

        int read = 0;
        try (SegmentFile file =
                        new SegmentFile(files, request.labels(), run.digests().segments());
                SelectionWriter writer = new SelectionWriter(store)) {
            Optional<SegmentFile.Entry> next = file.next();
            while (next.isPresent()) {
                String videoId = next.get().videoId();
                LabelRun.SourceVideo source = sources.get(videoId);
                if (source == null) {
                    throw FlowCutException.badInput(
                            request.labels(), "segments.json: video " + videoId + " is not among those of run.json");
                }
                Coverage coverage = source.coverage();

                filter.nextVideo(coverage.frames(), source.stride(), source.complete());
                for (; next.isPresent() && next.get().videoId().equals(videoId); next = file.next()) {
                    Optional<Segment> segment = filter.process(next.get().segment());
                    if (segment.isPresent()) {
                        writer.add(new SelectedSegment(next.get().files(), segment.get()));
                    }
                    progress.finished(++read);
                }

                writer.endVideo((offset, kept) -> new IndexedVideo(
                        videoId,
                        source.uri(),
                        source.digest(),
                        source.frames(),
                        source.width(),
                        source.height(),
                        run.labelledBy(),
                        offset,
                        kept,
                        coverage.ignored(),
                        null));
            }
            return writer.commit(request.labels(), filter.dropped(), warnings(request, run), file.classes());
        }
    }

    private static List<String> warnings(SelectRequest request, LabelRun run) {
        List<String> warnings = new ArrayList<>();
        if (run.config().matching().maxGap() < request.config().maxGap()) {
            warnings.add(request.labels() + ": labelled with matching.maxGap "
                    + run.config().matching().maxGap() + ", so assembly.maxGap "
                    + request.config().maxGap() + " finds no pairs beyond that");
        }
        if (run.config().matching().minIou() > request.config().minIou()) {
            warnings.add(request.labels() + ": labelled with matching.minIou "
                    + run.config().matching().minIou() + ", so assembly.minIou "
                    + request.config().minIou() + " finds no pairs below that");
        }
        return warnings;
    }
}
