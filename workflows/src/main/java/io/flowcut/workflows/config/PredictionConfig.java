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

        @Setting(value = "frames that pass through the network at a time", min = 1, max = 256)
        int batch,

        @Setting(value = "confidence that a predicted instance must reach", min = 0, max = 1)
        double minScore,

        @Setting(
                value =
                        "key frames a second, in which the model runs; 0 = 8 and fewer where little changes, or every frame for the model of a scene and for one that predicts no boxes",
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
