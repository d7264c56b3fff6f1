package io.flowcut.workflows.config;

import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;
import java.util.Map;
import java.util.Optional;

/** The part of the configuration that decides what a run computes; it travels in every request. */
public record PipelineConfig(
        ChunkConfig chunk,
        FlowConfig flow,
        FeaturesConfig features,
        NcutConfig ncut,
        CrfConfig crf,
        MatchingConfig matching,
        PredictionConfig prediction,
        DatasetConfig dataset,
        @Added OutlineConfig outline,
        @Added FootageConfig footage,
        @Added ClassesConfig classes,
        @Added InstancesConfig instances,
        @Added DetectorConfig detector,
        @Added PromptsConfig prompts,
        @Added FixedConfig fixed)
        implements Strict {
    /** What outputs say of the labels of a trained model. */
    public static final String MODEL = "model";

    /** What outputs say of tracks from the labels of a user. */
    public static final String PROMPTS = "prompts";

    public static final PipelineConfig DEFAULT = new PipelineConfig(
            ChunkConfig.DEFAULT,
            FlowConfig.DEFAULT,
            FeaturesConfig.DEFAULT,
            NcutConfig.DEFAULT,
            CrfConfig.DEFAULT,
            MatchingConfig.DEFAULT,
            PredictionConfig.DEFAULT,
            DatasetConfig.DEFAULT,
            OutlineConfig.DEFAULT,
            FootageConfig.DEFAULT,
            ClassesConfig.DEFAULT,
            InstancesConfig.DEFAULT,
            DetectorConfig.DEFAULT,
            PromptsConfig.DEFAULT,
            FixedConfig.DEFAULT);

    public PipelineConfig {
        outline = outline == null ? OutlineConfig.DEFAULT : outline;
        footage = footage == null ? FootageConfig.DEFAULT : footage;
        classes = classes == null ? ClassesConfig.DEFAULT : classes;
        instances = instances == null ? InstancesConfig.DEFAULT : instances;
        detector = detector == null ? DetectorConfig.DEFAULT : detector;
        prompts = prompts == null ? PromptsConfig.DEFAULT : prompts;
        fixed = fixed == null ? FixedConfig.DEFAULT : fixed;
        if (prompts.learn() && (detector.named() || features.byNetwork() || fixed.always())) {
            throw FlowCutException.config(
                    "prompts.learn: --learn-from cannot be combined with a detector, fixed.camera=always or a network for features");
        }
        boolean byModel = prediction.named() || detector.named() || prompts.learn();
        if (fixed.always() && (byModel || features.byNetwork())) {
            throw FlowCutException.config(
                    "fixed.camera=always: cannot be combined with a detector, a trained model or a network for features");
        }
        if (fixed.count() > 0
                && ((prompts.given() && !prompts.learn()) || (detector.named() && detector.withMotion()))) {
            throw FlowCutException.config(
                    "fixed.count: cannot be combined with --prompts or detector.withMotion, which add tracks");
        }
        if (fixed.count() > 0 && !byModel && (fixed.never() || features.byNetwork())) {
            throw FlowCutException.config(
                    "fixed.count: without a detector or a trained model, individuals are found by background"
                            + " subtraction, which cannot be combined with fixed.camera=never or a network for features");
        }
        if (detector.named() && (prediction.named() || features.byNetwork())) {
            throw FlowCutException.config("detector.model: a detector cannot be combined with "
                    + (prediction.named() ? "prediction.model" : "features.model=" + features.model()));
        }
    }

    /** These settings with another way to name tracks. */
    public PipelineConfig with(ClassesConfig other) {
        return Settings.with(this, Map.of("classes", other));
    }

    /** The settings of a video that has these prompts, or none. */
    public PipelineConfig with(Optional<PromptsConfig.Labels> labels) {
        return Settings.with(this, Map.of("prompts", prompts.of(labels)));
    }

    public PipelineConfig with(FixedConfig other) {
        return Settings.with(this, Map.of("fixed", other));
    }

    /** These settings for a job that adds its videos to those of its output. */
    public PipelineConfig appending() {
        return Settings.with(this, Map.of("dataset", Settings.with(dataset, Map.of("append", true))));
    }

    /** What a run with these settings does. */
    public RequestedMethod method() {
        return new RequestedMethod(this);
    }
}
