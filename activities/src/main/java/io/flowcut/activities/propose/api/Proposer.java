package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.method.ProposerTraits;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;

/**
 * A way to find objects, with the settings of one run. It declares its work, and the package {@code label} runs it. Its last stage stores the objects
 * of each frame under its {@link #key}: by {@code ProposalCodec} for a CRF, and by {@code KeyFrameCodec} for key frames.
 */
public interface Proposer {
    /** What a proposer and its tracking need beside the frames, the least first. A video gets the most that any of its proposers needs. */
    enum Needs {
        /** The video is taken for one shot. */
        NOTHING,
        /** Cuts, which can be found by colours alone. */
        SHOTS,
        /** Optical flow that only finds shots and matches masks, for which a small size will do. */
        COARSE_FLOW,
        /** Optical flow at the size that the settings name, of which only the stored grid is used. */
        FAST_FLOW,
        FLOW,
        /** Optical flow that is estimated in both directions, whatever that costs. Going there and back tells motion from occlusion and noise. */
        TWO_WAY_FLOW
    }

    /** @param namedBy what outputs say has named the objects */
    record Classes(String namedBy, List<String> names) {
        public static final Classes NONE = new Classes("", List.of());
    }

    /** A proposer's line in the registry: its traits, and how it is made. */
    interface Factory extends ProposerTraits {
        /** The strongest first. */
        static List<Factory> all() {
            return ProposerTraits.ALL.stream().map(Factory.class::cast).toList();
        }

        /** That of the default method. */
        static Factory weakest() {
            List<Factory> all = all();
            return all.getLast();
        }

        /** Whether it works beside those that the settings ask for. */
        default boolean helps(PipelineConfig config) {
            return false;
        }

        /**
         * It loads no network.
         *
         * @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when a model is not there
         */
        Proposer create(PipelineConfig config, Networks networks);

        /** Checks that its model is whole and that the engine has a device, and says for the log what will run where. Empty where it has no model. */
        default Optional<String> checkModel(PipelineConfig config, Networks networks) {
            return Optional.empty();
        }
    }

    Factory traits();

    /** Its name in plans. */
    default String name() {
        return traits().name();
    }

    /** In their order. */
    List<Stage> stages();

    /** The key of the objects of a chunk. It covers all that they depend on. */
    StepKey key(VideoKeys keys, FrameRange chunk);

    Segmenter segmenter();

    TrackingRules tracking();

    default Needs needs() {
        return Needs.FLOW;
    }

    /** Where its own stage can store the coarse flow and the colours of each chunk, the identity of that flow. It does so unless the plan has a stage for them. */
    default Optional<String> ownFlow() {
        return Optional.empty();
    }

    /** Whether its stages store checkpoints within a chunk, so that chunks may be long. */
    default boolean storesCheckpoints() {
        return false;
    }

    /** Whether it gives each of these classes itself, so that its tracks are chosen by them and need no other names. */
    default boolean knows(List<ClassDefinitions.Definition> classes) {
        return false;
    }

    default Role role() {
        return new Role.Leads();
    }

    /** Whether SAM refines its tracks on request. A detector and a person say themselves what each object is. */
    default boolean isRefinedBySam() {
        return true;
    }

    /**
     * The ids of its own tracks that turn out to be no objects. They are left out before other proposers or SAM see them.
     *
     * @param video the whole video
     */
    default List<Integer> rejected(
            VideoInfo video, ArtifactRef tracks, VideoKeys keys, Host host, StepProgress progress) {
        return List.of();
    }

    /** The classes that its objects may have. */
    default Classes classes(ArtifactStore store) {
        return Classes.NONE;
    }

    /**
     * A video that it has worked on, with what the user should know of that.
     *
     * @param tracks the finished ones of all proposers
     */
    default VideoInfo describe(VideoInfo video, ArtifactRef tracks, VideoKeys keys, Host host, StepProgress progress) {
        return video;
    }

    /** A sentence for the doubts about a video that it has left to other proposers, if it might have done better. */
    default Optional<String> advice(VideoKeys keys, Host host, StepProgress progress) {
        return Optional.empty();
    }

    /**
     * A PNG image of what its stages have made of the first frames of a video. Empty where single frames do not show how it works.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type LostArtifact when the scratch folder no longer has these
     */
    default Optional<byte[]> illustrate(VideoKeys keys, Storage storage) {
        return Optional.empty();
    }

    /** What it stores of a video, as its segmenter takes it. */
    default Segmenter.Proposals proposals(VideoKeys keys) {
        return new Segmenter.Proposals(keys, chunk -> key(keys, chunk));
    }
}
