package io.flowcut.worker.report;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** One video as JSON for the player: all at once in the report, and frame by frame in a review. Thread-safe. */
public final class VideoSection {
    /** Images that are packed while the next one is read: nothing else is at work when the page is written. */
    private static final int AHEAD = 3;

    /** Tracks that a report lists, the first ones, besides those in its images. */
    static final int MOST_TRACKS = 2000;

    /** Steps of time in which a report says where a track is seen; its timeline has no more pixels. */
    private static final int MOST_STEPS = 4000;

    private final VideoInfo info;
    private final List<Integer> shots;
    private final List<Track> tracks;
    private final Map<Integer, String> classes = new HashMap<>();
    private final MasksByFrame<Track> overlays;
    private final View view;
    private final int width;
    private final int height;

    /**
     * @param tracks with the corrections applied
     * @param view belongs to this from now on
     * @param side longer side of an image on the page, in pixels
     */
    public VideoSection(VideoResult video, List<Track> tracks, Corrections corrections, View view, int side) {
        this.view = view;
        this.info = video.info();
        this.shots = video.shots();
        this.tracks = tracks;
        tracks.stream()
                .filter(track -> VideoTracks.isGiven(info, track))
                .forEach(track -> classes.put(track.id(), givenClass(track)));
        corrections.tracks().forEach(checked -> classes.put(checked.track().id(), checked.category()));
        // An open track may have gone into another one, and left its number to a found one.
        tracks.stream().filter(track -> track.score() < 1).forEach(track -> classes.remove(track.id()));
        overlays = new MasksByFrame<>(tracks, Track::masks);
        FrameSize size = new FrameSize(info.width(), info.height()).within(side);
        width = size.width();
        height = size.height();
    }

    /** A class with a score is a model's. */
    private static String givenClass(Track track) {
        return track.named() == null || track.named().score() != null ? Corrections.OBJECT : track.className();
    }

    /** Whether a person checked a track, or gave its masks. */
    public boolean isChecked(Track track) {
        return classes.containsKey(track.id());
    }

    /** At most so many frames, spread evenly over a video. */
    static List<Integer> spread(LabelledFrames labelled, int most) {
        int count = Math.min(most, labelled.count());
        return new ComputedList<>(count, i -> labelled.frame((int) ((long) i * labelled.count() / count)));
    }

    /** The tracks that a report with these frames lists. */
    static List<Track> listed(List<Track> tracks, List<Integer> shown) {
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        BitSet listed = new BitSet();
        listed.set(0, Math.min(MOST_TRACKS, tracks.size()));
        shown.forEach(frame -> masks.at(frame).forEach(seen -> listed.set(seen.index())));
        return listed.stream().mapToObj(tracks::get).toList();
    }

    /**
     * Writes an object with the facts and some frames.
     *
     * @param known images that are there already, by frame
     */
    void write(
            JsonGenerator out, FrameSource frames, List<Integer> images, Map<Integer, String> known, Overview overview)
            throws IOException {
        out.writeStartObject();
        writeFacts(out, (info.frames() + MOST_STEPS - 1) / MOST_STEPS, Set.copyOf(images));
        out.writeObjectField("overview", overview);
        int shown = images.size();
        out.writeArrayFieldStart("frames");
        Deque<CompletableFuture<String>> ahead = new ArrayDeque<>();
        for (int i = 0; i < shown; i++) {
            while (ahead.size() < AHEAD && i + ahead.size() < shown) {
                int next = images.get(i + ahead.size());
                if (known.containsKey(next)) {
                    ahead.addLast(CompletableFuture.completedFuture(known.get(next)));
                } else {
                    RgbImage image = frames.read(next);
                    ahead.addLast(CompletableFuture.supplyAsync(() -> dataUri(image)));
                }
            }
            int frame = images.get(i);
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
        out.writeStringField("id", info.source().videoId());
        out.writeNumberField("width", width);
        out.writeNumberField("height", height);
        out.writeNumberField("sourceWidth", info.width());
        out.writeNumberField("sourceHeight", info.height());
        out.writeNumberField("totalFrames", info.frames());
        out.writeObjectField("footage", info.footage());
        out.writeObjectField("shots", shots);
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
        out.writeStartObject();
        out.writeNumberField("index", frame);
        out.writeStringField("name", name);
        out.writeStringField("image", image);
        Optional<Rle> lookedAt = lookedAt(frame);
        if (lookedAt.isPresent()) {
            out.writeObjectField("lookedAt", runs(lookedAt.get()));
        }
        out.writeArrayFieldStart("masks");
        for (MasksByFrame.Seen<Track> overlay : overlays.at(frame)) {
            out.writeStartArray();
            out.writeNumber(overlay.index());
            out.writeObject(runs(overlay.pixels()));
            out.writeEndArray();
        }
        out.writeEndArray();
        out.writeEndObject();
    }

    private synchronized Optional<Rle> lookedAt(int frame) {
        return view.lookedAt(frame);
    }

    /** Run lengths in row order at the size of the images, outside first. A run inside the mask ends with its row. */
    public int[] runs(Rle mask) {
        Rle fitted = mask.resized(width, height);
        Box box = fitted.box();
        int[] columns = fitted.counts();
        // Only the mask's box is unpacked, since a crowd has many small ones.
        boolean[] inside = new boolean[box.width() * box.height()];
        for (int i = 0, at = 0; i < columns.length; at += columns[i++]) {
            for (int x = at / height, y = at % height, left = i % 2 * columns[i]; left > 0; left--) {
                inside[(y - box.top()) * box.width() + x - box.left()] = true;
                if (++y == height) {
                    y = 0;
                    x++;
                }
            }
        }
        IntStream.Builder runs = IntStream.builder();
        int written = 0;
        for (int y = 0; y < box.height(); y++) {
            int row = (box.top() + y) * width + box.left();
            boolean before = false;
            for (int x = 0; x <= box.width(); x++) {
                boolean now = x < box.width() && inside[y * box.width() + x];
                if (now != before) {
                    runs.add(row + x - written);
                    written = row + x;
                    before = now;
                }
            }
        }
        return (written < width * height ? runs.add(width * height - written) : runs)
                .build()
                .toArray();
    }

    private String dataUri(RgbImage frame) {
        return "data:image/jpeg;base64," + Base64.getEncoder().encodeToString(ImageEncoder.jpeg(frame, width, height));
    }

    private static double rounded(double score) {
        return Math.round(score * 1000) / 1000.0;
    }
}
