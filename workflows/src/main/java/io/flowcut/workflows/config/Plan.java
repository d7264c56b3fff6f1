package io.flowcut.workflows.config;

import io.flowcut.workflows.TaskQueues;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides what a run does with each video: which steps run, on which queue, and with which settings. Workflows and activities both
 * follow it, and {@code flowcut plan} prints it.
 */
public record Plan(PipelineConfig config) {
    /** The longer side of the optical flow that only finds shots and matches masks: twice that of the grid on which flow is stored. */
    private static final int COARSE_FLOW_SIDE = 214;

    private static final String SAM_FOR_BOXES = "sam2.1-hiera-tiny";

    /** The steps in their order. */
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
        /** Makes the final masks, by a CRF and on request by SAM. */
        CRF,
        MATCHING,
        EMBEDDINGS,
        CLASSES;

        /** The name of the step in statistics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The kinds of proposers, each with the steps that it takes in a chunk after flow. */
    public enum Proposer {
        MOTION,
        CUTS(Step.FEATURES, Step.NCUT),
        MODEL(Step.PREDICT),
        DETECTOR(Step.DETECT),
        PROMPTS;

        private final List<Step> steps;

        Proposer(Step... steps) {
            this.steps = List.of(steps);
        }
    }

    /**
     * All that the other steps know of a proposer.
     *
     * @param fineMasks whether the cells of its masks are a few pixels wide, and not whole tokens
     * @param coarseFlow whether flow may be estimated at a small size
     * @param scorePower the power of the mean score of a track's masks that comes closest to their IoU
     * @param yieldsParts whether two of its objects may be parts of one, which tracking then joins
     */
    public record Traits(boolean fineMasks, boolean coarseFlow, int scorePower, boolean yieldsParts, Output output) {
        /** Of a proposer that gives masks in every frame. */
        public Traits(boolean fineMasks, boolean coarseFlow, int scorePower, boolean yieldsParts) {
            this(fineMasks, coarseFlow, scorePower, yieldsParts, Output.GRID_MASKS);
        }

        public boolean keyFrames() {
            return output != Output.GRID_MASKS;
        }
    }

    /** What a proposer gives, and in which frames. */
    public enum Output {
        /** Masks on a coarse grid in every frame, which the CRF refines. */
        GRID_MASKS,
        /** Masks that stay as they are. */
        KEY_FRAME_MASKS,
        /** Boxes, which get their masks from SAM. */
        KEY_FRAME_BOXES,
        /** Boxes and masks that a person vouches for, so that none is left out. */
        PROMPTS
    }

    /** Those that find objects, the strongest first. A weaker one adds only what the stronger ones lack. */
    public List<Proposer> proposers() {
        PromptsConfig prompts = config.prompts();
        Proposer own = config.prediction().named()
                ? Proposer.MODEL
                : config.features().byNetwork() ? Proposer.CUTS : Proposer.MOTION;
        List<Proposer> all = new ArrayList<>(prompts.given() ? List.of(Proposer.PROMPTS) : List.of());
        if (config.detector().named()) {
            all.add(Proposer.DETECTOR);
            if (config.detector().withMotion()
                    || (config.outline().byNetwork() && !config.classes().byText())) {
                all.add(own);
            }
        } else if (!prompts.given() || prompts.addMissing() || own != Proposer.MOTION) {
            all.add(own);
        }
        return all;
    }

    /** The one that takes a step; the strongest for a step that all share. */
    public Proposer proposer(Step step) {
        return proposers().stream()
                .filter(one -> one.steps.contains(step) || (one == Proposer.MOTION && step == Step.OBJECTS))
                .findFirst()
                .orElse(proposers().get(0));
    }

    public boolean has(Proposer proposer) {
        return proposers().contains(proposer);
    }

    /** Whether one of FlowCut's own methods finds objects, which gives masks in every frame. */
    public boolean hasOwnMethod() {
        return has(Proposer.MOTION) || has(Proposer.CUTS) || has(Proposer.MODEL);
    }

    private Stream<Step> stepsOfProposers() {
        return proposers().stream().flatMap(proposer -> proposer.steps.stream());
    }

    /** Whether objects are proposed in the step {@link Step#OBJECTS}, when every chunk has its flow. */
    public boolean proposesInWholeVideo() {
        return has(Proposer.MOTION);
    }

    public boolean usesObjectness() {
        return has(Proposer.MOTION) && config.features().model().equals(FeaturesConfig.FLOWCUT);
    }

    /** Whether the shipped instance network adds to motion. A detector and SAM find neighbours themselves. */
    public boolean usesInstanceNetwork() {
        return usesObjectness() && !config.instances().coarseOnly() && !has(Proposer.DETECTOR) && !samTracks();
    }

    /** Whether the list of classes chooses among a detector's. Examples and clusters name its tracks like any others. */
    public boolean filtersDetections() {
        return has(Proposer.DETECTOR) && config.classes().byText();
    }

    /** Whether tracks keep the class that a detector or a person gave them, so that only the others are named. */
    public boolean keepsClasses() {
        return config.classes().byText() && (has(Proposer.DETECTOR) || has(Proposer.PROMPTS));
    }

    private boolean namesTracks() {
        boolean unnamed = hasOwnMethod()
                || config.prompts().labels().filter(labels -> !labels.named()).isPresent();
        return config.classes().enabled() && (unnamed || !keepsClasses());
    }

    /** Whether SAM follows objects through windows of frames. Detections get their masks frame by frame. */
    public boolean samTracks() {
        return config.outline().byNetwork() && hasOwnMethod();
    }

    /** The SAM that the masks need, by its name in the model cache. */
    public Optional<String> sam(Traits traits) {
        Optional<String> named =
                Optional.of(config.outline()).filter(OutlineConfig::byNetwork).map(OutlineConfig::model);
        return switch (traits.output()) {
            case GRID_MASKS -> named;
            case KEY_FRAME_MASKS -> Optional.empty();
            case KEY_FRAME_BOXES, PROMPTS -> named.or(() -> Optional.of(SAM_FOR_BOXES));
        };
    }

    /** How a video is divided for the step that makes its masks. */
    public ChunkConfig windows(int frames) {
        return samTracks() ? config.outline().stretches(config.chunk(), frames) : config.chunk();
    }

    /** The steps of a video. */
    public List<Step> steps() {
        return Stream.of(Step.values())
                .filter(step -> switch (step) {
                    case PROBE, FLOW, TOKENS, OBJECTS, CRF, MATCHING -> true;
                    case PROMPTS -> has(Proposer.PROMPTS);
                    case EMBEDDINGS, CLASSES -> namesTracks();
                    default -> stepsOfProposers().anyMatch(step::equals);
                })
                .toList();
    }

    /** The activities of a chunk that hand their results to each other on one host. */
    public List<Step> onHost() {
        return Stream.concat(Stream.of(Step.FLOW), stepsOfProposers()).toList();
    }

    /** All activities of a chunk. */
    public List<Step> ofChunk() {
        return Stream.concat(onHost().stream(), Stream.of(Step.CRF)).toList();
    }

    /**
     * A step goes to the GPU queue if it runs a network that the settings name, or shares the scratch folder of its host with such
     * a step. The small networks of the default method are not worth a GPU.
     */
    public String queue(Step step) {
        boolean gpu = switch (step) {
            case PROBE, OBJECTS, MATCHING, CLASSES -> false;
            case FLOW, TOKENS -> config.flow().byNetwork() || has(Proposer.CUTS);
            case FEATURES, NCUT, PREDICT, DETECT, PROMPTS -> true;
            case CRF -> config.outline().byNetwork() || has(Proposer.DETECTOR) || has(Proposer.PROMPTS);
            case EMBEDDINGS -> config.classes().byText();
        };
        return gpu ? TaskQueues.GPU : TaskQueues.CPU;
    }

    /** The sections of the settings that a step reads, as it gets them for a proposer. */
    public List<Record> settings(Step step, Traits traits) {
        return switch (step) {
            case PROBE -> List.of(footage(config.footage()));
            case FLOW -> List.of(flow(traits));
            case TOKENS, EMBEDDINGS -> List.of();
            case FEATURES -> List.of(config.features());
            case NCUT -> List.of(config.ncut());
            case PREDICT -> List.of(config.prediction());
            case DETECT ->
                filtersDetections() ? List.of(config.detector(), config.classes()) : List.of(config.detector());
            case OBJECTS -> proposesInWholeVideo() ? List.of(config.features(), config.instances()) : List.of();
            case PROMPTS -> List.of(config.prompts());
            case CRF ->
                traits.keyFrames()
                        ? sam(traits).<Record>map(OutlineConfig::new).stream().toList()
                        : List.of(crf(traits), config.outline());
            case MATCHING -> List.of(matching(traits));
            case CLASSES -> List.of(config.classes());
        };
    }

    /** Slow motion is not looked for if the user has chosen the stride, or if the proposer needs no motion. */
    public FootageConfig footage(FootageConfig ofVideo) {
        return config.flow().stride() > 1 || !(has(Proposer.MOTION) || has(Proposer.CUTS))
                ? ofVideo.withoutAutoStride()
                : ofVideo;
    }

    /** Every prompt belongs to a track, however short that is. */
    public MatchingConfig matching(Traits traits) {
        MatchingConfig matching = config.matching();
        return traits.output() == Output.PROMPTS
                ? new MatchingConfig(MatchingConfig.DEFAULT.maxGap(), matching.minIou(), matching.relinkGap(), 1, 0, 0)
                : matching;
    }

    public FlowConfig flow(Traits traits) {
        FlowConfig flow = config.flow();
        return traits.coarseFlow() && proposers().size() == 1 && !flow.byNetwork()
                ? new FlowConfig(flow.model(), flow.stride(), Math.min(flow.maxSide(), COARSE_FLOW_SIDE))
                : flow;
    }

    /**
     * The paper's settings are made to move a border by a whole token. Fine masks keep more of their thin parts, in less time, with a
     * bilateral kernel that reaches less far and without the Gaussian one.
     */
    public CrfConfig crf(Traits traits) {
        CrfConfig crf = config.crf();
        if (!traits.fineMasks()) {
            return crf;
        }
        return new CrfConfig(
                crf.enabled(),
                crf.iterations(),
                crf.confidence(),
                crf.gaussianSxy(),
                0,
                0.3 * crf.bilateralSxy(),
                2 * crf.bilateralSrgb(),
                crf.bilateralCompat(),
                crf.minIou(),
                crf.maxSide(),
                crf.minScore());
    }
}
