package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.objects.Lineage;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.segment.SamRefiner;
import io.flowcut.activities.segment.WindowJoin;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackBuilder;
import io.flowcut.activities.track.VideoMatching;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The way of a video's tracks into the windows that SAM refines, and back.
 *
 * @param video the whole video
 */
record SamTracks(Host host, VideoInfo video, VideoWork work, StepProgress progress) {
    void divide(MatchingResult matched) {
        ArtifactStore store = host.store();
        View view = View.of(video, store);
        BitSet identified = new BitSet();
        work.proposers().stream()
                .filter(proposer ->
                        proposer.tracking().individuals() || proposer.tracking().count() > 0)
                .flatMap(proposer ->
                        work
                                .chosenShots(proposer, host, progress)
                                .orElse(List.of(work.keys().wholeVideo()))
                                .stream())
                .forEach(shot -> identified.set(shot.first(), shot.end()));
        try (MaskSpill spill = MaskSpill.beside(store, progress)) {
            List<Track> tracks = VideoTracks.read(store, matched.tracks(), spill).stream()
                    .map(track -> view.inView(track, spill))
                    .toList();
            sam().storeTracks(
                            work.keys(),
                            tracks,
                            identified::get,
                            store,
                            progress.counting("frames prepared for SAM", view.frames()));
        }
    }

    /** @param matched the tracks that were divided */
    MatchingResult join(MatchingResult matched) {
        ArtifactStore store = host.store();
        VideoKeys keys = work.keys();
        List<StepKey> results = new ArrayList<>();
        List<ArtifactRef> read = new ArrayList<>();
        StepProgress listed = progress.tally("windows listed");
        for (FrameRange window : keys.windows()) {
            ArtifactRef tracks = sam().tracks(keys, window, store);
            StepKey result = sam().refiner().key(keys, window, tracks);
            results.add(result);
            read.addAll(List.of(tracks, StoredJson.require(store, result)));
            listed.finished(0);
        }
        List<Integer> shots = new Shots(store, keys).starts();
        return new VideoMatching(store)
                .combine(
                        video,
                        List.of(matched),
                        read,
                        shots,
                        keys.config().matching(),
                        "refined by SAM",
                        (found, spill) -> Lineage.carry(join(results, shots, spill), found),
                        progress);
    }

    private List<Track> join(List<StepKey> windows, List<Integer> shots, MaskSpill spill) {
        WindowJoin join = new WindowJoin(shots, spill);
        StepProgress joined = progress.tally("windows joined");
        for (StepKey window : windows) {
            SamRefiner.read(host.store(), window).forEach(join::add);
            joined.finished(0);
        }
        View view = View.of(video, host.store());
        return TrackBuilder.ranked(join.finish().stream()
                .filter(track ->
                        track.score() >= work.keys().config().matching().minTrackScore())
                .flatMap(track -> view.inWhole(track, 0, spill).stream())
                .toList());
    }

    private SamStages sam() {
        return work.planner().sam().orElseThrow();
    }
}
