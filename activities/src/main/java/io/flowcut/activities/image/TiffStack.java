package io.flowcut.activities.image;

import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** What the pages of a TIFF file are: frames, channels and slices, as ImageJ, OME or tifffile describe them. Without a description, each is a frame. */
public final class TiffStack {
    private static final Map<String, Double> SECONDS = Map.of(
            "ms", 1e-3, "msec", 1e-3, "us", 1e-6, "usec", 1e-6, "s", 1.0, "sec", 1.0, "min", 60.0, "h", 3600.0, "hr",
            3600.0, "hour", 3600.0);
    private static final Map<String, Double> MICROMETRES =
            Map.of("nm", 1e-3, "um", 1.0, "micron", 1.0, "mm", 1e3, "cm", 1e4, "m", 1e6);

    private final Tiff tiff;
    private final Tiff.Tags first;
    private final List<String> warnings = new ArrayList<>();

    /** The lengths of C, Z and T, the one that changes from page to page first. */
    private final Map<Character, Integer> axes = new LinkedHashMap<>();

    private long[] pages;
    private char time = 'T';
    private double interval;
    private double pixelSize;

    /**
     * @param alive run for each page
     * @throws FlowCutException of type BadInput when the file is damaged, or its pages are not one series
     */
    public TiffStack(Tiff tiff, Runnable alive) {
        this(tiff, Integer.MAX_VALUE, alive);
        if (isOme() && pages.length > declared() && declared() > 1) {
            throw tiff.broken("holds several series of images; save each as a file of its own");
        }
        if (pages.length < declared()) {
            Set<String> files = Set.copyOf(all(first.description(), "FileName=\"([^\"]*)"));
            if (channels() * slices() > 1 && files.size() > 1) {
                throw tiff.broken("holds a part of a set of OME files; save the channel that you need as one stack");
            }
            warnings.add(pages.length + " of the " + declared() + " pages that the file declares were found");
        }
    }

    private TiffStack(Tiff tiff, int most, Runnable alive) {
        this.tiff = tiff;
        first = tiff.tags(tiff.first());
        // Inches are what programs write that know no size.
        calibrate(first.whole(TIFF.TAG_RESOLUTION_UNIT, 2) == 3 ? "cm" : "");
        String text = first.description();
        if (text.startsWith("ImageJ=")) {
            readImageJ(text);
        } else if (isOme()) {
            readOme(find(text, "<(?:\\w+:)?Pixels(\\s[^>]*)").orElse(""));
        } else {
            readShape(text);
        }
        "CZT".chars().forEach(axis -> axes.putIfAbsent((char) axis, 1));
        // ImageJ calls the pages of any stack slices, until it is told otherwise.
        time = length('T') == 1 && length('Z') > 1 ? 'Z' : 'T';
        pages = walk(most, alive);
        if (pages.length == 1 && !isOme() && first.whole(TIFF.TAG_COMPRESSION, 1) == 1 && first.bytes() > 0) {
            // Above 4 GB, ImageJ writes the pixels of all pages behind one directory.
            long room = (tiff.size() - first.whole(TIFF.TAG_STRIP_OFFSETS, tiff.size())) / first.bytes();
            pages = LongStream.range(0, Math.max(1, Math.min(most, Math.min(room, declared()))))
                    .map(page -> -page * first.bytes())
                    .toArray();
        }
    }

    /** Whether a file has several frames. It takes a look at its first pages only. */
    public static boolean isStack(Tiff tiff) {
        try {
            TiffStack start = new TiffStack(tiff, 3, () -> {});
            return start.pages.length > 1 && (start.length(start.time) > 1 || start.pages.length > start.declared());
        } catch (FlowCutException e) {
            // What is wrong with it is said when it is read as an image.
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return false;
        }
    }

    /** The pages that have the size of the first. Others are its thumbnails. */
    private long[] walk(int most, Runnable alive) {
        LongStream.Builder found = LongStream.builder();
        Set<Long> seen = new HashSet<>();
        int others = 0;
        try {
            for (long page = tiff.first(); page != 0 && seen.size() < most && seen.add(page); page = tiff.next(page)) {
                Tiff.Tags tags = tiff.tags(page);
                if (tags.size().equals(size()) && tags.bytes() == first.bytes()) {
                    found.add(page);
                } else if (tags.whole(TIFF.TAG_SUBFILE_TYPE, 0) % 2 == 0) {
                    others++;
                }
                alive.run();
            }
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            warnings.add("the file is truncated or damaged after page " + (seen.size() - 1));
        }
        if (others > 0) {
            warnings.add("left out, since their size or depth is not that of the first: " + others + " pages");
        }
        return found.build().toArray();
    }

    private boolean isOme() {
        return first.description().startsWith("<") && first.description().contains("OME");
    }

    private void readImageJ(String text) {
        axes.put('C', count(text, "\nchannels=(\\d+)"));
        axes.put('Z', count(text, "\nslices=(\\d+)"));
        int images = count(text, "\nimages=(\\d+)");
        axes.put('T', Math.max(count(text, "\nframes=(\\d+)"), images / length('C') / length('Z')));
        interval = number(text, "\nfinterval=(.*)")
                * unit(SECONDS, find(text, "\ntunit=(.*)").orElse("s"));
        find(text, "\nunit=(.*)").ifPresent(this::calibrate);
    }

    private void calibrate(String unit) {
        double x = first.number(TIFF.TAG_X_RESOLUTION, 0);
        setPixel(unit(MICROMETRES, unit) / x, unit(MICROMETRES, unit) / first.number(TIFF.TAG_Y_RESOLUTION, x));
    }

    /** A pixel that is not square has no one size. */
    private void setPixel(double width, double height) {
        pixelSize = Math.abs(width - height) < 0.01 * width ? width : 0;
    }

    private void readOme(String pixels) {
        String order = find(pixels, "DimensionOrder=.XY([CZT]{3})").orElse("CZT");
        order.chars().forEach(axis -> axes.put((char) axis, count(pixels, "\\sSize" + (char) axis + "=.(\\d+)")));
        axes.put('C', Math.max(1, length('C') / Math.max(1, samples())));
        interval = quantity(pixels, "TimeIncrement", SECONDS, "s");
        double width = quantity(pixels, "PhysicalSizeX", MICROMETRES, "um");
        setPixel(
                width, pixels.contains("PhysicalSizeY") ? quantity(pixels, "PhysicalSizeY", MICROMETRES, "um") : width);
    }

    private static double quantity(String element, String name, Map<String, Double> units, String usual) {
        return number(element, name + "=.([^\"']*)")
                * unit(units, find(element, name + "Unit=.([^\"']*)").orElse(usual));
    }

    /** tifffile notes the shape of its array, and perhaps the axes. Those without a name are taken in ImageJ's order. */
    private void readShape(String text) {
        List<Integer> shape = all(find(text, "^\\{.*\"shape\": *\\[([^\\]]*)").orElse(""), "(\\d{1,9})").stream()
                .map(Integer::valueOf)
                .toList();
        int above = shape.size();
        for (long pixels = 1; above > 0 && pixels < (long) size().width() * size().height() * samples(); ) {
            pixels *= shape.get(--above);
        }
        String names = find(text, "\"axes\": *\"(\\w*)").orElse("");
        List<Integer> longer =
                IntStream.range(0, above).filter(i -> shape.get(i) > 1).boxed().toList();
        for (int k = longer.size() - 1; k >= 0; k--) {
            int i = longer.get(k);
            boolean named = i < names.length() && "CZT".indexOf(names.charAt(i)) >= 0;
            char axis = named ? names.charAt(i) : k == 0 ? 'T' : k == longer.size() - 1 ? 'C' : 'Z';
            axes.merge(axis, shape.get(i), (one, other) -> one * other);
        }
    }

    private static List<String> all(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        return matcher.results().map(found -> found.group(1)).toList();
    }

    private static Optional<String> find(String text, String pattern) {
        return all(text, pattern).stream().findFirst();
    }

    /** 0 where there is none. */
    private static double number(String text, String pattern) {
        String found = find(text, pattern).orElse("").strip();
        return found.matches("\\d+\\.?\\d*([eE][-+]?\\d\\d?)?") ? Double.parseDouble(found) : 0;
    }

    private static int count(String text, String pattern) {
        return (int) Math.max(1, number(text, pattern));
    }

    /** 0 for one that is not known. The sign for micro comes in several spellings. */
    private static double unit(Map<String, Double> units, String name) {
        String ascii = name.strip().replaceFirst("^(\\P{ASCII}+|\\\\u00[Bb]5|&#\\w+;)", "u");
        return units.getOrDefault(ascii.replaceFirst("(?<=micron|hour)s$", ""), 0.0);
    }

    private int length(char axis) {
        return axes.getOrDefault(axis, 1);
    }

    private long declared() {
        return (long) length('C') * length('Z') * length('T');
    }

    /** The places of the frames of one channel and slice, both from 0. Pages that were appended are further frames. */
    public long[] frames(int channel, int slice) {
        long start = 0;
        long step = 1;
        long stride = 1;
        for (char axis : axes.keySet()) {
            step = axis == time ? stride : step;
            start += stride * (axis == time ? 0 : axis == 'C' ? channel : axis == 'Z' ? slice : 0);
            stride *= length(axis);
        }
        LongStream.Builder frames = LongStream.builder();
        for (long frame = 0, page = start; page < pages.length; ) {
            frames.add(pages[(int) page]);
            frame++;
            page = start + frame % length(time) * step + frame / length(time) * stride;
        }
        return frames.build().toArray();
    }

    /** Those that have pages of their own. */
    public int channels() {
        return length('C');
    }

    /** The values of a pixel in a page: 3 for colours. */
    public int samples() {
        return first.samples();
    }

    public int slices() {
        return time == 'Z' ? 1 : length('Z');
    }

    public FrameSize size() {
        return first.size();
    }

    /** Seconds from one frame to the next; 0 where the file does not say. */
    public double interval() {
        return interval;
    }

    /** In micrometres; 0 where the file does not say. */
    public double pixelSize() {
        return pixelSize;
    }

    public List<String> warnings() {
        return warnings;
    }
}
