package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;
import java.util.Map;

/**
 * Which segments of label outputs become a training dataset, and how it is split.
 *
 * @param maxGap most frames between two neighbouring frames of a segment; 4 in the paper
 * @param minIou IoU that an object's masks in neighbouring frames of a segment must exceed; 0.5 in the paper
 * @param minArea share of the image that each mask of an object must reach; the default is 8 pixels at 854x480
 */
@Section("assembly")
public record AssemblyConfig(
        int maxGap,
        double minIou,

        @Setting(value = "minimum mean quality score of an instance's masks", min = 0, max = 1)
        double minScore,

        double minArea,

        @Setting(
                value = "maximum number of segments taken from one video, spread evenly over it; 0 = all",
                min = 0,
                max = 1_000_000_000)
        int maxSegments,

        @Setting(value = "share of the videos that are kept for validation", min = 0, max = 0.9)
        double valShare,

        @Setting(value = "random seed that decides which videos are kept for validation", min = 0, max = 1e9)
        int seed,

        @Setting("format options for annotated datasets, such as no-crowds (docs/prompts.md); empty = detected"
                + " from the files")
        @Added
        String format,

        @Setting("whether to train only on confirmed pseudo-labels, with refuted ones as negatives and doubtful"
                + " ones ignored; true by default for self-train")
        @Added
        boolean confirm,

        @Setting("with assembly.confirm: a second output for the same videos, which must agree with a"
                + " pseudo-label to confirm it; self-train creates one from mirrored copies")
        @Added
        String copy,

        @Setting(
                "without assembly.confirm: whether segments have only the masks that were matched, as in the paper; otherwise the tracks complete them, and frames without a match are added")
        @Added
        boolean pairsOnly,

        @Setting("the classes of the dataset, as a list or a file like classes.names, in which each class lists"
                + " the classes to merge into it; empty = all")
        @Added
        String classes)
        implements Strict {
    public static final AssemblyConfig DEFAULT = new AssemblyConfig(
            4, 0.5, 0.35, 0.00002, 0, 0.1, 0, "", /* confirm= */ false, "", /* pairsOnly= */ false, "");

    public AssemblyConfig {
        format = format == null ? "" : format;
        copy = copy == null ? "" : copy;
        classes = classes == null ? "" : classes;
    }

    /** The settings for the labels of a detector or a trained model. Its confidences have a threshold of their own, so only a minimum score that the user has changed applies. */
    public AssemblyConfig forDetections() {
        return Settings.withDefaults(this, DEFAULT, Map.of("minScore", 0.0));
    }
}
