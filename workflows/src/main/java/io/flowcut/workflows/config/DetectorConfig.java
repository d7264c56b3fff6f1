package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;
import java.util.Optional;

/**
 * A detector that finds every instance of its classes, moving or not. Detectors learn from human annotation.
 *
 * @param python present for a detector in Python; it is found out once, when the job is opened
 */
@Section("detector")
public record DetectorConfig(
        @Setting(
                value =
                        "the detector, by its name in the model cache, such as detr-resnet-50, or by its path; empty = none",
                form = Settings.Form.MODEL_OR_EMPTY)
        String model,

        @Setting(
                value = "score that a track needs in at least one frame; weaker detections only continue tracks;"
                        + " 0 = the score in the detector's card",
                min = 0,
                max = 1)
        double minScore,

        @Setting(value = "key frames a second, in which the detector runs; 0 = every frame", min = 0, max = 1000)
        double rate,

        @Setting(
                value = "tiles along each side of a frame that the detector also sees, for small objects; 1 = none",
                min = 1,
                max = 8)
        int tiles,

        @Setting("whether the default method adds the moving objects that the detector misses; it always does with"
                + " outline.model and no class list")
        @Added
        boolean withMotion,

        @Setting(
                value =
                        "the SHA-256 that a detector in Python must have; empty = the one that it has when the job begins",
                form = Settings.Form.DIGEST_OR_EMPTY)
        @Added
        String sha256,

        @Added Optional<PythonModel> python)
        implements Strict {
    public static final DetectorConfig DEFAULT = new DetectorConfig("", 0, 5, 1, false);

    public DetectorConfig {
        sha256 = sha256 == null ? "" : sha256;
        python = python == null ? Optional.empty() : python;
    }

    /** For a detector that is not in Python. */
    public DetectorConfig(String model, double minScore, double rate, int tiles, boolean withMotion) {
        this(model, minScore, rate, tiles, withMotion, "", Optional.empty());
    }

    /** Whether a detector finds the objects. */
    public boolean named() {
        return !model.isEmpty();
    }

    /** The model without the folder that it lies in. */
    public String name() {
        return model.substring(model.lastIndexOf('/') + 1);
    }
}
