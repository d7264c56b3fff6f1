package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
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
import java.util.Objects;
import java.util.function.IntToDoubleFunction;

/** Turns what the user chose of a video into its frames and pixels, and refuses a choice that the video does not have. */
public final class Selection {
    /** Time stamps are rounded, in some containers to milliseconds. */
    private static final double ROUNDING = 0.001;

    private final VideoSource.Choice choice;
    private final FootageConfig settings;
    private final ArtifactStore store;
    private final String file;

    Selection(VideoSource source, ArtifactStore store) {
        choice = source.choice().orElse(VideoSource.Choice.DEFAULT);
        settings = choice.settings();
        this.store = store;
        file = Location.of(source.uri()).toString();
    }

    FootageConfig settings() {
        return settings;
    }

    /**
     * The frames to label. An end after that of the video is no error: videos of one run differ in length.
     *
     * @param seconds the time of each frame
     */
    LabelledFrames frames(int frames, IntToDoubleFunction seconds) {
        int first = frameAt(settings.start(), frames, seconds);
        int end = settings.end().isEmpty() ? frames : frameAt(settings.end(), frames, seconds);
        if (first >= end) {
            throw FlowCutException.badInput(
                    file,
                    String.format(
                            Locale.ROOT,
                            "no frame lies from %s to %s; the video has %d frames, the last at %.2f seconds",
                            settings.start().isEmpty() ? "0" : settings.start(),
                            settings.end().isEmpty() ? "the end" : settings.end(),
                            frames,
                            seconds.applyAsDouble(frames - 1)));
        }
        return new FrameSampler(first, end, seconds, settings.fps()).process();
    }

    /** Labelled frames a second, on average. */
    static double rate(LabelledFrames labelled, IntToDoubleFunction seconds) {
        double time = seconds.applyAsDouble(labelled.end() - 1) - seconds.applyAsDouble(labelled.first());
        return (time > 0 ? (labelled.end() - 1 - labelled.first()) / time : VideoIndex.USUAL_RATE) / labelled.step();
    }

    private static int frameAt(String time, int frames, IntToDoubleFunction seconds) {
        double value = FootageConfig.value(time);
        if (FootageConfig.isFrame(time)) {
            return (int) Math.min(frames, value);
        }
        return Bisection.count(frames, frame -> seconds.applyAsDouble(frame) < value - ROUNDING);
    }

    /**
     * Each of the labelled frames by itself, with the pixels to label.
     *
     * @param image the part of the frame that is no bar
     */
    View.Layout layout(LabelledFrames labelled, FrameSize size, Box image) {
        Box region = image;
        Rle ignored = null;
        if (!(settings.region() + settings.ignore()).isEmpty()) {
            BinaryMask wanted = pixels(size).cut(image);
            Box box = wanted.box()
                    .filter(some -> Math.min(some.width(), some.height()) >= FrameSize.SMALLEST)
                    .orElseThrow(() -> FlowCutException.badInput(
                            file,
                            "nothing is left to label of its " + size + " pixels; a region needs " + FrameSize.SMALLEST
                                    + " each way that are not ignored"));
            region = new Box(image.left() + box.left(), image.top() + box.top(), box.width(), box.height());
            ignored = Rle.encode(wanted.cut(box)).inverted();
        }
        return new View.Layout(
                labelled.frames().toArray(),
                labelled,
                size.width(),
                size.height(),
                region,
                ignored == null || ignored.area() == 0 ? null : ignored,
                List.of());
    }

    /** The regions that the user gave, as disjoint masks of a view; all of it where there are none. An earlier one has what two share. */
    public static List<Rle> regions(VideoInfo view, ArtifactStore store) {
        Selection selection = new Selection(view.source(), store);
        View place = View.ofView(view, store);
        List<Rle> regions = new ArrayList<>();
        for (String shape : FootageConfig.shapes(selection.settings.region())) {
            BinaryMask mask = BinaryMask.empty(
                    place.frameSize().width(), place.frameSize().height());
            selection.paint(shape, mask, 1);
            Rle own = place.inView(Rle.encode(mask)).without(regions);
            if (own.area() > 0) {
                regions.add(own);
            }
        }
        return regions.isEmpty() ? List.of(Rle.full(view.width(), view.height())) : regions;
    }

    private BinaryMask pixels(FrameSize size) {
        BinaryMask wanted = BinaryMask.empty(size.width(), size.height());
        List<String> region = FootageConfig.shapes(settings.region());
        Arrays.fill(wanted.pixels(), (byte) (region.isEmpty() ? 1 : 0));
        region.forEach(shape -> paint(shape, wanted, 1));
        FootageConfig.shapes(settings.ignore()).forEach(shape -> paint(shape, wanted, 0));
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
            if (area.within(new Box(0, 0, size.width(), size.height())).area() == 0) {
                throw FlowCutException.badInput(
                        file, "the rectangle " + shape + " has none of its " + size + " pixels");
            }
            View.paint(area, mask, value);
            return;
        }
        Rle drawn = StoredJson.read(store, Objects.requireNonNull(choice.masks().get(shape)), Rle.class);
        if (drawn.width() != size.width() || drawn.height() != size.height()) {
            throw FlowCutException.badInput(
                    file,
                    "the mask " + shape + " has " + drawn.width() + "x" + drawn.height() + " pixels, but the video has "
                            + size);
        }
        drawn.paint(mask.pixels(), (byte) value);
    }
}
