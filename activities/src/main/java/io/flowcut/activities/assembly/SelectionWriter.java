package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.assembly.SegmentSelector.SelectedSegment;
import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.video.Membership;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the segments of one selection to the store, video by video, and an index of where each video's segments stand. */
final class SelectionWriter implements AutoCloseable {
    private static final String TYPE = "application/x-ndjson";

    private final ArtifactStore store;

    private final ArtifactSink sink;
    private final ClassChoice classChoice;
    private final List<IndexedVideo> index = new ArrayList<>();
    private long written;
    private long offset;
    private int segments;
    private boolean objects;
    private @Nullable Long evidence;

    SelectionWriter(ArtifactStore store, AssemblyConfig config) {
        classChoice = new ClassChoice(config);
        this.store = store;
        sink = store.create(TYPE);
    }

    /** Takes the objects of the chosen classes, under their new names. */
    void add(SelectedSegment segment) {
        classChoice.apply(segment.segment()).ifPresent(chosen -> write(new SelectedSegment(segment.files(), chosen)));
    }

    private void write(SelectedSegment segment) {
        byte[] line = Json.line(segment);
        sink.write(line);
        written += line.length;
        segments++;
        objects |= !segment.segment().objects().isEmpty();
    }

    /** Follows the last segment of its video. */
    void add(VideoEvidence sorted) {
        if (segments > 0) {
            byte[] line = Json.line(classChoice.apply(sorted));
            sink.write(line);
            evidence = written;
            written += line.length;
        }
    }

    /** Ends a video that FlowCut has labelled. One without segments is left out. */
    void endVideo(StoredSummary.SourceVideo video, Provenance labelledBy) {
        FrameSize size = new FrameSize(video.width(), video.height());
        end(
                video.videoId(),
                video.uri(),
                video.digest(),
                video.frames(),
                size,
                labelledBy,
                video.ignored(),
                null,
                video.membership());
    }

    /** Ends a video of an annotated dataset, with the arguments of {@link IndexedVideo}. */
    void endVideo(
            String id,
            String uri,
            String digest,
            int frames,
            FrameSize size,
            @Nullable Rle ignored,
            @Nullable String split) {
        end(id, uri, digest, frames, size, Provenance.ANNOTATED_DATASET, ignored, split, Membership.DEFAULT);
    }

    private void end(
            String id,
            String uri,
            String digest,
            int frames,
            FrameSize size,
            Provenance labelledBy,
            @Nullable Rle ignored,
            @Nullable String split,
            Membership membership) {
        if (segments > 0) {
            index.add(new IndexedVideo(
                    id,
                    uri,
                    digest,
                    frames,
                    size.width(),
                    size.height(),
                    labelledBy,
                    offset,
                    segments,
                    ignored,
                    split,
                    evidence,
                    objects ? null : Boolean.TRUE,
                    membership));
        }
        offset = written;
        segments = 0;
        objects = false;
        evidence = null;
    }

    boolean hasObjects() {
        return index.stream().anyMatch(video -> video.background() == null);
    }

    SegmentSelection commit(
            String labels,
            Dropped dropped,
            List<String> warnings,
            List<String> classes,
            String read,
            List<String> listedClasses) {
        try (ArtifactSink videos = store.create(TYPE)) {
            index.forEach(video -> videos.write(Json.line(video)));
            return new SegmentSelection(
                    labels, sink.commit(), videos.commit(), dropped, warnings, classes, read, listedClasses);
        }
    }

    @Override
    public void close() {
        sink.close();
    }
}
