package io.flowcut.workflows.config;

import io.flowcut.workflows.TaskQueues;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * What the settings ask for, whatever the video: which proposers, with which networks. Which stages that takes is decided by the plan of each video.
 */
public record RequestedMethod(PipelineConfig config) {
    /** The stages that have an activity of their own. */
    public enum Step {
        PROBE,
        FLOW,
        /** Colours, objectness and instance embeddings; part of the activity of flow. */
        TOKENS,
        FEATURES,
        NCUT,
        PREDICT,
        DETECT,
        /** Finds the shots, and the objects where their proposer needs the whole video. */
        OBJECTS,
        /** Carries the user's labels into the frames that have none. */
        PROMPTS,
        /** Makes the tracks from which SAM starts. */
        TRACKS,
        /** Makes the final masks, by a CRF and on request by SAM. */
        REFINE,
        MATCHING,
        EMBEDDINGS,
        CLASSES;

        /** The name of the step in plans, statistics and keys. These are stored, so the refinement is still called crf. */
        public String label() {
            return this == REFINE ? "crf" : name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The proposers that exclude each other, and by which the queues of the shared steps are chosen. A proposer that only adds to these needs no constant.
     */
    public enum Proposer {
        MOTION,
        CUTS,
        MODEL,
        DETECTOR,
        PROMPTS,
        FIXED
    }

    /** Those that the settings ask for. */
    public Set<Proposer> proposers() {
        PromptsConfig prompts = config.prompts();
        if (labelsGivenFramesAlone()) {
            return Set.of(Proposer.PROMPTS);
        }
        Proposer own = config.prediction().named()
                ? Proposer.MODEL
                : config.features().byNetwork()
                        ? Proposer.CUTS
                        : config.fixed().forced() ? Proposer.FIXED : Proposer.MOTION;
        Set<Proposer> all = prompts.given() ? EnumSet.of(Proposer.PROMPTS) : EnumSet.noneOf(Proposer.class);
        if (config.detector().named()) {
            all.add(Proposer.DETECTOR);
            if (config.detector().withMotion()
                    || (config.outline().byNetwork()
                            && !config.classes().byText()
                            && config.fixed().count() == 0)) {
                all.add(own);
            }
        } else if (!prompts.given() || prompts.addMissing() || own != Proposer.MOTION) {
            all.add(own);
        }
        return all;
    }

    /** Whether it makes the labels that a model is to learn from. */
    public boolean labelsGivenFramesAlone() {
        return config.prompts().learn() && !config.prediction().named();
    }

    public boolean has(Proposer proposer) {
        return proposers().contains(proposer);
    }

    /** Whether one of FlowCut's own methods finds objects, which gives masks in every frame. */
    public boolean hasOwnMethod() {
        return has(Proposer.MOTION) || has(Proposer.CUTS) || has(Proposer.MODEL) || has(Proposer.FIXED);
    }

    private boolean followsPrompts() {
        return has(Proposer.PROMPTS) && !config.prompts().learn();
    }

    public boolean usesObjectness() {
        return has(Proposer.MOTION) && !config.features().model().equals(FeaturesConfig.MOTION);
    }

    /** Whether the shipped instance network adds to motion. A detector finds neighbours itself. */
    public boolean usesInstanceNetwork() {
        return usesObjectness() && !config.instances().coarseOnly() && !has(Proposer.DETECTOR);
    }

    /** Whether objects are found in the key frames of a video alone. Prompts belong to given frames. */
    public boolean needsOnlyKeyFrames() {
        return proposers().equals(Set.of(Proposer.MOTION))
                && !(samTracks() && config.outline().fullQuality());
    }

    /** Whether a detector alone labels every frame. It needs no survey of repeats, bars and overlays, which would decode the video once more. */
    public boolean takesFramesAsTheyAre() {
        return config.detector().seesEveryFrame()
                && !config.detector().tracks()
                && proposers().equals(Set.of(Proposer.DETECTOR));
    }

    /** Whether background subtraction takes the shots that it suits from the default method. An ablation is about the latter alone. */
    public boolean choosesForEachShot() {
        return config.fixed().automatic()
                && usesInstanceNetwork()
                && config.instances().without().equals(InstancesConfig.DEFAULT.without());
    }

    /** Whether the list of classes chooses among a detector's. Examples and clusters name its tracks like any others. */
    public boolean filtersDetections() {
        return has(Proposer.DETECTOR) && config.classes().byText();
    }

    /** Whether tracks keep the class that a detector or a person gave them, so that only the others are named. */
    public boolean keepsClasses() {
        return config.classes().byText() && (has(Proposer.DETECTOR) || has(Proposer.PROMPTS));
    }

    public boolean namesTracks() {
        boolean unnamed = hasOwnMethod()
                || config.prompts().labels().filter(labels -> !labels.named()).isPresent();
        return config.classes().enabled() && (unnamed || !keepsClasses());
    }

    /** Whether SAM refines the tracks of FlowCut's own methods, in windows of frames. Detections get their masks frame by frame. */
    public boolean samTracks() {
        return config.outline().byNetwork() && hasOwnMethod();
    }

    /** How a video is divided for the stages that work on parts. The windows of a model that tracks have the length of a chunk, if the user has set that. */
    public ChunkConfig parts(int frames) {
        ChunkConfig chunk = config.chunk();
        return config.detector().tracks() && chunk.frames() != ChunkConfig.DEFAULT.frames()
                ? chunk
                : chunk.parts(frames);
    }

    /** How a video is divided for the step that makes its masks. */
    public ChunkConfig windows(int frames) {
        return samTracks() ? config.outline().windows(config.chunk(), frames) : config.chunk();
    }

    /**
     * A step goes to the GPU queue if it runs a network that the settings name, or shares the scratch folder of its host with such
     * a step. The small networks of the default method are not worth a GPU.
     */
    public String queue(Step step) {
        boolean gpu = switch (step) {
            case PROBE, OBJECTS, TRACKS, MATCHING, CLASSES -> false;
            case FLOW, TOKENS -> config.flow().byNetwork() || has(Proposer.CUTS);
            case FEATURES, NCUT, PREDICT, DETECT, PROMPTS -> true;
            case REFINE -> config.outline().byNetwork() || has(Proposer.DETECTOR) || followsPrompts();
            case EMBEDDINGS -> config.classes().byText();
        };
        return gpu ? TaskQueues.GPU : TaskQueues.CPU;
    }

    /**
     * Slow motion is not looked for if the user has chosen the stride, or if the proposer needs no motion. A detector that runs in every frame gets the idle
     * frames too, since it may find what hardly changes the pixels.
     */
    public FootageConfig footage(FootageConfig ofVideo) {
        FootageConfig footage =
                config.detector().seesEveryFrame() ? Settings.with(ofVideo, Map.of("skipIdle", false)) : ofVideo;
        return config.flow().stride() > 1 || !(has(Proposer.MOTION) || has(Proposer.CUTS))
                ? footage.withoutAutoStride()
                : footage;
    }
}
