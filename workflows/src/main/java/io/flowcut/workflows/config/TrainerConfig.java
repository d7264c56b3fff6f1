package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Strict;

/** A user's own training code, which takes the place of FlowCut's models. */
@Section("trainer")
public record TrainerConfig(
        @Setting(
                value =
                        "your own trainer, by its name in the model cache; a command also accepts a Python file, a folder with"
                                + " model.py, and a .pt or .yaml file of Ultralytics; empty = FlowCut trains one of its own models",
                form = Settings.Form.MODEL_OR_EMPTY)
        String model,

        @Setting(
                value = "required SHA-256 of the trainer; empty = its SHA-256 when the job starts",
                form = Settings.Form.DIGEST_OR_EMPTY)
        String sha256,

        @Setting(value = "the parameters that the trainer gets as run.params", form = Settings.Form.OBJECT_OR_EMPTY)
        String params)
        implements Strict {

    public static final TrainerConfig DEFAULT = new TrainerConfig("", "", "");

    public boolean named() {
        return !model.isEmpty();
    }

    /** The trainer's name without its folder. */
    public String name() {
        return model.substring(model.lastIndexOf('/') + 1);
    }
}
