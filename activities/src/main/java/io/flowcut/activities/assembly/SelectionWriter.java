package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.assembly.SegmentSelector.SelectedSegment;
import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Writes the segments of one selection to the store, video by video, and an index of where each video's segments stand. */
final class SelectionWriter implements AutoCloseable {
    private static final String TYPE = "application/x-ndjson";

    private final ArtifactStore store;
    private final ArtifactSink sink;
    private final List<IndexedVideo> index = new ArrayList<>();
    private long written;
    private long offset;
    private int segments;

    SelectionWriter(ArtifactStore store) {
        this.store = store;
        sink = store.create(TYPE);
    }

    void add(SelectedSegment segment) {
        byte[] line = Json.line(segment);
        sink.write(line);
        written += line.length;
        segments++;
    }

    /** Ends a video, which is made of the offset and the count of its segments. One without segments is left out. */
    void endVideo(BiFunction<Long, Integer, IndexedVideo> video) {
        if (segments > 0) {
            index.add(video.apply(offset, segments));
        }
        offset = written;
        segments = 0;
    }

    /** @param read as in the selection */
    SegmentSelection commit(String labels, Dropped dropped, List<String> warnings, List<String> classes, String read) {
        try (ArtifactSink videos = store.create(TYPE)) {
            index.forEach(video -> videos.write(Json.line(video)));
            return new SegmentSelection(labels, sink.commit(), videos.commit(), dropped, warnings, classes, read);
        }
    }

    @Override
    public void close() {
        sink.close();
    }
}
