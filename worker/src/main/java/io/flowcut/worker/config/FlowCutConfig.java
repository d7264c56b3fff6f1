package io.flowcut.worker.config;

import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.TrainingConfig;
import java.util.Map;

/**
 * The whole configuration of the program.
 *
 * @param pipeline decides what is computed, and travels in the requests
 */
public record FlowCutConfig(
        PipelineConfig pipeline,
        AssemblyConfig assembly,
        TrainingConfig training,
        StorageConfig storage,
        ModelsConfig models,
        WorkerConfig worker,
        MetricsConfig metrics,
        LogConfig log) {
    public static final FlowCutConfig DEFAULT = new FlowCutConfig(
            PipelineConfig.DEFAULT,
            AssemblyConfig.DEFAULT,
            TrainingConfig.DEFAULT,
            StorageConfig.DEFAULT,
            ModelsConfig.DEFAULT,
            WorkerConfig.DEFAULT,
            MetricsConfig.DEFAULT,
            LogConfig.DEFAULT);

    public FlowCutConfig with(StorageConfig other) {
        return new FlowCutConfig(pipeline, assembly, training, other, models, worker, metrics, log);
    }

    FlowCutConfig with(ModelsConfig other) {
        return new FlowCutConfig(pipeline, assembly, training, storage, other, worker, metrics, log);
    }

    public FlowCutConfig with(AssemblyConfig other) {
        return new FlowCutConfig(pipeline, other, training, storage, models, worker, metrics, log);
    }

    public FlowCutConfig with(TrainingConfig other) {
        return new FlowCutConfig(pipeline, assembly, other, storage, models, worker, metrics, log);
    }

    /** This configuration with another value of one setting. */
    public FlowCutConfig with(String key, Object value) {
        return (FlowCutConfig) ConfigSchema.rebuild(this, Map.of(key, value));
    }

    /** This process with what another one asks to compute. */
    public FlowCutConfig with(PipelineConfig other) {
        return new FlowCutConfig(other, assembly, training, storage, models, worker, metrics, log);
    }
}
