package io.flowcut.activities.collection;

import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.workflows.config.ClassNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads published labels back as the store had them, a video at a time. */
interface LabelReadBack extends AutoCloseable {
    /** @param frameNames of all frames, without an ending */
    record Labels(List<String> frameNames, List<Track> tracks, List<Segment> segments) {}

    static LabelReadBack open(PackedFolder folder) {
        return folder.isPacked() ? new PackedReadBack(folder) : new JsonReadBack(folder.files(), folder.root());
    }

    /** In the order of their numbers. */
    List<String> classes();

    /**
     * Videos are asked for in the order of run.json.
     *
     * @throws FlowCutException of type BadInput when the labels lack the video, or are damaged
     */
    Labels of(SourceVideo video);

    /** A track without a class has none in the store, and is an "object" in the labels. */
    static @Nullable TrackClass named(TrackClass published) {
        return published.name().equals(ClassNames.NONE) && published.score() == null ? null : published;
    }

    @Override
    void close();
}
