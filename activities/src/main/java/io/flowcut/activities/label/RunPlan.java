package io.flowcut.activities.label;

import io.flowcut.activities.propose.Proposers;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a run's proposers make of its settings, whatever the video. {@code flowcut plan} prints it.
 *
 * @param proposers the strongest first
 */
public record RunPlan(PipelineConfig config, List<Proposer> proposers) {
    /** The longer side of the optical flow that only finds shots and matches masks: twice that of the grid on which flow is stored. */
    private static final int COARSE_FLOW_SIDE = 214;

    /** @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when a model is not there */
    public static RunPlan of(PipelineConfig config, Networks networks) {
        return new RunPlan(config, Proposers.of(config, networks));
    }

    FlowConfig flow() {
        FlowConfig flow = config.flow();
        return flow.byNetwork() || proposers.stream().anyMatch(proposer -> proposer.flow() == Proposer.Flow.FINE)
                ? flow
                : new FlowConfig(flow.model(), flow.stride(), Math.min(flow.maxSide(), COARSE_FLOW_SIDE));
    }

    /** Workflows cannot tell this from the settings, so they ask for flow all the same. A network for flow is used where one is named. */
    boolean skipsFlow() {
        return config.plan().needsFlow()
                && !config.flow().byNetwork()
                && proposers.stream().allMatch(proposer -> proposer.flow() == Proposer.Flow.NONE);
    }

    List<Step> stepsWithWork() {
        List<Step> skipped = skipsFlow() ? List.of(Step.FLOW, Step.TOKENS) : List.of();
        return config.plan().steps().stream()
                .filter(step -> !skipped.contains(step))
                .toList();
    }

    public Stream<Segmenter> segmenters() {
        return proposers.stream().map(Proposer::segmenter);
    }

    /** @param settings the sections that it reads, as it gets them */
    public record Planned(String name, String queue, List<Record> settings) {}

    /** The steps of the plan, and the other stages of the proposers after the step that announces them. */
    public List<Planned> steps() {
        List<Planned> all = new ArrayList<>();
        for (Step step : stepsWithWork()) {
            all.add(new Planned(step.label(), config.plan().queue(step), settings(step)));
            proposers.stream()
                    .flatMap(proposer -> proposer.stages().stream())
                    .filter(stage -> !stage.isReleased()
                            && step == (stage.scope() == Stage.Scope.CHUNK ? Step.TOKENS : Step.OBJECTS))
                    .forEach(stage -> all.add(new Planned(stage.name(), stage.queue(), stage.settings())));
        }
        return all;
    }

    private List<Record> settings(Step step) {
        Stream<? extends Record> sections = switch (step) {
            case PROBE -> Stream.of(config.plan().footage(config.footage()));
            case FLOW -> Stream.of(flow());
            case CRF -> segmenters().flatMap(segmenter -> segmenter.settings().stream());
            case MATCHING ->
                proposers.stream().map(proposer -> proposer.tracking().adapt(config.matching()));
            case CLASSES -> Stream.of(config.classes());
            default ->
                proposers.stream()
                        .flatMap(proposer -> proposer.stages().stream())
                        .filter(stage -> stage.is(step))
                        .flatMap(stage -> stage.settings().stream());
        };
        return sections.distinct().map(Record.class::cast).toList();
    }
}
