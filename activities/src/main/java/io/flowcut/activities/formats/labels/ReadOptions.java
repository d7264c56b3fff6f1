package io.flowcut.activities.formats.labels;

import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the user has said of labels that can be read in several ways.
 *
 * @param formats those that may be read; empty for any
 * @param classes the names of class numbers, for labels that come without; may be empty
 * @param option what users type before a word, for messages
 */
public record ReadOptions(
        Set<LabelFormat> formats, Set<Variant> variants, List<String> classes, String option, Videos videos) {
    /**
     * The videos that labels are read for.
     *
     * @param names those of their files and folders, without endings
     * @param channel the one that was chosen of them, from 1, like the slice; else 0
     */
    public record Videos(Set<String> names, int channel, int slice) {
        static final Videos UNKNOWN = new Videos(Set.of(), 0, 0);
    }

    /** The decisions that readers otherwise take themselves. A format ignores those of other formats. */
    public enum Variant {
        CLASSES_FROM_0,
        CLASSES_FROM_1,
        MOTCHALLENGE,
        CROWDS,
        NO_CROWDS,
        POSE,
        POLYGONS,
        BOXES,
        NO_IDENTITIES,
        PREDICTED
    }

    private static final List<Set<Variant>> OPPOSITES = List.of(
            EnumSet.of(Variant.CLASSES_FROM_0, Variant.CLASSES_FROM_1),
            EnumSet.of(Variant.CROWDS, Variant.NO_CROWDS),
            EnumSet.of(Variant.POSE, Variant.POLYGONS));

    /**
     * @param setting the key that has the words
     * @param words separated by commas
     * @throws FlowCutException of type Config for a word that is not known, and for two that contradict each other
     */
    public static ReadOptions parse(String setting, String words, List<String> classes, String option) {
        Set<String> given = new LinkedHashSet<>(ClassNames.split(words.toLowerCase(Locale.ROOT)));
        Set<LabelFormat> formats = take(given, LabelFormat.values());
        Set<Variant> variants = take(given, Variant.values());
        if (!given.isEmpty()) {
            Stream<Enum<?>> known = Stream.concat(Stream.of(LabelFormat.values()), Stream.of(Variant.values()));
            throw Settings.invalid(
                    setting, FlowCutException.oneLine(given.iterator().next()), words(known, ", "));
        }
        for (Set<Variant> pair : OPPOSITES) {
            if (variants.containsAll(pair)) {
                throw Settings.invalid(setting, words, words(pair.stream(), " or "));
            }
        }
        return new ReadOptions(formats, variants, classes, option, Videos.UNKNOWN);
    }

    public ReadOptions with(Videos others) {
        return new ReadOptions(formats, variants, classes, option, others);
    }

    private static <E extends Enum<E>> Set<E> take(Set<String> words, E[] constants) {
        return Stream.of(constants).filter(one -> words.remove(word(one))).collect(Collectors.toSet());
    }

    private static String words(Stream<? extends Enum<?>> constants, String between) {
        return constants.map(ReadOptions::word).collect(Collectors.joining(between));
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean has(Variant variant) {
        return variants.contains(variant);
    }

    boolean allows(LabelFormat format) {
        return formats.isEmpty() || formats.contains(format);
    }

    /** The option that chooses a format or a variant, as it is typed. */
    String choosing(Enum<?> constant) {
        return option + word(constant);
    }
}
