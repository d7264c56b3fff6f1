package io.flowcut.activities.video.input;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.flowcut.activities.video.input.VideoIds.Candidate;
import io.flowcut.workflows.config.FootageConfig;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;

/**
 * Names the clips of a list, which are its rows with a range of their own and no id. A clip is called after its file and its range, as in
 * {@code cam_12.5-15.5}, so its id does not depend on the other rows. The only clip of a file has the id of that file, by which ground truth and prompts
 * are paired with it. A clip that an output has keeps its id.
 */
public final class ClipIds {
    private static final int LONGEST_NAME = 80;
    private static final Pattern RANGE_AT_THE_END = Pattern.compile("_[0-9.]+f?-([0-9.]+f?|end)(-[0-9]+)?$");

    private final FootageConfig ofJob;
    private final KnownVideos known;
    private final List<Candidate> videos;
    private final Set<String> taken = new HashSet<>();

    private ClipIds(List<Candidate> videos, FootageConfig ofJob, KnownVideos known) {
        this.videos = videos;
        this.ofJob = ofJob;
        this.known = known;
    }

    /** Returns the videos without the rows that repeat a clip. The ids of the clips count as chosen. */
    static List<Candidate> assign(List<Candidate> found, FootageConfig ofJob, KnownVideos known) {
        ClipIds ids = new ClipIds(new ArrayList<>(), ofJob, known);
        Set<Candidate> seen = new HashSet<>();
        found.stream().filter(video -> !ids.isClip(video) || seen.add(video)).forEach(ids.videos::add);
        if (!seen.isEmpty()) {
            found.stream().filter(Candidate::chosen).map(Candidate::name).forEach(ids.taken::add);
            ids.keep(FootageConfig::equals);
            ids.keep((one, other) -> one.region().equals(other.region()));
            ids.keep((one, other) -> true);
            ids.nameTheOthers();
        }
        return ids.videos;
    }

    /** Whether a video is called after its range. */
    public static boolean isNamedAfterItsRange(String id, FootageConfig settings) {
        return !(settings.start() + settings.end()).isEmpty() && id.contains("_" + range(settings));
    }

    /** The name of the file that a clip is called after. Any other id is returned as it is. */
    public static String withoutRange(String id) {
        return RANGE_AT_THE_END.matcher(id).replaceFirst("");
    }

    private boolean isClip(Candidate video) {
        return !video.chosen()
                && video.choice().isPresent()
                && !range(settings(video)).equals(range(ofJob));
    }

    private static FootageConfig settings(Candidate clip) {
        return clip.choice().orElseThrow().settings();
    }

    private Map<String, FootageConfig> published(Candidate video) {
        return known.published().map(output -> output.viewsAt(video.uri())).orElse(Map.of());
    }

    /** Gives clips the ids of the output's videos that have their file and their range, and settings that are alike. */
    private void keep(BiPredicate<FootageConfig, FootageConfig> alike) {
        videos.replaceAll(video -> {
            if (isClip(video)) {
                String range = range(settings(video));
                for (Map.Entry<String, FootageConfig> view : published(video).entrySet()) {
                    if (!taken.contains(view.getKey())
                            && alike.test(view.getValue(), settings(video))
                            && range(view.getValue()).equals(range)) {
                        taken.add(view.getKey());
                        return video.withId(view.getKey());
                    }
                }
            }
            return video;
        });
    }

    private void nameTheOthers() {
        ListMultimap<String, Candidate> byFile = Multimaps.index(videos, Candidate::uri);
        List<Candidate> files = byFile.asMap().values().stream()
                .flatMap(rows -> rows.stream().filter(row -> !row.chosen()).limit(1))
                .toList();
        Iterator<String> ids = new VideoIds(files, new KnownVideos()).assign().iterator();
        Map<String, String> names = new HashMap<>();
        files.forEach(file -> names.put(file.uri(), StringUtils.left(ids.next(), LONGEST_NAME)));
        videos.replaceAll(video -> {
            if (!isClip(video) || (byFile.get(video.uri()).size() == 1 && standsForItsFile(video))) {
                return video;
            }
            String name = names.get(video.uri()) + "_" + range(settings(video));
            String id = name;
            for (int number = 2; !taken.add(id); number++) {
                id = name + "-" + number;
            }
            return video.withId(id);
        });
    }

    /** Whether the output will have no other clip of its file. A job that does not append replaces the one that has the id of the file. */
    private boolean standsForItsFile(Candidate clip) {
        Map<String, FootageConfig> views = published(clip);
        return views.isEmpty()
                || (known.collection().isEmpty()
                        && views.entrySet().stream()
                                .noneMatch(view -> isNamedAfterItsRange(view.getKey(), view.getValue())));
    }

    /** A text that is equal for all spellings of one range. */
    static String range(FootageConfig settings) {
        return time(settings.start()) + "-" + (settings.end().isEmpty() ? "end" : time(settings.end()));
    }

    private static String time(String text) {
        if (FootageConfig.isTimecode(text)) {
            return text.replaceAll("[:;]", ".");
        }
        return BigDecimal.valueOf(FootageConfig.value(text))
                        .setScale(3, RoundingMode.HALF_UP)
                        .stripTrailingZeros()
                        .toPlainString()
                + (FootageConfig.isFrame(text) ? "f" : "");
    }
}
