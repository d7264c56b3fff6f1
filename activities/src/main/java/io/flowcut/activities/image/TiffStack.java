package io.flowcut.activities.image;

import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** What the pages of a TIFF file are: frames, channels and slices, as ImageJ, OME or tifffile describe them. Without a description, each is a frame. */
public final class TiffStack {
    /** The tag that gives the slices within one page. */
    private static final int IMAGE_DEPTH = 32997;

    private final Tiff tiff;
    private final Tiff.Tags first;
    private final List<String> warnings = new ArrayList<>();
    private final TiffPages own;

    /** By the indices that the axes give their planes. */
    private final SortedMap<Long, Page> pages = new TreeMap<>();

    private Axes axes;
    private Calibration calibration;
    private Map<Position, Double> stamps = Map.of();
    private Optional<ArrayShape> shape = Optional.empty();

    /** What a page shows, each from 0. */
    public record Position(int channel, int slice, long frame) {}

    /**
     * @param file the name of another file of an OME set; empty for the one that was opened
     * @param place as {@link Tiff} takes it
     */
    public record Page(String file, long place) {}

    /** Takes the pages of this file in their order, and refuses only what has no first page. */
    private TiffStack(Tiff tiff, int most, Runnable alive) {
        this.tiff = tiff;
        first = tiff.tags(tiff.first());
        String text = first.description();
        if (isImageJ()) {
            axes = imageJAxes("");
            calibration = Calibration.ofImageJ(first, imageJEntries());
        } else if (OmeXml.isOne(text)) {
            OmeXml.Series series = OmeXml.firstOf(text);
            axes = series.axes(samples());
            calibration = Calibration.ofOme(series.pixels());
        } else {
            shape = Optional.of(new ArrayShape(text, (long) size().width() * size().height() * samples()));
            axes = shape.get().axes();
            calibration = Calibration.ofTags(first);
        }
        own = new TiffPages(tiff, first, most, alive);
        warnings.addAll(own.warnings());
        long[] places = own.places();
        if (places.length == 1
                && !OmeXml.isOne(text)
                && first.whole(TIFF.TAG_COMPRESSION, 1) == 1
                && first.bytes() > 0) {
            // Above 4 GB, ImageJ writes the pixels of all pages behind one directory.
            long room = (tiff.size() - first.whole(TIFF.TAG_STRIP_OFFSETS, tiff.size())) / first.bytes();
            places = LongStream.range(0, Math.max(1, Math.min(most, Math.min(room, axes.planes()))))
                    .map(page -> -page * first.bytes())
                    .toArray();
        }
        for (long place : places) {
            pages.put((long) pages.size(), new Page("", place));
        }
    }

    /** A copy, which {@link #describe} may change. */
    private TiffStack(TiffStack other) {
        tiff = other.tiff;
        first = other.first;
        own = other.own;
        axes = other.axes;
        calibration = other.calibration;
        shape = other.shape;
        warnings.addAll(other.warnings);
        pages.putAll(other.pages);
    }

    /**
     * The stack as its metadata describe it.
     *
     * @param folder has the other files of an OME set
     * @param alive run for each page of these
     * @throws FlowCutException of type BadInput when its pages are not one series, or nothing tells which are frames
     */
    public TiffStack described(OmeSet.Folder folder, Runnable alive) {
        TiffStack stack = new TiffStack(this);
        stack.describe(folder, alive);
        return stack;
    }

    /**
     * The stack as earlier releases read it: this file alone, with its pages in the usual order of its axes. Labels that were made then belong
     * to these frames.
     */
    public static TiffStack inFileOrder(Tiff tiff, Runnable alive) {
        return new TiffStack(tiff, Integer.MAX_VALUE, alive);
    }

    /** Whether a file has several frames. It takes a look at its first pages only. */
    public static boolean isStack(Tiff tiff) {
        try {
            TiffStack start = new TiffStack(tiff, 3, () -> {});
            int pages = start.pages.size();
            boolean volume = start.first.whole(IMAGE_DEPTH, 1) > 1;
            return volume || (pages > 1 && (start.axes.frames() > 1 || pages > start.axes.planes()));
        } catch (FlowCutException e) {
            // What is wrong with it is said when it is read as an image.
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return false;
        }
    }

    /** The channels of a file that is one frame. */
    public static int channelsOfImage(Tiff tiff) {
        TiffStack start = new TiffStack(tiff, 2, () -> {});
        return start.own.places().length > 1 && start.axes.frames() == 1 ? start.channels() : 1;
    }

    /** What a file states by itself, without the other files of an OME set. */
    public static Calibration calibrationOf(Tiff tiff) {
        return new TiffStack(tiff, 1, () -> {}).calibration;
    }

    /**
     * The content of a file with the channels of one frame, changed so that it begins with one of them.
     *
     * @param channel from 0
     * @throws FlowCutException of type BadInput when it lacks that channel
     */
    public static byte[] beginningWith(String file, byte[] content, int channel) {
        try (Tiff tiff = Tiff.of(file, content)) {
            Page page = inFileOrder(tiff, () -> {}).pages.get((long) channel);
            if (page == null || page.place() <= 0) {
                throw tiff.broken("has no page for channel " + (channel + 1));
            }
            return tiff.beginningAt(page.place(), content);
        }
    }

    private void describe(OmeSet.Folder folder, Runnable alive) {
        if (first.whole(IMAGE_DEPTH, 1) > 1) {
            throw tiff.broken("has several slices in each page (volumetric tiles); save it with a page for each");
        }
        if (isImageJ()) {
            String order = imageJEntries().getOrDefault("order", "").toUpperCase(Locale.ROOT);
            axes = imageJAxes(order.matches("[CZT]{3}") ? order : "");
        } else if (OmeXml.isOne(first.description())) {
            describe(new OmeSet(tiff, first, folder), alive);
        }
        refuse(shape.flatMap(ArrayShape::refusal));
        if (pages.size() < axes.planes()) {
            warnings.add(pages.size() + " of the " + axes.planes() + " pages that the file declares were found");
        }
    }

    private void describe(OmeSet set, Runnable alive) {
        axes = set.axes();
        calibration = set.calibration();
        refuse(set.refusal());
        // Programs that write frame by frame make a series of each.
        if (axes.planes() == 1) {
            return;
        }
        if (pages.size() > axes.planes()) {
            throw tiff.broken("holds several series of images; save each as a file of its own");
        }
        stamps = set.times();
        SortedMap<Long, Page> placed = set.pages(own, alive, warnings);
        // Where a file has all planes, a list that lacks some of them is wrong.
        if (!placed.isEmpty() && (placed.size() >= pages.size() || pages.size() < axes.planes())) {
            pages.clear();
            pages.putAll(placed);
        }
    }

    private void refuse(Optional<String> cause) {
        if (cause.isPresent()) {
            throw tiff.broken(cause.get());
        }
    }

    private boolean isImageJ() {
        return first.description().startsWith("ImageJ=");
    }

    private Map<String, String> imageJEntries() {
        Map<String, String> entries = new HashMap<>();
        first.description()
                .lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> entries.putIfAbsent(parts[0], parts[1].strip()));
        return entries;
    }

    private Axes imageJAxes(String order) {
        Map<String, String> entries = imageJEntries();
        int channels = count(entries, "channels");
        int slices = count(entries, "slices");
        int times = Math.max(count(entries, "frames"), count(entries, "images") / channels / slices);
        return new Axes(order, axis -> axis == 'C' ? channels : axis == 'Z' ? slices : times);
    }

    private static int count(Map<String, String> entries, String key) {
        return Math.max(1, (int) Units.number(entries.getOrDefault(key, "")));
    }

    /** The frames of one channel and slice, both from 0, in their order. */
    public Map<Position, Page> frames(int channel, int slice) {
        Map<Position, Page> frames = new LinkedHashMap<>();
        pages.forEach((index, page) -> {
            Position position = axes.at(index);
            if (position.channel() == channel && position.slice() == slice) {
                frames.put(position, page);
            }
        });
        return frames;
    }

    /** @param frames some of its own, at least one */
    public FrameTimes times(List<Position> frames) {
        return FrameTimes.of(frames, stamps, calibration.interval());
    }

    /** Those that have pages of their own. */
    public int channels() {
        return axes.length('C');
    }

    /** The values of a pixel in a page: 3 for colours. */
    public int samples() {
        return first.samples();
    }

    public int slices() {
        return axes.slices();
    }

    public FrameSize size() {
        return first.size();
    }

    public Calibration calibration() {
        return calibration;
    }

    /** What was assumed of its axes, where the file does not name them. */
    public Optional<String> guess() {
        boolean appended = axes.planes() > 1 && pages.size() > axes.planes();
        String further = "the " + (pages.size() - axes.planes()) + " pages after the " + axes.planes()
                + " that it declares are read as further frames, although they may be another series";
        return shape.flatMap(ArrayShape::guess).or(() -> Optional.of(further).filter(any -> appended));
    }

    /** What is missing or damaged of its pages. */
    public List<String> warnings() {
        return warnings;
    }
}
