package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.flowcut.workflows.config.RequestedMethod.Step;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is done to label a video. An activity makes it once, after the probe. The workflow runs it, and {@code flowcut plan}, {@code flowcut status}
 * and run.json show it.
 *
 * @param proposers those that find objects, the strongest first
 * @param stages in the order in which they run
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoPlan(List<Proposer> proposers, List<Stage> stages) {
    public VideoPlan {
        proposers = List.copyOf(proposers);
        stages = List.copyOf(stages);
    }

    /**
     * @param everyShot whether it works in all shots, or only in those that it suits
     * @param shots those that it suits, in frames of the whole video; empty until the shots are known
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Proposer(
            String name,
            boolean everyShot,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<FrameRange> shots) {
        public Proposer {
            shots = shots == null ? List.of() : List.copyOf(shots);
        }
    }

    /** The frames that one activity of a stage works on. */
    public enum Scope {
        /** Each chunk, side by side with others and before the shots are known. A stage with inputs runs on the host that has them. */
        @JsonProperty("chunk")
        CHUNK,
        /** Each part of a few hundred frames, side by side with others, when the shots are known. */
        @JsonProperty("part")
        PART,
        /** Each chunk when the objects are found, or each of the longer windows through which SAM tracks. */
        @JsonProperty("window")
        WINDOW,
        @JsonProperty("video")
        VIDEO
    }

    /**
     * @param name statistics have it too
     * @param queue the task queue of the workers that may run it
     * @param inputs the stages whose results it reads
     * @param proposers those whose objects it finds; empty for a stage that they share
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Stage(
            String name,
            Scope scope,
            String queue,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> inputs,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> proposers) {
        public Stage {
            inputs = inputs == null ? List.of() : List.copyOf(inputs);
            proposers = proposers == null ? List.of() : List.copyOf(proposers);
        }

        public boolean is(Step step) {
            return name.equals(step.label());
        }

        /** Empty for a stage that has no activity of its own. */
        public Optional<Step> step() {
            return Stream.of(Step.values()).filter(this::is).findFirst();
        }
    }

    public List<Stage> stages(Scope scope) {
        return stages.stream().filter(stage -> stage.scope() == scope).toList();
    }

    /** Whether a detector works without flow. Its chunks are then long, and store checkpoints. */
    public boolean hasLongChunks() {
        return stage(Step.DETECT).isPresent() && stage(Step.FLOW).isEmpty();
    }

    public Optional<Stage> stage(Step step) {
        return stages.stream().filter(stage -> stage.is(step)).findFirst();
    }

    /**
     * The plan when the shots are known.
     *
     * @param working the proposers that have work, with their shots; the stages of the others are left out
     */
    public VideoPlan with(List<Proposer> working) {
        Set<String> names = working.stream().map(Proposer::name).collect(Collectors.toSet());
        List<Stage> needed = stages.stream()
                .filter(stage -> stage.proposers().isEmpty()
                        || stage.proposers().stream().anyMatch(names::contains))
                .toList();
        List<String> left = needed.stream().map(Stage::name).toList();
        return new VideoPlan(
                working,
                needed.stream()
                        .map(stage -> new Stage(
                                stage.name(),
                                stage.scope(),
                                stage.queue(),
                                stage.inputs().stream().filter(left::contains).toList(),
                                stage.proposers()))
                        .toList());
    }

    /** One line, such as {@code by fixed: probe, objects, background, matching}. */
    public String inWords() {
        return "by " + proposers.stream().map(Proposer::name).collect(Collectors.joining(" and ")) + ": "
                + stages.stream().map(Stage::name).collect(Collectors.joining(", "));
    }
}
