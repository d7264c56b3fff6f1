package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.video.View;
import io.flowcut.worker.report.VideoSection;
import io.flowcut.worker.review.OpenLabels.Checked;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.List;
import java.util.function.Consumer;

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
        Checked checked,
        List<Track> tracks,
        String revision,
        VideoSection section,
        List<Suspects.Suspect> suspects) {

    static OpenVideo of(VideoResult result, List<Track> found, boolean learned, Checked checked, ArtifactStore store) {
        Corrections corrections = checked.corrections().on(found);
        List<Track> tracks = corrections.apply(found);
        Sha256 revision = new Sha256().text(result.tracks().sha256()).bytes(Json.bytes(checked));
        View view = View.of(result.info(), store);
        VideoSection section = new VideoSection(result, tracks, corrections, view, Frames.LONGEST);
        List<Suspects.Suspect> suspects = Suspects.of(Suspects.Scene.of(result), tracks, checked.complete());
        return new OpenVideo(result, found, learned, checked, tracks, revision.hex(), section, suspects);
    }

    TrackEdits edits() {
        return new TrackEdits(found, checked.corrections(), checked.complete(), finder());
    }

    private TrackEdits.Finder finder() {
        if (learned) {
            return TrackEdits.Finder.TRAINED_MODEL;
        }
        return result.detections().isPresent() ? TrackEdits.Finder.DETECTOR : TrackEdits.Finder.OTHER;
    }

    /** What an edit makes of some corrections of it. */
    Checked edited(Checked from, Consumer<TrackEdits> edit) {
        TrackEdits edits = new TrackEdits(found, from.corrections(), from.complete(), finder());
        edit.accept(edits);
        return new Checked(edits.corrections(), edits.complete());
    }

    /** The masks of a track of its labels; none where there is no such track. */
    List<TrackMask> masks(int id) {
        return tracks.stream()
                .filter(track -> track.id() == id)
                .findFirst()
                .map(Track::masks)
                .orElse(List.of());
    }

    VideoInfo info() {
        return result.info();
    }

    /** The number of a frame, which is refused as bad input if it has no labels. */
    int labelled(int frame) {
        if (!info().labelled().contains(frame)) {
            throw FlowCutException.badInput(info().source().videoId(), "frame " + frame + " is not labelled");
        }
        return frame;
    }
}
