package io.flowcut.workflows.config;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;
import java.util.Optional;

/**
 * Labels that people have, which become mask tracks.
 *
 * @param labels those of one video, in the settings of its workflow
 */
@Section("prompts")
public record PromptsConfig(
        @Setting(
                "a file or folder of labels: MOTChallenge text, YOLO, COCO or YouTube-VIS JSON, CVAT XML, LabelMe, Pascal VOC, ImageJ ROIs or label images, also as a zip; empty = none")
        String path,

        @Setting(
                value = "whether the labels count frames from 0 or from 1; auto = detected from the files or"
                        + " their format",
                form = Settings.Form.FIRST_FRAME)
        String firstFrame,

        @Setting(
                value = "WIDTHxHEIGHT of the resized or stretched copy that the labels were drawn on; empty ="
                        + " the size in the label files, or else that of the video",
                form = Settings.Form.SIZE_OR_EMPTY)
        String size,

        @Setting("whether to find and add the objects that the labels leave out")
        boolean addMissing,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Labels> labels,

        @Setting("format options for the labels, such as yolo,pose (docs/prompts.md); empty = detected from the files")
        @Added
        String format,

        @Setting(
                value = "for labels that number sampled frames: the number of video frames between two samples;"
                        + " 0 = detected from the images, or else 1",
                min = 0,
                max = 1_000_000)
        @Added
        double step,

        @Setting("whether to train a model on the labels to label all other frames, instead of propagating them"
                + " with SAM (docs/learning.md)")
        @Added
        boolean learn)
        implements Strict {
    public static final PromptsConfig DEFAULT =
            new PromptsConfig("", "auto", "", false, Optional.empty(), "", 0, /* learn= */ false);

    public PromptsConfig {
        labels = labels == null ? Optional.empty() : labels;
        format = format == null ? "" : format;
    }

    /**
     * The labels of one video, as they were read when its job was submitted.
     *
     * @param file names them in messages
     * @param named whether they have classes
     * @param exact whether they are learned from, and all are masks, so that they need no SAM
     * @param parents whether some name a parent
     */
    public record Labels(
            String file,
            ArtifactRef stored,
            boolean named,
            @Added boolean exact,
            @Added boolean parents) implements Strict {}

    public boolean given() {
        return !path.isEmpty() || labels.isPresent();
    }

    /** For a video with these labels; one without any is labelled as if there were no prompts. */
    public PromptsConfig of(Optional<Labels> own) {
        return own.isEmpty() && !learn
                ? DEFAULT
                : new PromptsConfig("", firstFrame, size, addMissing, own, "", 0, learn);
    }
}
