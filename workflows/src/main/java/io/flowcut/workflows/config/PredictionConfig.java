package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;

/** A trained model that finds the objects of a frame, in place of features and cuts. */
@Section("prediction")
public record PredictionConfig(
        @Setting(
                value =
                        "trained model to run inference with: a folder that training wrote, s3://bucket/prefix, a name in"
                                + " the model cache, or models:/NAME@ALIAS or models:/NAME/VERSION in MLflow's registry; empty ="
                                + " none, and features.model decides how instances are found",
                form = Settings.Form.MODEL_OR_EMPTY)
        String model,

        @Setting(value = "frames per batch", min = 1, max = 256)
        int batch,

        @Setting(value = "minimum confidence of a predicted instance", min = 0, max = 1)
        double minScore,

        @Setting(
                value = "frames per second on which the model runs; 0 = up to 8, depending on how much changes,"
                        + " or every frame for scene models and models that predict no boxes",
                min = 0,
                max = 1000)
        @Added
        double rate)
        implements Strict {
    public static final PredictionConfig DEFAULT = new PredictionConfig("", 1, 0.3, 0);

    /** Whether a trained model finds the objects. */
    public boolean named() {
        return !model.isEmpty();
    }
}
