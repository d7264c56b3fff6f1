package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.formats.labels.Label;
import io.flowcut.workflows.error.FlowCutException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the frames that labels mean: by the names of the files in a folder of frames, or else by their numbers. */
final class FrameNumbers {
    private static final Pattern NUMBER = Pattern.compile("(?s).*?0*(\\d{1,9})");

    private final String file;
    private final StoredPrompts prompts;
    private final int frames;
    private final Map<String, Integer> byName = new HashMap<>();
    private final Map<Integer, String> byNumber = new HashMap<>();
    private boolean allNamed = true;
    private @Nullable String unnumbered;

    /** Two images whose names end with the same number, as those of one channel or slice may. */
    private @Nullable String twice;

    private int lowest = Integer.MAX_VALUE;
    private int highest;

    /** @param names of the video's files; none unless it is a folder */
    FrameNumbers(String file, StoredPrompts prompts, int frames, List<String> names) {
        this.file = file;
        this.prompts = prompts;
        this.frames = frames;
        for (int i = 0; i < names.size(); i++) {
            byName.put(LabelNames.plain(names.get(i)), i);
        }
    }

    /** Has to be told of all images before {@link #of} is asked. */
    void note(Label.Image image) {
        allNamed &= named(image) >= 0;
        int number = number(image);
        if (number < 0) {
            unnumbered = image.name();
        } else {
            String other = byNumber.putIfAbsent(number, image.name());
            if (other != null && !other.equals(image.name())) {
                twice = "\"" + other + "\" and \"" + image.name() + "\"";
            }
            lowest = Math.min(lowest, number);
            highest = Math.max(highest, number);
        }
    }

    /** Exports put the name of the video before that of the frame. */
    private int named(Label.Image image) {
        String name = image.name();
        for (int start = 0; image.frame() < 0 && start < name.length(); start++) {
            boolean begins = start == 0 || "-_. ".indexOf(name.charAt(start - 1)) >= 0;
            Integer frame = begins ? byName.get(name.substring(start)) : null;
            if (frame != null) {
                return frame;
            }
        }
        return -1;
    }

    /** The number in its name or its row; negative where it has none. */
    static int number(Label.Image image) {
        Matcher number = NUMBER.matcher(image.name());
        return image.frame() >= 0 ? image.frame() : number.matches() ? Integer.parseInt(number.group(1)) : -1;
    }

    /** @throws FlowCutException of type BadInput when the labels do not fit the video, or fit it in two ways */
    int of(Label.Image image) {
        return allNamed ? named(image) : number(image) - first();
    }

    private int first() {
        if (unnumbered != null) {
            throw FlowCutException.badInput(
                    file, "\"" + unnumbered + "\" is neither the name nor the number of a frame of this video");
        }
        if (twice != null) {
            throw FlowCutException.badInput(
                    file, twice + " end with the same number, and not all labels are named like frames of this video");
        }
        int first = prompts.firstFrame() >= 0
                ? prompts.firstFrame()
                : lowest == 0 ? 0 : highest == frames ? 1 : prompts.usualFirstFrame();
        String labelled = "the labels are for frames " + lowest + " to " + highest;
        if (lowest < first || highest - (first < 0 ? 1 : first) >= frames) {
            String counted = first < 0 ? "" : ", counted from " + first;
            throw FlowCutException.badInput(file, labelled + ", but the video has " + frames + " frames" + counted);
        }
        if (first < 0) {
            throw FlowCutException.badInput(
                    file,
                    labelled + ", which may count from 0 or from 1; specify which with --first-frame 0 or"
                            + " --first-frame 1");
        }
        return first;
    }
}
