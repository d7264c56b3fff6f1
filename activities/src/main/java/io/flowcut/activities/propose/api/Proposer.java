package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A way to find objects, with the settings of one run. It declares its work, and the package {@code label} runs it. Its last stage stores the objects
 * of each frame under its {@link #key}: by {@code ProposalCodec} for a CRF, and by {@code KeyFrameCodec} for key frames.
 */
public interface Proposer {
    /** How much optical flow a proposer needs, the least first. */
    enum Flow {
        NONE,
        /** It only finds shots and matches masks, for which a small size will do. */
        COARSE,
        FINE
    }

    /** What the registry has of a proposer. */
    interface Factory {
        /**
         * Empty where the settings do not ask for it. It loads no network.
         *
         * @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when a model is not there
         */
        Optional<Proposer> of(PipelineConfig config, Networks networks);
    }

    /** In their order. */
    List<Stage> stages();

    /** The key of the objects of a chunk. It covers all that they depend on. */
    StepKey key(VideoKeys keys, FrameRange chunk);

    Segmenter segmenter();

    TrackingRules tracking();

    default Flow flow() {
        return Flow.FINE;
    }

    /** The classes that its objects may have; empty if it does not name them. */
    default List<String> classes(ArtifactStore store) {
        return List.of();
    }

    /** What outputs say has named its objects. */
    default String name() {
        return PipelineConfig.MODEL;
    }

    /** Whether workers of some release take its jobs and leave its work out. Matching then catches up on it. */
    default boolean mayBeSkipped() {
        return false;
    }

    /** The same with the keys that released workers use, where its objects have other keys today. Their format must be the same. */
    default Optional<Proposer> released() {
        return Optional.empty();
    }

    /** The settings with which a video is labelled instead, where this proposer alone suits all of it. It is asked before any flow is estimated. */
    default Optional<PipelineConfig> takeOver(VideoKeys keys, Host host, StepProgress progress) {
        return Optional.empty();
    }

    /** Whether it has work in a video whose shots are known. */
    default boolean applies(VideoKeys keys, Host host, StepProgress progress) {
        return true;
    }

    /** A video that it was applied to, with what the user should know of that. */
    default VideoInfo describe(VideoInfo video, VideoKeys keys, Host host, StepProgress progress) {
        return video;
    }

    /** Whether it labels all that changes in a video, so that the user is told where it has not. */
    default boolean explainsChange() {
        return false;
    }

    /** Whether its tracks replace those of weaker proposers only where they show these to be wrong. */
    default boolean needsEvidence() {
        return false;
    }

    /** Whether it only adds to another one, and has added nothing to a video. Its objects are then not tracked. */
    default boolean isIdle(VideoKeys keys, ArtifactStore store) {
        return false;
    }

    /** The frames of the view in which weaker proposers are known to fail. Their tracks that lie mostly in these are left out. */
    default BitSet exclusiveFrames(VideoKeys keys, Host host, StepProgress progress) {
        return new BitSet();
    }

    /**
     * Puts what a person gave into its tracks, where it is tracked as {@linkplain TrackingRules#prompts prompts}.
     *
     * @param video the whole video
     */
    default List<Track> withGivenMasks(
            List<Track> tracks, VideoInfo video, ArtifactStore store, MaskSpill spill, StepProgress progress) {
        return tracks;
    }

    /**
     * A change to the finished tracks of the other proposers.
     *
     * @param identity tells apart whatever changes them differently
     */
    record Revision(String identity, BiFunction<List<Track>, MaskSpill, List<Track>> change) {}

    /** Present where its objects are not tracked, but revise the tracks of the others. */
    default Optional<Revision> revision(VideoKeys keys, Host host, StepProgress progress) {
        return Optional.empty();
    }

    /** What it stores of a video, as its segmenter takes it. */
    default Segmenter.Proposals proposals(VideoKeys keys) {
        return new Segmenter.Proposals(keys, chunk -> key(keys, chunk));
    }
}
