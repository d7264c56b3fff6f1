package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Strict;

/** Matching of masks between frames, into segments and tracks. */
@Section("matching")
public record MatchingConfig(
        @Setting(
                value =
                        "maximum gap between two matched masks; a track that is not seen for longer ends. It counts key frames with a detector,"
                                + " tiled inference or the default trained model, and otherwise frames",
                min = 1,
                max = 64)
        int maxGap,

        @Setting(value = "IoU that two masks of a segment must exceed to be one object", min = 0, max = 1)
        double minIou,

        @Setting(
                value = "longest occlusion in frames across which two parts of a track are joined by colour,"
                        + " size and position; 0 = they are not joined",
                min = 0,
                max = 1000)
        int relinkGap,

        @Setting(
                value =
                        "frames that a track must be seen in, or half of the video if that is fewer. The default does not apply to a detector",
                min = 1,
                max = 10000)
        int minTrackFrames,

        @Setting(value = "quality score that a mask must reach to be matched", min = 0, max = 1)
        double minMaskScore,

        @Setting(
                value =
                        "score that a track must reach to be in annotations.json; it estimates the IoU with the object. The default does not apply to a detector",
                min = 0,
                max = 1)
        double minTrackScore)
        implements Strict {
    public static final MatchingConfig DEFAULT = new MatchingConfig(4, 0.5, 40, 3, 0.35, 0.3);
}
