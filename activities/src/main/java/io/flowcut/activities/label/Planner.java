package io.flowcut.activities.label;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.flow.VariationalFlow;
import io.flowcut.activities.method.ProposerTraits;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.propose.Proposers;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Proposer.Needs;
import io.flowcut.activities.propose.api.Role;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The one place that decides which stages a video gets, from what its proposers declare.
 *
 * @param proposers the strongest first
 */
public record Planner(PipelineConfig config, List<Proposer> proposers, Optional<SamStages> sam) {
    /** @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when a model is not there */
    public static Planner of(PipelineConfig config, Networks networks) {
        List<Proposer> proposers = Proposers.of(config, networks);
        return new Planner(config, proposers, SamStages.of(config, proposers, networks));
    }

    /** The plan before a job has begun, when classes are known unless they are in a file. */
    public VideoPlan plan() {
        ClassesConfig classes = config.classes();
        return plan(namesTracks(
                () -> classes.file().isPresent() ? List.of() : Definition.all(ClassNames.split(classes.names()))));
    }

    /** The plan of a job, whose classes are stored. */
    VideoPlan plan(ArtifactStore store) {
        return plan(namesTracks(() -> storedClasses(store)));
    }

    /** Whether an encoder has to name the tracks. */
    public boolean namesTracks(Supplier<List<Definition>> wanted) {
        return config.method().namesTracks() && ownClasses(wanted).isEmpty();
    }

    /** The classes by which tracks are chosen: the wanted ones if the only proposer knows them all, and otherwise none. */
    List<Definition> ownClasses(Supplier<List<Definition>> wanted) {
        List<Definition> listed = config.classes().byText() && proposers.size() == 1 ? wanted.get() : List.of();
        return proposers.stream().allMatch(proposer -> proposer.knows(listed)) ? listed : List.of();
    }

    List<Definition> storedClasses(ArtifactStore store) {
        return config.classes()
                .definitions()
                .map(stored -> ClassDefinitions.read(store, stored).classes())
                .orElse(List.of());
    }

    private VideoPlan plan(boolean namesTracks) {
        List<String> flow = hasFlow() ? List.of(Step.FLOW.label()) : List.of();
        List<VideoPlan.Stage> stages = new ArrayList<>(List.of(shared(Step.PROBE, Scope.VIDEO, List.of())));
        if (hasFlow()) {
            stages.add(shared(Step.FLOW, Scope.CHUNK, List.of()));
            stages.add(shared(Step.TOKENS, Scope.CHUNK, flow));
        }
        stages.addAll(declared(stage -> stage.scope() == Scope.CHUNK));
        stages.add(objects());
        stages.addAll(declared(stage -> stage.scope() == Scope.VIDEO && !stage.is(Step.OBJECTS)));
        stages.addAll(declared(stage -> stage.scope() == Scope.PART));

        List<String> matched = new ArrayList<>(flow);
        matched.add(Step.OBJECTS.label());
        matched.addAll(lastStages(/* finalMasks= */ true));
        List<String> unfinished = new ArrayList<>(lastStages(/* finalMasks= */ false));
        if (sam.isPresent()) {
            List<String> tracked = new ArrayList<>(matched);
            sam.get().firstMasks().ifPresent(stage -> tracked.add(stage.name()));
            stages.add(shared(Step.TRACKS, Scope.VIDEO, tracked));
            unfinished.add(Step.TRACKS.label());
        }
        if (!unfinished.isEmpty()) {
            stages.add(shared(Step.REFINE, Scope.WINDOW, unfinished));
            matched.add(Step.REFINE.label());
        }
        stages.add(shared(Step.MATCHING, Scope.VIDEO, matched));
        if (namesTracks) {
            stages.add(shared(Step.EMBEDDINGS, Scope.VIDEO, List.of(Step.MATCHING.label())));
            stages.add(shared(Step.CLASSES, Scope.VIDEO, List.of(Step.MATCHING.label(), Step.EMBEDDINGS.label())));
        }
        return new VideoPlan(
                proposers.stream().map(proposer -> planned(proposer, List.of())).toList(), stages);
    }

    /** @param shots those that it has chosen, if it chooses */
    static VideoPlan.Proposer planned(Proposer proposer, List<FrameRange> shots) {
        return new VideoPlan.Proposer(proposer.name(), !(proposer.role() instanceof Role.TakesShots), shots);
    }

    private VideoPlan.Stage shared(Step step, Scope scope, List<String> inputs) {
        return new VideoPlan.Stage(step.label(), scope, config.method().queue(step), inputs, List.of());
    }

    private List<VideoPlan.Stage> declared(Predicate<Stage> wanted) {
        return stages().stream()
                .filter(wanted)
                .map(stage -> {
                    Stream<String> shots =
                            stage.scope() == Scope.CHUNK ? Stream.empty() : Stream.of(Step.OBJECTS.label());
                    List<String> inputs =
                            Stream.concat(stage.inputs().stream(), shots).toList();
                    return new VideoPlan.Stage(
                            stage.name(), stage.scope(), stage.queue(), inputs, owners(stage.name()));
                })
                .toList();
    }

    /** Every video has this stage, which finds the shots. Proposers may add their work to it. */
    private VideoPlan.Stage objects() {
        String name = Step.OBJECTS.label();
        List<String> inputs = hasFlow() ? List.of(Step.FLOW.label(), Step.TOKENS.label()) : List.of();
        return new VideoPlan.Stage(name, Scope.VIDEO, config.method().queue(Step.OBJECTS), inputs, owners(name));
    }

    private List<String> owners(String stage) {
        return proposers.stream()
                .filter(proposer ->
                        proposer.stages().stream().anyMatch(own -> own.name().equals(stage)))
                .map(Proposer::name)
                .toList();
    }

    /** The stages that store objects whose masks are final, or else those whose masks are still to be made. */
    private List<String> lastStages(boolean finalMasks) {
        return proposers.stream()
                .filter(proposer -> (proposer.segmenter() instanceof FinalMasks) == finalMasks)
                .map(Proposer::stages)
                .map(stages -> stages.getLast().name())
                .distinct()
                .toList();
    }

    /** Those of the proposers. The weakest one's come first, since a stronger one may add to its objects. */
    List<Stage> stages() {
        List<Stage> stages = new ArrayList<>();
        proposers.forEach(proposer -> stages.addAll(0, proposer.stages()));
        sam.flatMap(SamStages::firstMasks).ifPresent(stages::add);
        return stages;
    }

    /** How a video with so many frames to work on is cut into chunks. */
    public ChunkConfig chunks(int frames) {
        return !hasFlow() && proposers.stream().allMatch(Proposer::storesCheckpoints)
                ? config.chunk().lengthened(frames)
                : config.chunk();
    }

    boolean hasShots() {
        return isNeeded(Needs.SHOTS);
    }

    /** A network for flow that the settings name finds the shots, even where colours would do. */
    boolean hasFlow() {
        return isNeeded(config.flow().byNetwork() ? Needs.SHOTS : Needs.COARSE_FLOW);
    }

    /** The paper's formulas use only the flow to the later frame, so its costly network is spared the way back. */
    boolean isForwardOnly() {
        return config.flow().byNetwork() && config.features().byNetwork() && !isNeeded(Needs.TWO_WAY_FLOW);
    }

    private boolean isNeeded(Needs least) {
        return proposers.stream().anyMatch(proposer -> proposer.needs().compareTo(least) >= 0);
    }

    FlowEstimator estimator(Networks networks) {
        if (config.flow().byNetwork()) {
            return isForwardOnly() ? networks.flow(flow()) : new VariationalFlow(networks.flow(flow()));
        }
        return isNeeded(Needs.FAST_FLOW) && !isNeeded(Needs.FLOW) ? DisFlow.fast(flow()) : networks.flow(flow());
    }

    FlowConfig flow() {
        FlowConfig flow = config.flow();
        return flow.byNetwork() || isNeeded(Needs.FAST_FLOW)
                ? flow
                : new FlowConfig(flow.model(), flow.stride(), Math.min(flow.maxSide(), CoarseFlow.ESTIMATED_SIDE));
    }

    /** As {@link Proposer#illustrate}, of a video that this machine has labelled. */
    public Optional<byte[]> illustrate(VideoInfo video, Networks networks, Storage storage) {
        VideoKeys keys =
                VideoWork.of(video.searchedBy(config).view(), config, networks).keys();
        return proposers.stream()
                .flatMap(proposer -> proposer.illustrate(keys, storage).stream())
                .findFirst();
    }

    public Stream<Segmenter> segmenters() {
        return proposers.stream().map(Proposer::segmenter);
    }

    /** Checks that the models are whole and that their engines have a device. Returns a line for each, on what will run where. */
    public List<String> checkModels(Networks networks) {
        List<String> lines = new ArrayList<>();
        if (config.flow().byNetwork()) {
            lines.add(networks.check(config.flow().model(), ModelCard.Kind.FLOW));
        }
        proposers.forEach(
                proposer -> proposer.traits().checkModel(config, networks).ifPresent(lines::add));
        sams().forEach(name -> lines.add(networks.check(name, ModelCard.Kind.OUTLINE)));
        return lines;
    }

    /** Those of its proposers, the strongest first. */
    public List<ProposerTraits> traits() {
        return proposers.stream().<ProposerTraits>map(Proposer::traits).toList();
    }

    /** The SAMs that are needed, by their names in the model cache. */
    public Stream<String> sams() {
        return Stream.concat(
                        segmenters().flatMap(segmenter -> segmenter.sam().stream()),
                        sam.stream().map(any -> config.outline().model()))
                .distinct();
    }

    /** The sections of the settings that a stage reads, as it gets them. */
    public List<Record> settings(VideoPlan.Stage planned) {
        Stream<Record> own = stages().stream()
                .filter(stage -> stage.name().equals(planned.name()))
                .flatMap(stage -> stage.settings().stream());
        return Stream.concat(planned.step().stream().flatMap(this::sharedSettings), own)
                .distinct()
                .toList();
    }

    private Stream<? extends Record> sharedSettings(Step step) {
        return switch (step) {
            case PROBE -> Stream.of(config.method().footage(config.footage()));
            case FLOW -> Stream.of(flow());
            case REFINE ->
                Stream.<Record>concat(
                        segmenters().flatMap(segmenter -> segmenter.settings().stream()),
                        sam.stream().map(any -> config.outline()));
            case MATCHING ->
                proposers.stream().map(proposer -> proposer.tracking().adapt(config.matching()));
            case CLASSES -> Stream.of(config.classes());
            default -> Stream.empty();
        };
    }
}
