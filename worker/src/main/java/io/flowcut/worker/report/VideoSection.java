package io.flowcut.worker.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One video as JSON for the player: all at once in the report, and frame by frame in a review. Thread-safe. */
public final class VideoSection {
    /** Images that are packed while the next one is read: nothing else is at work when the page is written. */
    private static final int AHEAD = 3;

    /** Tracks that a report lists, the first ones, besides those in its images. */
    static final int MOST_TRACKS = 2000;

    /** Steps of time in which a report says where a track is seen; its timeline has no more pixels. */
    private static final int MOST_STEPS = 4000;

    /** So many pixels take about three seconds to decode. */
    private static final long COSTLY_PIXELS = 900_000_000;

    private static final int FEWEST_IMAGES = 6;

    private final VideoResult video;
    private final List<Track> tracks;
    private final Map<Integer, String> classes = new HashMap<>();
    private final MasksByFrame<Track> overlays;
    private final View view;
    private final FrameSize size;

    /**
     * @param tracks with the corrections applied
     * @param view belongs to this from now on
     * @param side longer side of an image on the page, in pixels
     */
    public VideoSection(VideoResult video, List<Track> tracks, Corrections corrections, View view, int side) {
        this.view = view;
        this.video = video;
        this.tracks = tracks;
        tracks.stream()
                .filter(track -> VideoTracks.isGiven(video.info(), track))
                .forEach(track -> classes.put(track.id(), givenClass(track)));
        corrections.tracks().forEach(checked -> classes.put(checked.track().id(), checked.category()));
        // An open track may have gone into another one, and left its number to a found one.
        tracks.stream().filter(track -> !Scores.isChecked(track.score())).forEach(track -> classes.remove(track.id()));
        overlays = new MasksByFrame<>(tracks, Track::masks);
        size = new FrameSize(video.info().width(), video.info().height()).within(side);
    }

    /** A class with a score is a model's. */
    private static String givenClass(Track track) {
        return track.named() == null || track.named().score() != null ? Corrections.OBJECT : track.className();
    }

    /** Whether a person checked a track, or gave its masks. */
    public boolean isChecked(Track track) {
        return classes.containsKey(track.id());
    }

    /**
     * At most so many frames, one from each of as many equal parts of a video. That is a key frame where the part has one, since a decoder
     * reaches any other frame only through all frames since the last key frame.
     *
     * @param keyFrames ascending; empty for a video that is no file
     */
    static List<Integer> spread(LabelledFrames labelled, int[] keyFrames, int most) {
        int all = labelled.count();
        int count = Math.min(most, all);
        IntUnaryOperator start = part -> labelled.frame((int) ((long) part * all / count));
        NavigableSet<Integer> keys = new TreeSet<>(Ints.asList(keyFrames));
        return IntStream.range(0, count)
                .mapToObj(part -> keys.subSet(start.applyAsInt(part), start.applyAsInt(part + 1)).stream()
                        .filter(labelled::contains)
                        .findFirst()
                        .orElse(start.applyAsInt(part)))
                .toList();
    }

    /**
     * The most images of a video. One that takes seconds to decode gets no more than it has key frames, since the others would decode all of it again.
     *
     * @param pixels of a frame
     */
    static int affordable(LabelledFrames labelled, int[] keyFrames, long pixels, int most) {
        int keys = (int) IntStream.of(keyFrames).filter(labelled::contains).count();
        boolean costly = pixels * (labelled.end() - labelled.first()) > COSTLY_PIXELS;
        return costly && keys >= FEWEST_IMAGES ? Math.min(most, keys) : most;
    }

    /** The tracks that a report with these frames lists. */
    static List<Track> listed(List<Track> tracks, List<Integer> shown) {
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        BitSet listed = new BitSet();
        listed.set(0, Math.min(MOST_TRACKS, tracks.size()));
        shown.forEach(frame -> masks.at(frame).forEach(seen -> listed.set(seen.index())));
        return listed.stream().mapToObj(tracks::get).toList();
    }

    /** Writes an object with the facts and some frames, of which some images are known already. */
    void write(
            JsonGenerator out, FrameSource frames, List<Integer> images, Map<Integer, String> known, Overview overview)
            throws IOException {
        out.writeStartObject();
        writeFacts(out, (video.info().frames() + MOST_STEPS - 1) / MOST_STEPS, Set.copyOf(images));
        out.writeObjectField("overview", overview);
        out.writeArrayFieldStart("frames");
        Deque<CompletableFuture<String>> ahead = new ArrayDeque<>();
        Iterator<Integer> unread = images.iterator();
        for (int frame : images) {
            while (ahead.size() < AHEAD && unread.hasNext()) {
                int next = unread.next();
                ahead.addLast(
                        known.containsKey(next)
                                ? CompletableFuture.completedFuture(known.get(next))
                                : CompletableFuture.completedFuture(frames.read(next))
                                        .thenApplyAsync(this::dataUri, Thread::startVirtualThread));
            }
            writeFrame(out, frame, frames.name(frame), ahead.removeFirst().join());
        }
        out.writeEndArray();
        out.writeEndObject();
    }

    /** Writes the fields that describe the video and its tracks. */
    public void writeFacts(JsonGenerator out) throws IOException {
        writeFacts(out, 1, Set.of());
    }

    /** Of the frames of a track, it lists the first in each step of so many, and those that are shown. */
    private void writeFacts(JsonGenerator out, int step, Set<Integer> shown) throws IOException {
        VideoInfo info = video.info();
        out.writeStringField("id", info.source().videoId());
        out.writeNumberField("width", size.width());
        out.writeNumberField("height", size.height());
        out.writeNumberField("sourceWidth", info.width());
        out.writeNumberField("sourceHeight", info.height());
        out.writeNumberField("totalFrames", info.frames());
        out.writeObjectField("footage", info.footage());
        out.writeObjectField("shots", video.shots());
        out.writeArrayFieldStart("tracks");
        for (Track track : tracks) {
            writeTrack(out, track, step, shown);
        }
        out.writeEndArray();
    }

    private void writeTrack(JsonGenerator out, Track track, int step, Set<Integer> shown) throws IOException {
        out.writeStartObject();
        out.writeNumberField("id", track.id());
        out.writeNumberField("score", rounded(track.score()));
        if (classes.containsKey(track.id())) {
            out.writeStringField("checked", classes.get(track.id()));
        }
        if (track.named() != null) {
            out.writeObjectField("named", track.named());
        }
        out.writeNumberField("frames", track.masks().size());
        out.writeArrayFieldStart("seen");
        int listed = -1;
        for (TrackMask mask : track.masks()) {
            if (mask.frame() / step == listed && !shown.contains(mask.frame())) {
                continue;
            }
            listed = mask.frame() / step;
            out.writeStartArray();
            out.writeNumber(mask.frame());
            out.writeNumber(rounded(mask.score()));
            if (mask.filled()) {
                out.writeBoolean(true);
            }
            out.writeEndArray();
        }
        out.writeEndArray();
        out.writeEndObject();
    }

    /** Writes an object with the image and the masks of one frame. */
    public void writeFrame(JsonGenerator out, FrameSource frames, int frame) throws IOException {
        writeFrame(out, frame, frames.name(frame), dataUri(frames.read(frame)));
    }

    private void writeFrame(JsonGenerator out, int frame, String name, String image) throws IOException {
        @JsonInclude(JsonInclude.Include.NON_NULL)
        record Frame(int index, String name, String image, int @Nullable [] lookedAt, List<List<?>> masks) {}
        // Each is made when it is written, as its track's place in the list and its runs.
        List<List<?>> masks = ComputedList.of(overlays.at(frame), seen -> List.of(seen.index(), runs(seen.pixels())));
        out.writeObject(
                new Frame(frame, name, image, lookedAt(frame).map(this::runs).orElse(null), masks));
    }

    private synchronized Optional<Rle> lookedAt(int frame) {
        return view.lookedAt(frame);
    }

    /** Run lengths in row order at the size of the images, outside first. A run inside the mask ends with its row. */
    public int[] runs(Rle mask) {
        int width = size.width();
        Rle fitted = mask.resized(width, size.height());
        // Only the rows of the mask are unpacked, since a crowd has many small ones.
        int above = fitted.box().top() * width;
        BitSet inside = new BitSet(fitted.box().height() * width);
        fitted.forEachPixel(pixel -> inside.set(pixel - above));
        IntStream.Builder runs = IntStream.builder();
        // Pixels are counted from the first of those rows.
        int written = -above;
        for (int start = inside.nextSetBit(0); start >= 0; start = inside.nextSetBit(written)) {
            int end = Math.min(inside.nextClearBit(start), (start / width + 1) * width);
            runs.add(start - written).add(end - start);
            written = end;
        }
        int rest = width * size.height() - above - written;
        return (rest > 0 ? runs.add(rest) : runs).build().toArray();
    }

    /**
     * The reverse of {@link #runs}: the mask at the size of the video, without the pixels of a frame that are not labelled.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when the runs do not fill an image
     */
    public Rle mask(int[] runs, int frame) {
        // Runs along the rows are those down the columns of the transposed image.
        int width = size.width();
        BinaryMask shown = BinaryMask.empty(width, size.height());
        Rle.ofCounts(/* width= */ size.height(), /* height= */ width, runs)
                .forEachColumnRun(
                        (y, x, length) -> Arrays.fill(shown.pixels(), y * width + x, y * width + x + length, (byte) 1));
        Rle whole = Rle.encode(shown).resized(video.info().width(), video.info().height());
        return lookedAt(frame).map(whole::and).orElse(whole);
    }

    private String dataUri(RgbImage frame) {
        byte[] jpeg = ImageEncoder.jpeg(frame, size.width(), size.height());
        return "data:image/jpeg;base64," + Base64.getEncoder().encodeToString(jpeg);
    }

    private static double rounded(double score) {
        return Math.round(score * 1000) / 1000.0;
    }
}
