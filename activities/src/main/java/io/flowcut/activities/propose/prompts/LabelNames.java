package io.flowcut.activities.propose.prompts;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.image.ImageNames;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Finds the video that an image of some labels belongs to, by the names in its path. */
final class LabelNames {
    /** What Roboflow appends to the name of an image: its ending, and a hash. */
    private static final Pattern ROBOFLOW = Pattern.compile("(?i)([_-](jpe?g|png|bmp|webp))?\\.rf\\.[0-9a-z]{8,}$");

    private static final Pattern ENDINGS =
            Pattern.compile("(?i)(\\.(" + ImageNames.ENDINGS + "|ome|txt|csv|tsv|xml|json|zip))+$");
    private static final String VIDEO = "[._](mp4|m4v|mov|avi|mkv|webm|mts|m2ts|mpe?g|wmv)";
    private static final Pattern VIDEO_ENDING = Pattern.compile("(?i)" + VIDEO + "$");
    private static final Pattern ROBOFLOW_SAMPLE = Pattern.compile("(?i)" + VIDEO + "-\\d+[_-][a-z]+\\.rf\\.[^/]*$");

    /** What Label Studio puts before the name of an uploaded file: eight hexadecimal digits, which are no date. */
    private static final Pattern UPLOAD =
            Pattern.compile("(?<=^|/)(?!(19|20)\\d\\d[01]\\d[0-3]\\d)[0-9a-f]{8}(-|__)(?=[^/]+$)");

    private static final Pattern FRAME = Pattern.compile("(?i)((^|[-_. ]+)(frame|image|img|f))?[-_. ]*\\d+$");

    private final FileSystem files;
    private final List<VideoSource> videos;
    private final StepProgress progress;

    /** Places in the list of videos, which has a file once for each of its ranges. A name that several files have has none. */
    private final Map<String, List<Integer>> byName = new HashMap<>();

    /** The folders are listed only if some image is not named after its video. */
    private final Supplier<Map<String, List<Integer>>> byFrame = Suppliers.memoize(this::listFrames);

    LabelNames(FileSystem files, List<VideoSource> videos, StepProgress progress) {
        this.progress = progress.tally("folders of frames listed");
        this.files = files;
        this.videos = videos;
        for (int i = 0; i < videos.size(); i++) {
            Location place = Location.of(videos.get(i).uri());
            String name = key(place.name());
            put(byName, key(videos.get(i).videoId()), i);
            put(byName, name, i);
            put(byName, key(place.parent().name()) + "/" + name, i);
        }
    }

    private void put(Map<String, List<Integer>> index, String key, int video) {
        List<Integer> places = index.computeIfAbsent(key, none -> new ArrayList<>(List.of(video)));
        String uri = videos.get(video).uri();
        if (places.isEmpty() || !videos.get(places.get(0)).uri().equals(uri)) {
            places.clear();
        } else if (!places.contains(video)) {
            places.add(video);
        }
    }

    /** A file name without what tools append to it. */
    static String plain(String name) {
        String stem = ENDINGS.matcher(SpelledPath.composed(name.substring(name.lastIndexOf('/') + 1)))
                .replaceFirst("");
        return ROBOFLOW.matcher(stem).replaceFirst("");
    }

    /** Whether Roboflow has taken this image from a video. */
    static boolean isRoboflowSample(String name) {
        return ROBOFLOW_SAMPLE.matcher(name).find();
    }

    private static Label.Image asUploaded(Label.Image image) {
        return new Label.Image(
                UPLOAD.matcher(image.name()).replaceFirst(""), image.frame(), image.width(), image.height());
    }

    /** Tools replace the characters of a name that they do not like. */
    private static String key(String name) {
        String stem = VIDEO_ENDING.matcher(plain(name)).replaceFirst("");
        return stem.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]+", "-");
    }

    /** What all images of one video have in common. It names labels that fit no video. */
    static String group(Label.Image image) {
        if (image.frame() >= 0) {
            return image.name();
        }
        String prefix = FRAME.matcher(plain(asUploaded(image).name())).replaceFirst("");
        return prefix.isEmpty()
                ? image.name().replaceFirst("/?(train|val|valid|test)?(/labels|/images)?/?[^/]*$", "")
                : prefix;
    }

    /** The places of its video; none if no video fits, or several. */
    List<Integer> of(Label.Image image) {
        List<Integer> found = named(image);
        return found.isEmpty() ? named(asUploaded(image)) : found;
    }

    private List<Integer> named(Label.Image image) {
        List<String> names = new ArrayList<>(List.of(image.name().split("/", -1)));
        String last = plain(image.name());
        if (image.frame() < 0) {
            names.set(names.size() - 1, FRAME.matcher(last).replaceFirst(""));
        }
        for (int i = names.size() - 1; i >= 0; i--) {
            String name = key(names.get(i));
            List<Integer> found = byName.getOrDefault(
                    i > 0 ? key(names.get(i - 1)) + "/" + name : "", byName.getOrDefault(name, List.of()));
            if (!found.isEmpty()) {
                return found;
            }
        }
        return image.frame() < 0 ? byFrame.get().getOrDefault(last, List.of()) : List.of();
    }

    private Map<String, List<Integer>> listFrames() {
        Map<String, List<Integer>> found = new HashMap<>();
        for (int i = 0; i < videos.size(); i++) {
            int video = i;
            progress.finished(0);
            Location folder = Location.of(videos.get(i).uri());
            if (files.isFolder(folder)) {
                files.list(folder, frame -> {
                    String name = plain(frame.location().name());
                    // A bare number tells nothing of its video.
                    if (!FRAME.matcher(name).matches()) {
                        put(found, name, video);
                    }
                    put(found, videos.get(video).videoId() + "_" + name, video);
                });
            }
        }
        return found;
    }
}
