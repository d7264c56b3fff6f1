package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which frames and which pixels of a video are labelled. A manifest may set the same for each video.
 *
 * @param mirrored whether objects are looked for in mirrored frames, which gives self-training a second opinion. Their masks are mirrored back
 */
@Section("footage")
public record FootageConfig(
        @Setting(
                "where labelling starts: seconds (90), a time (1:30, 0:01:30.5), a timecode (00:01:30:12) or a frame number (2250f); empty = at the first frame")
        String start,

        @Setting(
                "where labelling ends, written like footage.start; that frame is not labelled; empty = after the last frame")
        String end,

        @Setting(
                value = "frames per second to label; the frames between them get no labels; 0 = all frames",
                min = 0,
                max = 10000)
        double fps,

        @Setting("the region to label: rectangles X,Y,WIDTH,HEIGHT in pixels, percent or fractions, or mask"
                + " images (white = inside), separated by semicolons; or an arena.yaml with regions;"
                + " empty = the whole frame")
        String region,

        @Setting("areas to ignore, written like footage.region")
        String ignore,

        @Setting("whether bars around the image are detected and cropped")
        boolean cropBars,

        @Setting(
                "whether overlays are detected and ignored: running clocks, and with a moving camera also logos and subtitles")
        boolean ignoreOverlays,

        @Setting("whether slow motion and high frame rates are processed at a larger stride; a flow.stride above"
                + " 1 also turns this off")
        boolean autoStride,

        @Setting("whether HDR video (PQ, HLG) is tone-mapped to SDR")
        boolean toneMap,

        @Setting("whether the pauses of a fixed camera, in which only noise changes, are detected and labelled once")
        boolean skipIdle,

        @Setting(
                value = "the channel of a TIFF stack or a folder to label, from 1; 0 = its only one, or its colours",
                min = 0,
                max = 100_000)
        @Added
        int channel,

        @Setting(
                value = "the slice (depth) of a TIFF stack or a folder to label, from 1; 0 = its only one",
                min = 0,
                max = 100_000)
        @Added
        int slice,

        @Added boolean mirrored)
        implements Strict {

    private static final Pattern TIME = Pattern.compile("|\\d{1,9}f|(\\d{1,6}:){0,2}\\d{1,9}(\\.\\d+)?s?");
    private static final Pattern TIMECODE = Pattern.compile("\\d\\d?([:;][0-5]\\d){2}[:;]\\d{2,3}");
    private static final Pattern RECTANGLE = Pattern.compile("(\\d{1,5}(\\.\\d+)?%? *, *){3}\\d{1,5}(\\.\\d+)?%?");

    /** What is meant as a rectangle, and not as the name of a file. */
    private static final Pattern NUMBERS = Pattern.compile("[-+\\d.,:%x ]+");

    public static final FootageConfig DEFAULT =
            new FootageConfig("", "", 0, "", "", true, true, true, true, true, 0, 0, false);

    public FootageConfig {
        start = time("footage.start", start);
        end = time("footage.end", end);
        boolean comparable = isFrame(start) == isFrame(end) && isTimecode(start) == isTimecode(end);
        if (!end.isEmpty() && (value(end) == 0 || (comparable && value(end) <= value(start)))) {
            throw Settings.invalid("footage.end", end, "a time after the start");
        }
        checkShapes("footage.region", region);
        checkShapes("footage.ignore", ignore);
    }

    /** With a point for a decimal comma. */
    private static String time(String key, String text) {
        String unit = text.endsWith("s") ? "s" : "";
        String time = Settings.withPoint(text.substring(0, text.length() - unit.length())) + unit;
        if (!TIME.matcher(time).matches() && !isTimecode(time)) {
            throw Settings.invalid(
                    key,
                    text,
                    "seconds (90 or 1.5), a time (1:30), a timecode (00:01:30:12) or a frame number (2250f)");
        }
        return time;
    }

    private static void checkShapes(String key, String shapes) {
        for (String shape : shapes(shapes)) {
            if (isRectangle(shape)
                    && (!RECTANGLE.matcher(shape).matches() || side(shape, 2, 100) == 0 || side(shape, 3, 100) == 0)) {
                throw Settings.invalid(
                        key, shape, "X,Y,WIDTH,HEIGHT with a width and a height above 0, or a mask image");
            }
        }
    }

    public static boolean isFrame(String time) {
        return time.endsWith("f");
    }

    /** Whether a time is written as HH:MM:SS:FF, or with a semicolon for drop-frame timecode. */
    public static boolean isTimecode(String time) {
        return TIMECODE.matcher(time).matches();
    }

    /** The seconds of a time, or its frame number; 0 of an empty one. The frames of a timecode count as milliseconds, which keeps timecodes in order. */
    public static double value(String time) {
        if (isTimecode(time)) {
            String colons = time.replace(';', ':');
            int last = colons.lastIndexOf(':');
            return value(colons.substring(0, last)) + value(colons.substring(last + 1)) / 1000;
        }
        return Arrays.stream(time.replaceAll("[fs]", "").split(":", -1))
                .mapToDouble(part -> part.isEmpty() ? 0 : Double.parseDouble(part))
                .reduce(0, (larger, part) -> 60 * larger + part);
    }

    /** The rectangles and mask images of a region. */
    public static List<String> shapes(String region) {
        return Arrays.stream(region.split(";", -1))
                .map(String::strip)
                .filter(shape -> !shape.isEmpty())
                .toList();
    }

    public static boolean isRectangle(String shape) {
        return NUMBERS.matcher(shape).matches();
    }

    /**
     * One of the four numbers of a rectangle, in pixels.
     *
     * @param whole what 100 percent are
     */
    public static double side(String rectangle, int number, int whole) {
        String side = rectangle.split(",", -1)[number].strip();
        return Double.parseDouble(side.replace("%", "")) * (side.endsWith("%") ? whole / 100.0 : 1);
    }

    /**
     * These settings with fractions of the frame written as percent. A rectangle is in
     * fractions if its numbers are at most 1, and one has a decimal point.
     */
    public FootageConfig inPercent() {
        String inside = inPercent("footage.region", region);
        return Settings.with(this, Map.of("region", inside, "ignore", inPercent("footage.ignore", ignore)));
    }

    private static String inPercent(String key, String shapes) {
        return Stream.of(shapes.split(";", -1))
                .map(shape -> !shape.isBlank() && isRectangle(shape.strip()) ? rectangleInPercent(key, shape) : shape)
                .collect(Collectors.joining(";"));
    }

    private static String rectangleInPercent(String key, String rectangle) {
        List<String> sides =
                Stream.of(rectangle.split(",", -1)).map(String::strip).toList();
        List<String> plain = sides.stream().filter(side -> !side.endsWith("%")).toList();
        if (plain.stream().allMatch(side -> Double.parseDouble(side) <= 1)
                && plain.stream().anyMatch(side -> side.contains("."))) {
            return sides.stream()
                    .map(side -> side.endsWith("%")
                            ? side
                            : new BigDecimal(side).movePointRight(2).toPlainString() + "%")
                    .collect(Collectors.joining(","));
        }
        if (sides.stream().skip(2).anyMatch(side -> !side.endsWith("%") && Double.parseDouble(side) < 1)) {
            throw Settings.invalid(
                    key, rectangle, "fractions for all four numbers, or percent beside pixels, such as 50%");
        }
        return rectangle;
    }

    /** The mask images that these settings name. */
    public List<String> masks() {
        return Stream.concat(shapes(region).stream(), shapes(ignore).stream())
                .filter(shape -> !isRectangle(shape))
                .toList();
    }

    /** Those of the {@link #masks} that are files with the regions of an arena, and no images. */
    public List<String> arenaFiles() {
        return shapes(region).stream().filter(FootageConfig::isArenaFile).toList();
    }

    public static boolean isArenaFile(String shape) {
        return shape.matches("(?is).*\\.ya?ml");
    }

    /** Whether the user chose frames or pixels. */
    public boolean restricts() {
        return fps > 0 || !(start + end + region + ignore).isEmpty();
    }

    /** These settings for the frames from {@code first} to before {@code after}. */
    public FootageConfig between(int first, int after) {
        return Settings.with(this, Map.of("start", first + "f", "end", after + "f"));
    }

    /** These settings for the first frame alone. A probe then lists the other frames without decoding them. */
    public FootageConfig forListing() {
        return between(0, 1);
    }

    /** These settings at so many frames a second. */
    public FootageConfig at(double rate) {
        return Settings.with(this, Map.of("fps", rate));
    }

    /** These settings for a channel and a slice of a stack. */
    public FootageConfig inPlane(int otherChannel, int otherSlice) {
        return Settings.with(this, Map.of("channel", otherChannel, "slice", otherSlice));
    }

    public FootageConfig inMirror() {
        return Settings.with(this, Map.of("mirrored", true));
    }

    public FootageConfig withoutToneMap() {
        return Settings.with(this, Map.of("toneMap", false));
    }

    public FootageConfig withoutAutoStride() {
        return Settings.with(this, Map.of("autoStride", false));
    }
}
