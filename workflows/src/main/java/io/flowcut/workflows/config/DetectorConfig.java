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
                value = "minimum confidence of a detection; weaker detections can only continue existing tracks;"
                        + " 0 = the score in the detector's card",
                min = 0,
                max = 1)
        double minScore,

        @Setting(
                value = "frames per second on which the detector runs; 0 = every frame; -1 = every frame for a"
                        + " model that returns masks, and 5 for one that returns boxes",
                min = -1,
                max = 1000)
        double rate,

        @Setting(
                value = "tiles per side for additional tiled inference, which finds small objects; 1 = no tiling",
                min = 1,
                max = 8)
        int tiles,

        @Setting("whether the default method adds the moving objects that the detector misses; it always does with"
                + " outline.model and no class list")
        @Added
        boolean withMotion,

        @Setting(
                value = "required SHA-256 of a Python detector; empty = its SHA-256 when the job starts",
                form = Settings.Form.DIGEST_OR_EMPTY)
        @Added
        String sha256,

        @Added Optional<PythonModel> python)
        implements Strict {
    public static final DetectorConfig DEFAULT = new DetectorConfig("", 0, -1, 1, false);

    /** The key frames a second for boxes, whose masks take SAM much longer than the detector takes. */
    private static final double RATE_FOR_BOXES = 5;

    public DetectorConfig {
        sha256 = sha256 == null ? "" : sha256;
        python = python == null ? Optional.empty() : python;
    }

    /** For a detector that is not in Python. */
    public DetectorConfig(String model, double minScore, double rate, int tiles, boolean withMotion) {
        this(model, minScore, rate, tiles, withMotion, "", Optional.empty());
    }

    /** These settings with a rate of 0 or more. */
    public DetectorConfig withRateFor(boolean masks) {
        return rate >= 0
                ? this
                : new DetectorConfig(model, minScore, masks ? 0 : RATE_FOR_BOXES, tiles, withMotion, sha256, python);
    }

    /** Whether the settings alone show that a detector runs in every frame. Only its card says whether an ONNX file gives masks. */
    public boolean seesEveryFrame() {
        return named() && withRateFor(python.filter(PythonModel::masks).isPresent()).rate == 0;
    }

    /** Whether the model tracks by itself. */
    public boolean tracks() {
        return python.filter(PythonModel::tracks).isPresent();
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
