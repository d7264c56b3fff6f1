package io.flowcut.activities.formats.pairing;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.activities.video.input.VideoIds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;

/** The one rule by which evaluators pair the videos and frames of a ground truth with predicted ones. It notes what found no partner, and what was not paired by its very name. */
public final class Pairing {
    private static final int NAMED = 3;
    private static final Pattern NUMBERED = Pattern.compile("(?:.*\\D)?(\\d{1,18})\\D*");

    /** The videos that each remark holds for. */
    private final Map<String, List<String>> remarks = new LinkedHashMap<>();

    public void note(String remark, String video) {
        remarks.computeIfAbsent(remark, none -> new ArrayList<>()).add(video);
    }

    /** A line each. */
    public List<String> notes() {
        return remarks.entrySet().stream()
                .map(remark -> remark.getKey() + ": " + FolderListing.some(remark.getValue(), NAMED))
                .toList();
    }

    /**
     * For each video of the ground truth that has predictions, their name. Equal names come first, and then those that give the same video id, without more and more of their folders.
     * A name that two videos would share pairs neither.
     */
    public Map<String, String> videos(Collection<String> truth, Collection<String> predicted) {
        Set<String> open = new LinkedHashSet<>(truth);
        Set<String> free = new LinkedHashSet<>(predicted);
        int folders = Stream.concat(truth.stream(), predicted.stream())
                .mapToInt(name -> StringUtils.countMatches(name, '/'))
                .max()
                .orElse(0);
        Map<String, String> partners = new TreeMap<>();
        for (String name : truth) {
            if (free.remove(name)) {
                open.remove(name);
                partners.put(name, name);
            }
        }
        for (int kept = folders + 1; kept > 0; kept--) {
            int count = kept;
            ListMultimap<String, String> byId = Multimaps.index(free, name -> id(name, count));
            Multimaps.index(open, name -> id(name, count)).asMap().forEach((id, names) -> {
                String name = names.iterator().next();
                List<String> same = byId.get(id);
                // Of day1/cam and day2/cam, neither ends with the other.
                if (names.size() == 1
                        && same.size() == 1
                        && Math.min(parts(name).size(), parts(same.get(0)).size()) <= count) {
                    partners.put(name, same.get(0));
                    open.remove(name);
                    free.remove(same.get(0));
                }
            });
        }
        open.forEach(name -> note("videos of the ground truth without predictions", name));
        free.forEach(name -> note("predicted videos without ground truth", name));
        return partners;
    }

    /** The id of the recording that a clip is named after, such as {@code cam} for {@code cam_12.5-15.5}. Any other id stays as it is. */
    public static String recordingOf(String clip) {
        return clip.replaceFirst("(?<=.)_\\d[\\d.]*f?-(\\d[\\d.]*f?|end)(-\\d+)?$", "");
    }

    private static List<String> parts(String name) {
        return List.of(name.replaceFirst("(?i)(\\.(mp4|avi|mov|mkv|webm|m4v)|/(img1|images|frames))$", "")
                .split("/"));
    }

    private static String id(String name, int lastParts) {
        List<String> parts = parts(name);
        return VideoIds.safe(String.join("_", parts.subList(Math.max(0, parts.size() - lastParts), parts.size())));
    }

    /**
     * For each frame of a video's ground truth, the index of its prediction, or -1. Frames are paired by their names without endings, or else by the numbers in these.
     */
    public int[] frames(String video, List<String> truth, List<String> predicted) {
        ToIntFunction<String> index = FrameNames.index(predicted);
        int[] byName = truth.stream()
                .mapToInt(name -> Math.max(-1, index.applyAsInt(name)))
                .toArray();
        long[] own = numbers(truth);
        long[] other = numbers(predicted);
        if (own.length == 0 || other.length == 0) {
            return byName;
        }
        long overhang = own[own.length - 1] - other[other.length - 1];
        int shift = other[0] == 0 && own[0] > 0 && overhang == 1
                ? -1
                : own[0] == 0 && other[0] == 1 && overhang == -1 ? 1 : 0;
        if (shift != 0) {
            note(
                    shift < 0
                            ? "the ground truth is numbered from 1 and the predictions from 0, and they are"
                                    + " paired accordingly"
                            : "the ground truth is numbered from 0 and the predictions from 1, and they are"
                                    + " paired accordingly",
                    video);
        } else if (own[0] == 1 && other[0] == 0) {
            note(
                    "frame 1 of the ground truth is treated as the second frame, which is wrong if it is"
                            + " numbered from 1",
                    video);
        }
        return shift == 0 && IntStream.of(byName).anyMatch(frame -> frame >= 0)
                ? byName
                : LongStream.of(own)
                        .mapToInt(number -> Math.max(-1, Arrays.binarySearch(other, number + shift)))
                        .toArray();
    }

    /** None unless every name has one, and they rise. */
    private static long[] numbers(List<String> names) {
        long[] numbers = names.stream()
                .map(NUMBERED::matcher)
                .takeWhile(Matcher::matches)
                .mapToLong(name -> Long.parseLong(name.group(1)))
                .toArray();
        return numbers.length == names.size()
                        && IntStream.range(1, numbers.length).allMatch(i -> numbers[i - 1] < numbers[i])
                ? numbers
                : new long[0];
    }

    /** The name of the predicted partner of each frame of the ground truth, without the frames that have none. */
    public Map<String, String> frameNames(String video, List<String> truth, List<String> predicted) {
        int[] partners = frames(video, truth, predicted);
        return IntStream.range(0, partners.length)
                .filter(i -> partners[i] >= 0)
                .boxed()
                .collect(Collectors.toMap(truth::get, i -> predicted.get(partners[i])));
    }
}
