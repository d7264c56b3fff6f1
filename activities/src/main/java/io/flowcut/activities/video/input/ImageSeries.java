package io.flowcut.activities.video.input;

import io.flowcut.activities.base.storage.Location;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the series of frames among the images of a folder, by their names. Recorders put stills and marked copies beside the frames, and some
 * cameras their depth images. The images of a series have the same name but for its numbers.
 */
public final class ImageSeries {
    /** Fewer images are stills. */
    private static final int SHORTEST = 3;

    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** Such a number does not count frames. */
    private static final Pattern CAMERA =
            Pattern.compile("(?<![a-z])cam(?:era)?[-_ ]?\\d{1,2}(?=\\D+\\d)|(?<=\\d[-_. ])cam(?:era)?\\d{1,2}$");

    /** What names call the images that accompany the frames. */
    private static final Pattern SECONDARY = Pattern.compile(
            "(?<![a-z])(depth|disp(arity)?|ir|infrared|normals?|flow|conf(idence)?|masks?|analy[sz]ed?|marked|annotated|debug|thumb(nail)?|preview|copy)(?![a-z])");

    private ImageSeries() {}

    /**
     * The frames of a folder's video. That is all images where no series stands out, and where the names tell channels or slices, among which
     * the user chooses.
     *
     * @param images in natural order, as the result is
     */
    public static List<String> main(List<String> images) {
        Map<String, List<String>> byPattern = images.stream()
                .collect(Collectors.groupingBy(ImageSeries::pattern, LinkedHashMap::new, Collectors.toList()));
        List<List<String>> series = byPattern.values().stream()
                .filter(names -> names.size() >= SHORTEST)
                .toList();
        if (byPattern.size() == 1
                || 2 * series.stream().mapToInt(List::size).sum() <= images.size()
                || images.stream()
                        .anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(".ome."))
                || new PlaneNames(images).hasAxes()) {
            return images;
        }
        List<String> best = best(series);
        NavigableSet<String> ordered = new TreeSet<>(new NaturalOrder());
        ordered.addAll(best);
        // The longer ones come first, since each continues those that were taken before it.
        byPattern.values().stream()
                .filter(names -> !names.equals(best))
                .sorted(Comparator.comparingInt(names -> -names.size()))
                .forEach(names -> {
                    if (continues(names, ordered)) {
                        ordered.addAll(names);
                    }
                });
        return List.copyOf(ordered);
    }

    private static String pattern(String name) {
        String stem = Location.stem(name).toLowerCase(Locale.ROOT);
        Matcher camera = CAMERA.matcher(stem);
        return NUMBER.matcher(stem).replaceAll("0") + (camera.find() ? "/" + camera.group() : "");
    }

    /** The longest one, unless it only accompanies another that has at least half as many images. */
    private static List<String> best(List<List<String>> series) {
        int longest = series.stream().mapToInt(List::size).max().orElseThrow();
        return series.stream()
                .filter(names -> 2 * names.size() >= longest)
                .min(Comparator.comparing((List<String> names) ->
                                SECONDARY.matcher(pattern(names.get(0))).find())
                        .thenComparingInt(names -> -names.size()))
                .orElseThrow();
    }

    /**
     * Whether images with other words in their names go on with the count of some frames, as {@code 0051_run} does after {@code 0050_walk}. A second
     * series repeats the numbers of the first, or takes turns with it.
     */
    private static boolean continues(List<String> names, NavigableSet<String> frames) {
        Set<String> places = new HashSet<>();
        for (String name : names) {
            String before = frames.lower(name);
            String after = frames.higher(name);
            if ((before != null && !countsUp(before, name)) || (after != null && !countsUp(name, after))) {
                return false;
            }
            places.add(String.valueOf(before));
        }
        return names.size() < SHORTEST || 2 * places.size() <= names.size();
    }

    private static boolean countsUp(String one, String next) {
        String first = numbers(one);
        String second = numbers(next);
        // A still with a date in its name has a far longer number than a counter has.
        return !first.isEmpty()
                && !second.isEmpty()
                && Math.abs(first.length() - second.length()) <= 1
                && new NaturalOrder().compare(first, second) < 0;
    }

    private static String numbers(String name) {
        String stem =
                CAMERA.matcher(Location.stem(name).toLowerCase(Locale.ROOT)).replaceFirst("");
        return NUMBER.matcher(stem).results().map(MatchResult::group).collect(Collectors.joining(" "));
    }
}
