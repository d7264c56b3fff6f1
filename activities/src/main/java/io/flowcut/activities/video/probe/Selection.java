package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;

/** Turns what the user chose of a video into its frames and pixels, and refuses a choice that the video does not have. */
public record Selection(VideoSource source, ArtifactStore store) {
    /** Time stamps are rounded, in some containers to milliseconds. */
    private static final double ROUNDING = 0.001;

    private static final int FAR_BEYOND = 100;

    private FlowCutException refusal(String cause) {
        return FlowCutException.badInput(Location.of(source.uri()), cause);
    }

    /** The frames to label. An end after that of the video is no error: videos of one run differ in length. */
    LabelledFrames frames(VideoIndex index) {
        FootageConfig settings = source.settings();
        int frames = index.frames();
        IntToDoubleFunction seconds = index.seconds();
        int first = frameAt(settings.start(), frames, seconds);
        int end = settings.end().isEmpty() ? frames : frameAt(settings.end(), frames, seconds);
        if (first >= end) {
            String from = settings.start().isEmpty() ? "0" : settings.start();
            String to = settings.end().isEmpty() ? "the end" : settings.end();
            String last = String.format(Locale.ROOT, "%.2f seconds", seconds.applyAsDouble(frames - 1));
            throw refusal("there is no frame from " + from + " to " + to + "; the video has " + frames
                    + " frames, the last at " + last + (index.hasTimes() ? "" : "; " + FrameClock.ASSUMPTION));
        }
        return new FrameSampler(new LabelledFrames(first, end, 1), seconds, settings.fps()).process();
    }

    /** An end so far beyond the video that it probably has another unit, such as milliseconds. */
    Optional<String> doubtfulEnd(VideoIndex index) {
        String end = source.settings().end();
        if (end.isEmpty() || index.frames() < 2) {
            return Optional.empty();
        }
        double length =
                FootageConfig.isFrame(end) ? index.frames() : index.seconds().applyAsDouble(index.frames() - 1);
        return FootageConfig.value(end) > FAR_BEYOND * length
                ? Optional.of("the end " + end + " is more than " + FAR_BEYOND
                        + " times its length, and so has no effect; times are read as seconds")
                : Optional.empty();
    }

    /** Labelled frames a second, on average. */
    static double rate(LabelledFrames labelled, IntToDoubleFunction seconds) {
        double time = seconds.applyAsDouble(labelled.end() - 1) - seconds.applyAsDouble(labelled.first());
        return (time > 0 ? (labelled.end() - 1 - labelled.first()) / time : VideoIndex.USUAL_RATE) / labelled.step();
    }

    private int frameAt(String time, int frames, IntToDoubleFunction seconds) {
        if (FootageConfig.isTimecode(time)) {
            long frame = Timecode.parse(time)
                    .frameIn(frames, seconds)
                    .orElseThrow(() -> refusal("the timecode " + time
                            + " does not fit its frame rate, or that rate varies; give seconds or a frame number"));
            return (int) Math.min(frames, frame);
        }
        double value = FootageConfig.value(time);
        if (FootageConfig.isFrame(time)) {
            return (int) Math.min(frames, value);
        }
        return Bisection.count(frames, frame -> seconds.applyAsDouble(frame) < value - ROUNDING);
    }

    /** Each of the labelled frames by itself, with the pixels to label. */
    View.Layout layout(LabelledFrames labelled, FrameSize size) {
        return layout(labelled, size, new Box(0, 0, size.width(), size.height()));
    }

    /** @param image the part of the frame that is no bar */
    View.Layout layout(LabelledFrames labelled, FrameSize size, Box image) {
        Box region = image;
        Rle ignored = null;
        if (!(source.settings().region() + source.settings().ignore()).isEmpty()) {
            BinaryMask wanted = pixels(size).cut(image);
            Box box = wanted.box()
                    .filter(some -> Math.min(some.width(), some.height()) >= FrameSize.SMALLEST)
                    .orElseThrow(() -> refusal("nothing is left to label of its " + size + " pixels; a region needs "
                            + FrameSize.SMALLEST + " each way that are not ignored"));
            region = box.moved(image.left(), image.top());
            Rle outside = Rle.encode(wanted.cut(box)).inverted();
            ignored = outside.area() == 0 ? null : outside;
        }
        int[] frames = labelled.frames().toArray();
        return new View.Layout(frames, labelled, size.width(), size.height(), region, ignored, List.of());
    }

    /** The regions that the user gave, as disjoint masks of a view; all of it where there are none. An earlier one has what two share. */
    public static List<Rle> regions(VideoInfo view, ArtifactStore store) {
        Selection selection = new Selection(view.source(), store);
        View place = View.ofView(view, store);
        List<Rle> regions = new ArrayList<>();
        for (Rle region : selection.regions(place.frameSize())) {
            Rle own = place.inView(region).without(regions);
            if (own.area() > 0) {
                regions.add(own);
            }
        }
        return regions.isEmpty() ? List.of(Rle.full(view.width(), view.height())) : regions;
    }

    /** The regions that the user gave, in their order, as masks of the whole video. They may overlap. */
    public static List<Rle> regionsOfWhole(VideoInfo video, ArtifactStore store) {
        return new Selection(video.source(), store).regions(new FrameSize(video.width(), video.height()));
    }

    private List<Rle> regions(FrameSize size) {
        List<Rle> regions = new ArrayList<>();
        for (String shape : FootageConfig.shapes(source.settings().region())) {
            BinaryMask mask = BinaryMask.empty(size.width(), size.height());
            paint(shape, mask, 1);
            regions.add(Rle.encode(mask));
        }
        return regions;
    }

    /** The pixels that are outside the region, or are to be ignored. */
    public Rle leftOut(FrameSize size) {
        return Rle.encode(pixels(size)).inverted();
    }

    private BinaryMask pixels(FrameSize size) {
        BinaryMask wanted = BinaryMask.empty(size.width(), size.height());
        List<String> region = FootageConfig.shapes(source.settings().region());
        Arrays.fill(wanted.pixels(), (byte) (region.isEmpty() ? 1 : 0));
        region.forEach(shape -> paint(shape, wanted, 1));
        FootageConfig.shapes(source.settings().ignore()).forEach(shape -> paint(shape, wanted, 0));
        return wanted;
    }

    private void paint(String shape, BinaryMask mask, int value) {
        FrameSize size = new FrameSize(mask.width(), mask.height());
        if (FootageConfig.isRectangle(shape)) {
            double x = FootageConfig.side(shape, 0, size.width());
            double y = FootageConfig.side(shape, 1, size.height());
            Box area = Box.between(
                    (int) Math.round(x),
                    (int) Math.round(y),
                    (int) Math.round(x + FootageConfig.side(shape, 2, size.width())),
                    (int) Math.round(y + FootageConfig.side(shape, 3, size.height())));
            if (!area.meets(new Box(0, 0, size.width(), size.height()))) {
                throw refusal("the rectangle " + shape + " has none of its " + size + " pixels");
            }
            View.paint(area, mask, value);
            return;
        }
        Map<String, ArtifactRef> masks = source.choice().orElseThrow().masks();
        Rle drawn = StoredJson.read(store, Objects.requireNonNull(masks.get(shape)), Rle.class);
        FrameSize drawnSize = new FrameSize(drawn.width(), drawn.height());
        if (!drawnSize.equals(size)) {
            throw refusal("the mask " + shape + " has " + drawnSize + " pixels, but the video has " + size);
        }
        drawn.paint(mask.pixels(), (byte) value);
    }
}
