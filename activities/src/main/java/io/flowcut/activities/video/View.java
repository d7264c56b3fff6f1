package io.flowcut.activities.video;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage.Overlay;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The frames and pixels of a video that are worked on, and the way back from them to the original. A frame of the view stands for
 * a span of frames, which all get its masks: itself, its repeats, the idle frames after it, and its neighbours in slow motion. Not thread-safe.
 */
public final class View {
    private final int[] places;
    private final Layout layout;
    private List<Box> covered = List.of();
    private Optional<Rle> hidden;

    /**
     * How a view lies in its video.
     *
     * @param starts the first frame of each span, ascending
     * @param width of the whole frame, as the height
     * @param region what is cropped from it
     * @param ignored the pixels of the region that the user left out; null where there are none
     * @param mirrored whether the view shows the region with left and right exchanged; {@code ignored} and the overlays lie as in the video
     */
    public record Layout(
            int[] starts,
            LabelledFrames labelled,
            int width,
            int height,
            Box region,
            @Nullable Rle ignored,
            List<Overlay> overlays,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean mirrored) {

        /** One that is not mirrored. */
        public Layout(
                int[] starts,
                LabelledFrames labelled,
                int width,
                int height,
                Box region,
                @Nullable Rle ignored,
                List<Overlay> overlays) {
            this(starts, labelled, width, height, region, ignored, overlays, /* mirrored= */ false);
        }

        /** All frames and pixels, in spans that begin at these frames. */
        static Layout whole(int[] starts, int frames, int width, int height) {
            return new Layout(
                    starts, LabelledFrames.all(frames), width, height, new Box(0, 0, width, height), null, List.of());
        }

        public Layout with(int[] otherStarts, List<Overlay> otherOverlays) {
            return new Layout(otherStarts, labelled, width, height, region, ignored, otherOverlays, mirrored);
        }

        public Layout inMirror() {
            return new Layout(starts, labelled, width, height, region, ignored, overlays, /* mirrored= */ true);
        }

        public boolean hasAllPixels() {
            return region.area() == (long) width * height && ignored == null && overlays.isEmpty();
        }
    }

    public View(int[] places, Layout layout) {
        this.places = places;
        this.layout = layout;
        hidden = Optional.ofNullable(layout.ignored());
    }

    /** @param video the whole video */
    public static View of(VideoInfo video, ArtifactStore store) {
        if (video.distinct().isEmpty()) {
            int[] all = IntStream.range(0, video.frames()).toArray();
            return new View(all, Layout.whole(all, all.length, video.width(), video.height()));
        }
        VideoIndex index = RecentArtifacts.index(store, video.distinct().get().index());
        return ((VideoIndex.Distinct) index).view(video);
    }

    /** @param view the view as a video of its own */
    public static View ofView(VideoInfo view, ArtifactStore store) {
        return RecentArtifacts.index(store, view.index()) instanceof VideoIndex.Distinct distinct
                ? distinct.view(view)
                : of(view, store);
    }

    public LabelledFrames labelled() {
        return layout.labelled();
    }

    /** The rectangle of the whole frame that the view shows. */
    public Box region() {
        return layout.region();
    }

    public FrameSize frameSize() {
        return new FrameSize(layout.width(), layout.height());
    }

    Layout layout() {
        return layout;
    }

    public int frames() {
        return places.length;
    }

    /** The index in the whole video of a frame of the view. */
    public int place(int frame) {
        return places[frame];
    }

    /** The first frame of its span. */
    public int start(int frame) {
        return layout.starts()[frame];
    }

    /** The frame of the view that stands for a labelled frame of the whole video. */
    public int at(int wholeFrame) {
        return Bisection.lastAtOrBefore(layout.starts(), wholeFrame);
    }

    /** The labelled frames of its span. */
    public IntStream span(int frame) {
        LabelledFrames labelled = layout.labelled();
        int end = frame + 1 < places.length ? start(frame + 1) : labelled.end();
        return IntStream.range(labelled.before(start(frame)), labelled.before(end))
                .map(labelled::frame);
    }

    /** The pixels of a frame of the view that are neither ground nor object; the same object for as long as they are the same. */
    Optional<Rle> hidden(int frame) {
        Box region = layout.region();
        List<Box> now = layout.overlays().stream()
                .filter(overlay -> overlay.first() <= places[frame] && places[frame] < overlay.end())
                .map(overlay -> overlay.area().within(region).moved(-region.left(), -region.top()))
                .toList();
        if (!now.equals(covered)) {
            covered = now;
            Rle ignored = layout.ignored();
            BinaryMask mask = ignored == null ? BinaryMask.empty(region.width(), region.height()) : ignored.decode();
            now.forEach(area -> paint(area, mask, 1));
            hidden = Optional.of(Rle.encode(mask)).filter(some -> some.area() > 0);
        }
        return hidden;
    }

    /** Sets the pixels of a mask that lie in an area. */
    public static void paint(Box area, BinaryMask mask, int value) {
        Box inside = area.within(new Box(0, 0, mask.width(), mask.height()));
        for (int y = inside.top(); y < inside.bottom() && inside.width() > 0; y++) {
            Arrays.fill(
                    mask.pixels(), y * mask.width() + inside.left(), y * mask.width() + inside.right(), (byte) value);
        }
    }

    /** The masks of a frame of the view, without those that lie mostly on hidden pixels. */
    public FrameObjects visible(FrameObjects frame) {
        List<FrameObject> objects = new ArrayList<>(frame.objects());
        hidden(frame.frame())
                .map(this::turned)
                .ifPresent(pixels -> objects.removeIf(one -> one.mask().liesMostlyIn(pixels)));
        return new FrameObjects(frame.frame(), frame.width(), frame.height(), objects, frame.partial());
    }

    /** The pixels of a labelled frame of the whole video that were looked at; empty where these are all. */
    public Optional<Rle> lookedAt(int wholeFrame) {
        if (layout.hasAllPixels()) {
            return Optional.empty();
        }
        Box region = layout.region();
        return Optional.of(inWhole(Rle.full(region.width(), region.height()), at(wholeFrame)));
    }

    /** The pixels of the whole frame that are outside the region or ignored, in all frames; empty where there are none. */
    public Optional<Rle> leftOut() {
        Box region = layout.region();
        Rle ignored = layout.ignored();
        Rle inside = ignored == null ? Rle.full(region.width(), region.height()) : ignored.inverted();
        return Optional.of(placed(inside).inverted()).filter(pixels -> pixels.area() > 0);
    }

    /** A mask in a frame of the view as one in the whole frame. It has no hidden pixels. */
    public Rle inWhole(Rle mask, int frame) {
        Rle inRegion = turned(mask);
        return layout.hasAllPixels()
                ? inRegion
                : placed(hidden(frame).map(inRegion::without).orElse(inRegion));
    }

    /** From the view to its region of the video, or back. */
    private Rle turned(Rle mask) {
        return layout.mirrored() ? mask.mirrored() : mask;
    }

    private Rle placed(Rle mask) {
        return mask.placed(layout.region().left(), layout.region().top(), layout.width(), layout.height());
    }

    /**
     * A track through a shot of this view as one through the whole video; empty where all of it is hidden.
     *
     * @param first the frame of the view at which the shot begins
     */
    public Optional<Track> inWhole(Track track, int first, MaskSpill spill) {
        MaskSpill.Builder whole = spill.builder();
        for (TrackMask mask : track.masks()) {
            Rle pixels = inWhole(mask.mask(), first + mask.frame());
            if (pixels.area() > 0 || mask.mask().area() == 0) {
                int place = place(first + mask.frame());
                TrackMask own = mask.with(pixels);
                span(first + mask.frame())
                        .forEach(frame -> whole.add((frame == place ? own : own.filledIn()).inFrame(frame)));
            }
        }
        return Optional.of(whole.build())
                .filter(all -> !all.isEmpty())
                .map(all -> new Track(track.id(), track.score(), all, track.named(), track.parent()));
    }

    /** A segment of this view with the frame indices and the pixels of the whole video. */
    public Segment inWhole(Segment segment) {
        List<Integer> shown = segment.frames();
        List<Segment.SegmentObject> placed = new ArrayList<>();
        for (Segment.SegmentObject object : segment.objects()) {
            List<Rle> masks = IntStream.range(0, shown.size())
                    .mapToObj(i -> inWhole(object.masks().get(i), shown.get(i)))
                    .toList();
            placed.add(new Segment.SegmentObject(object.score(), masks, object.category()));
        }
        return renumbered(new Segment(shown, placed));
    }

    /** A segment of this view with the frame indices of the whole video, and with its pixels unchanged. */
    public Segment renumbered(Segment segment) {
        return new Segment(segment.frames().stream().map(this::place).toList(), segment.objects());
    }

    /** A mask of the whole frame as one of the view. */
    public Rle inView(Rle mask) {
        Box region = layout.region();
        return turned(
                region.area() == (long) layout.width() * layout.height()
                        ? mask
                        : Rle.encode(mask.decode().cut(region)));
    }

    /** A track of the whole video as one of the view. */
    public Track inView(Track track, MaskSpill spill) {
        MaskSpill.Builder masks = spill.builder();
        int last = -1;
        for (TrackMask mask : track.masks()) {
            int frame = at(mask.frame());
            if (frame > last) {
                boolean filled = mask.filled() && mask.frame() == place(frame);
                masks.add(new TrackMask(frame, inView(mask.mask()), mask.score(), filled, mask.doubtful()));
                last = frame;
            }
        }
        return new Track(track.id(), track.score(), masks.build(), track.named());
    }
}
