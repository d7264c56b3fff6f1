package io.flowcut.activities.label;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.flownet.NetworkFlow;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.activities.propose.detector.DetectorModel;
import io.flowcut.activities.propose.model.TrainedModels;
import io.flowcut.activities.segment.sam.BoxSegmenter;
import io.flowcut.activities.segment.sam.SamRefiner;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.VideoInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives the steps of a worker the networks that the settings of a request name. They are loaded at their first use. Thread-safe. */
public record Networks(
        ModelRuntime runtime,
        ObjectnessNetwork objectness,
        FusionNetwork fusion,
        InstanceNetwork instances,
        TrainedModels trained) {
    /** @param files where trained models may lie */
    public static Networks of(ModelRuntime runtime, List<Trainable> architectures, FileSystem files) {
        ObjectnessNetwork objectness = new ObjectnessNetwork(runtime);
        return new Networks(
                runtime,
                objectness,
                new FusionNetwork(runtime),
                new InstanceNetwork(runtime, objectness),
                new TrainedModels(runtime, architectures, objectness, files));
    }

    /**
     * Those of the plan, in its order.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when a model is not there
     */
    public List<Proposer> proposers(PipelineConfig config) {
        return config.plan().proposers().stream()
                .map(kind -> proposer(kind, config))
                .flatMap(proposer -> Stream.concat(crowds(config, proposer).stream(), Stream.of(proposer)))
                .toList();
    }

    /** The one that adds to the objects of a proposer, and is stronger than it. */
    Optional<Proposer> crowds(PipelineConfig config, Proposer proposer) {
        return proposer instanceof MotionProposer motion && config.plan().usesInstanceNetwork()
                ? Optional.of(new CrowdProposer(motion, instances))
                : Optional.empty();
    }

    private Proposer proposer(Plan.Proposer kind, PipelineConfig config) {
        return switch (kind) {
            case PROMPTS -> new PromptProposer(config.plan(), runtime);
            case MOTION -> new MotionProposer(config.plan(), fusion);
            case CUTS -> new CutProposer(config, runtime);
            case DETECTOR ->
                new DetectorProposer(
                        config, DetectorModel.find(config.detector().model(), runtime, trained));
            case MODEL ->
                new ModelProposer(
                        config.plan(), trained.find(config.prediction().model()));
        };
    }

    FlowEstimator flow(FlowConfig flow) {
        return flow.byNetwork()
                ? new NetworkFlow(flow, Architectures.open(runtime, flow.model(), ModelCard.Kind.FLOW, Graph.class))
                : new DisFlow(flow);
    }

    SamRefiner sam(OutlineConfig outline) {
        return new SamRefiner(runtime, outline.model(), new DisFlow(FlowConfig.DEFAULT));
    }

    /** The keys of each proposer, which share flow and shots. It looks at the models that the settings name, without loading them. */
    List<ChunkKeys> keys(VideoInfo video, PipelineConfig config) {
        return proposers(config).stream()
                .map(proposer -> keys(video, config, proposer))
                .toList();
    }

    /** The keys of the proposer that takes a step. */
    ChunkKeys keys(VideoInfo video, PipelineConfig config, Step step) {
        return keys(video, config, proposer(config.plan().proposer(step), config));
    }

    private ChunkKeys keys(VideoInfo video, PipelineConfig config, Proposer proposer) {
        Map<Step, List<ModelUse>> models = new HashMap<>(proposer.models());
        String sam = "";
        Optional<String> samName = config.plan().sam(proposer.traits());
        if (samName.isPresent() && proposer.traits().keyFrames()) {
            try (BoxSegmenter segmenter = new BoxSegmenter(runtime, samName.get())) {
                models.put(Step.CRF, List.of(segmenter.model().use()));
                sam = segmenter.model().identity();
            }
        } else if (samName.isPresent()) {
            try (SamRefiner refiner = sam(config.outline())) {
                models.put(Step.CRF, List.of(refiner.model()));
                sam = refiner.identity();
            }
        }
        List<ModelUse> shipped = config.plan().usesObjectness()
                ? List.of(ShippedModel.OBJECTNESS.use(), ShippedModel.FUSION.use())
                : List.of();
        try (FlowEstimator flow = flow(config.plan().flow(proposer.traits()))) {
            models.put(
                    Step.FLOW,
                    Stream.concat(flow.model().stream(), shipped.stream()).toList());
            return new ChunkKeys(
                    video,
                    config,
                    proposer,
                    flow.identity(),
                    shipped.isEmpty() ? "" : shipped.get(0).sha256(),
                    sam,
                    models);
        }
    }
}
