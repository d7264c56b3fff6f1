package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.video.View;
import io.flowcut.worker.report.VideoSection;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.List;

/**
 * A video with all its masks in memory.
 *
 * @param found its tracks before any correction
 * @param tracks its labels
 * @param learned whether a trained model found them
 * @param revision changes whenever the labels or their corrections do, and comes back with them
 */
record OpenVideo(
        VideoResult result,
        List<Track> found,
        boolean learned,
        OpenLabels.Checked checked,
        List<Track> tracks,
        String revision,
        VideoSection section,
        List<Suspects.Suspect> suspects) {

    static OpenVideo of(
            VideoResult result, List<Track> found, boolean learned, OpenLabels.Checked checked, ArtifactStore store) {
        Corrections corrections = checked.corrections().on(found);
        List<Track> tracks = corrections.apply(found);
        String revision = new Sha256()
                .text(result.tracks().sha256())
                .bytes(Json.bytes(checked))
                .hex();
        VideoSection section =
                new VideoSection(result, tracks, corrections, View.of(result.info(), store), Frames.LONGEST);
        return new OpenVideo(
                result,
                found,
                learned,
                checked,
                tracks,
                revision,
                section,
                Suspects.of(Suspects.Scene.of(result), tracks, checked.complete()));
    }

    TrackEdits edits() {
        return edits(checked);
    }

    /** Begins to edit it from other corrections. */
    TrackEdits edits(OpenLabels.Checked from) {
        return new TrackEdits(found, from.corrections(), from.complete(), learned);
    }

    VideoInfo info() {
        return result.info();
    }

    /**
     * Returns a frame's number.
     *
     * @throws FlowCutException of type BadInput when the frame has no labels
     */
    int labelled(int frame) {
        if (!info().labelled().contains(frame)) {
            throw FlowCutException.badInput(info().source().videoId(), "frame " + frame + " is not labelled");
        }
        return frame;
    }
}
