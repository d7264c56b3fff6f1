package io.flowcut.activities.corrections;

import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.doubts.Doubts;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.VideoResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A video whose stored tracks and segments have its corrections.
 *
 * @param names the class of each checked track, by its number
 */
record CorrectedVideo(VideoResult result, Map<Integer, String> names) {

    /**
     * Applies corrections. Another attempt goes on within a long video, unless they have changed.
     *
     * @throws FlowCutException of type BadInput when they do not fit the video
     */
    static CorrectedVideo of(
            VideoResult video,
            Corrections corrections,
            MatchingConfig matching,
            ArtifactStore store,
            StepProgress progress) {
        if (!corrections.fit(video.info())) {
            String cause = "the corrections of " + video.videoId() + " have masks that are not of its size or length";
            throw FlowCutException.badInput(OutputNames.CHECKED, cause);
        }
        boolean resumes =
                Checkpoint.isWorthwhile(video.info()) && !progress.task().isEmpty();
        String content = resumes ? Sha256.of(Json.bytes(new CorrectionFile(null, corrections))) : "";
        return Checkpoint.onceInTask(
                store,
                "corrections of " + video.videoId() + " " + content,
                resumes,
                progress,
                checkpoint -> apply(video, corrections, matching, store, checkpoint));
    }

    private static CorrectedVideo apply(
            VideoResult video,
            Corrections corrections,
            MatchingConfig matching,
            ArtifactStore store,
            Checkpoint checkpoint) {
        View view = checkpoint.resource(View.of(video.info(), store));
        MaskSpill spill = MaskSpill.of(checkpoint);
        List<Track> found = VideoTracks.read(store, video.tracks(), spill, checkpoint);
        Corrections present = corrections.on(found, checkpoint, spill::hold);
        List<Track> corrected = present.applyAsStored(found, checkpoint, spill::hold);
        List<Doubt> doubts = Doubts.afterChange(video.info(), found, corrected, view, checkpoint);
        VideoResult result = VideoTracks.replace(store, video, corrected, matching, video.naming(), checkpoint);
        Map<Integer, String> names = new HashMap<>();
        present.tracks().forEach(one -> names.put(one.id(), one.category()));
        return new CorrectedVideo(result.withDoubts(doubts), names);
    }
}
