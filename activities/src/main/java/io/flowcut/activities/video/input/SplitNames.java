package io.flowcut.activities.video.input;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of the splits, as lists and annotated datasets spell them. */
public final class SplitNames {
    public static final String TRAIN = "train";
    public static final String VAL = "val";
    public static final String TEST = "test";

    private static final Pattern SPELLINGS =
            Pattern.compile("(?i)(?:(train|training)|val|valid|validation|(test(?:ing|-dev|-challenge)?))\\d*");

    private SplitNames() {}

    /** The split that a word stands for, if any. */
    public static Optional<String> of(String word) {
        return Optional.of(SPELLINGS.matcher(word.strip()))
                .filter(Matcher::matches)
                .map(split -> split.group(1) != null ? TRAIN : split.group(2) != null ? TEST : VAL);
    }
}
