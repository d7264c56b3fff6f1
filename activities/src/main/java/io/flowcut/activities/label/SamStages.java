package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.SamRefiner;
import io.flowcut.activities.segment.sam.ShotTracks;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.ObjectCount;
import io.flowcut.activities.track.TrackCombination;
import io.flowcut.activities.track.VideoMatching;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The stages that SAM adds to a video. Its proposers first finish their masks and tracks on the CPU queue, exactly as they do without SAM. Then SAM
 * refines these tracks window by window.
 *
 * @param proposers those whose tracks it refines, whether or not they suit the video
 */
record SamStages(SamRefiner refiner, List<Proposer> proposers) {
    /** The stage in which the proposers' own segmenters work. */
    static final String FIRST_MASKS = "masks";

    static Optional<SamStages> of(PipelineConfig config, List<Proposer> all, Networks networks) {
        List<Proposer> refined = all.stream().filter(Proposer::isRefinedBySam).toList();
        return config.method().samTracks()
                ? Optional.of(new SamStages(SamRefiner.of(config.outline(), networks.runtime()), refined))
                : Optional.empty();
    }

    /** Empty where all proposers store final masks themselves. */
    Optional<Stage> firstMasks() {
        ProposerMasks masks = new ProposerMasks(proposers);
        Stage stage = Stage.of(
                FIRST_MASKS,
                Scope.PART,
                TaskQueues.CPU,
                (keys, part) -> masks.keys(keys, part).toList(),
                (keys, part, host, progress) ->
                        masks.make(keys, part, host, progress).as(FIRST_MASKS));
        return proposers.stream().allMatch(one -> one.segmenter() instanceof FinalMasks)
                ? Optional.empty()
                : Optional.of(stage);
    }

    private StepKey tracksKey(VideoKeys keys, FrameRange window) {
        StepKey key = StepKey.of(Step.TRACKS.label(), VideoMatching.VERSION)
                .input(TrackCombination.VERSION + " " + keys.shots().hex())
                .input(ObjectCount.identity(keys.config().fixed().count(), keys.video()))
                .config(keys.config().matching())
                .frames(window);
        for (Proposer proposer : proposers) {
            key = key.input(proposer.segmenter()
                    .key(proposer.proposals(keys), keys.wholeVideo())
                    .hex());
        }
        return key;
    }

    /**
     * Stores the tracks of each window.
     *
     * @param tracks in frames and pixels of the view
     * @param identified by a frame of a shot, as {@link ShotTracks} has it
     */
    void storeTracks(
            VideoKeys keys, List<Track> tracks, IntPredicate identified, ArtifactStore store, StepProgress progress) {
        NavigableSet<Integer> cuts = new TreeSet<>(new Shots(store, keys).starts());
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        for (FrameRange window : keys.windows()) {
            List<ShotTracks> shots = new ArrayList<>();
            for (int first = window.first(); first < window.end(); ) {
                FrameRange frames = new FrameRange(
                        first, Math.min(window.end(), Objects.requireNonNullElse(cuts.higher(first), window.end())));
                shots.add(new ShotTracks(frames, within(frames, tracks, masks), identified.test(first)));
                first = frames.end();
            }
            StoredJson.keep(store, tracksKey(keys, window).hex(), shots);
            progress.finished(window.end());
        }
    }

    private static List<Track> within(FrameRange frames, List<Track> tracks, MasksByFrame<Track> masks) {
        Map<Integer, List<TrackMask>> byIndex = new TreeMap<>();
        for (int frame = frames.first(); frame < frames.end(); frame++) {
            for (MasksByFrame.Seen<Track> seen : masks.at(frame)) {
                byIndex.computeIfAbsent(seen.index(), none -> new ArrayList<>())
                        .add(new TrackMask(
                                frame - frames.first(),
                                seen.pixels(),
                                seen.mask().score()));
            }
        }
        List<Track> pieces = new ArrayList<>();
        byIndex.forEach((index, own) -> pieces.add(tracks.get(index).with(own)));
        return pieces;
    }

    /** @throws io.flowcut.workflows.error.FlowCutException of type LostArtifact when they are gone */
    ArtifactRef tracks(VideoKeys keys, FrameRange window, ArtifactStore store) {
        return StoredJson.require(store, tracksKey(keys, window));
    }

    /** The key of what SAM makes of a window whose tracks are stored. */
    StepKey resultKey(VideoKeys keys, FrameRange window, ArtifactStore store) {
        return refiner.key(keys, window, tracks(keys, window, store));
    }

    StepStats refine(VideoKeys keys, FrameRange window, Host host, StepProgress progress) {
        return refiner.run(keys, window, tracks(keys, window, host.store()), host, progress);
    }
}
