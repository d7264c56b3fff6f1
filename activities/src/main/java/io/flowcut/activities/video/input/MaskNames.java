package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.ImageNames;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells masks from the frames that they lie beside, by their names: {@code img_007_masks.tif} or {@code mask_007.png} beside {@code img_007.tif}. A name
 * alone is never enough, since a folder of nothing but masks is a video too.
 */
public final class MaskNames {
    private static final String LABELS =
            "(cp_)?masks?|labels?|label+ed|lbl|seg|segmented|segmentation|gt|annotations?|instances?|object identities";

    /** What Cellpose, ilastik and MetaMorph derive from an image, and what is neither frame nor labels. */
    private static final String DERIVED =
            "(cp_)?(flows|outlines|output)|dp|cellprob|probabilities|simple segmentation|overlay|pred|predictions?|thumb";

    private static final Pattern LABEL_WORD = word(LABELS);
    private static final Pattern ANY_WORD = word(DERIVED + "|" + LABELS);
    private static final Pattern SUFFIX =
            Pattern.compile("(?i)(?<=\\d)[-_. ](" + LABELS + ")$|[-_]((cp_)?masks?|labels?)$");

    /** What a frame has in its name where its mask has a word for that. */
    private static final List<String> FRAME_WORDS = List.of("img", "image", "frame", "raw", "t");

    private static final Pattern IMAGE = Pattern.compile("(?is).+\\.(" + ImageNames.ENDINGS + "|btf|tf[28])");

    private MaskNames() {}

    private static Pattern word(String words) {
        return Pattern.compile("([-_. ]?)(?<![a-z])(?:" + words + ")(?![a-z])([-_. ]?)");
    }

    /** The label images among the files of a folder, each with the name of the frame or video that it labels. */
    public static Map<String, String> labels(Collection<String> names) {
        return beside(names, LABEL_WORD);
    }

    /** Those, and the other images that programs derive from a frame. */
    static Collection<String> noFrames(Collection<String> names) {
        return beside(names, ANY_WORD).keySet();
    }

    /** The name of a label image without its ending, less the word that tools append to the name of its frame. */
    public static String withoutSuffix(String stem) {
        return SUFFIX.matcher(stem).replaceFirst("");
    }

    private static Map<String, String> beside(Collection<String> names, Pattern word) {
        Map<String, String> byStem = new HashMap<>();
        for (String name : names) {
            if (IMAGE.matcher(name).matches() || InputKind.of(name) == InputKind.VIDEO) {
                byStem.put(stem(name), name);
            }
        }
        Map<String, String> found = new TreeMap<>();
        for (String name : names) {
            if (IMAGE.matcher(name).matches()) {
                frameOf(stem(name), word, byStem).ifPresent(frame -> found.put(name, frame));
            }
        }
        return found;
    }

    private static String stem(String name) {
        return Location.stem(name).toLowerCase(Locale.ROOT).replaceFirst("\\.ome(?![a-z])", "");
    }

    private static Optional<String> frameOf(String stem, Pattern word, Map<String, String> byStem) {
        for (Matcher found = word.matcher(stem); found.find(); ) {
            String before = stem.substring(0, found.start());
            String after = stem.substring(found.end());
            String frame = byStem.get(before + (before.isEmpty() ? "" : found.group(found.groupCount())) + after);
            for (int i = 0; frame == null && i < FRAME_WORDS.size(); i++) {
                frame = byStem.get(
                        before + found.group(1) + FRAME_WORDS.get(i) + found.group(found.groupCount()) + after);
            }
            if (frame != null) {
                return Optional.of(frame);
            }
        }
        return Optional.empty();
    }
}
