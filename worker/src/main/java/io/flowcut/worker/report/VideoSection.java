package io.flowcut.worker.report;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flowcut.activities.dataset.correction.Corrections;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackMask;
import io.flowcut.activities.matching.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.PictureEncoder;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The part of the page's data that belongs to one video. */
final class VideoSection {
    /** Longer side of a picture on the page, in pixels. */
    private static final int MAX_SIDE = 640;
    /** Pictures that are packed while the next one is read: nothing else is at work when the page is written. */
    private static final int AHEAD = 3;

    /** A track's mask on a frame. */
    private record Overlay(int track, TrackMask mask) {}

    private final JsonGenerator out;
    private final VideoInfo info;
    private final List<Integer> shots;
    private final VideoTracks tracks;
    private final Map<Integer, String> classes = new HashMap<>();
    private final FrameSource frames;
    private final View view;
    private final int pictures;
    private final int width;
    private final int height;

    VideoSection(
            JsonGenerator out,
            VideoResult video,
            VideoTracks tracks,
            Corrections corrections,
            FrameSource frames,
            View view,
            int pictures) {
        this.view = view;
        this.out = out;
        this.info = video.info();
        this.shots = video.shots();
        this.tracks = tracks;
        corrections.tracks().forEach(checked -> classes.put(checked.track().id(), checked.category()));
        this.frames = frames;
        this.pictures = pictures;
        double scale = Math.min(1, (double) MAX_SIDE / Math.max(info.width(), info.height()));
        this.width = Math.max(1, (int) Math.round(info.width() * scale));
        this.height = Math.max(1, (int) Math.round(info.height() * scale));
    }

    void write() throws IOException {
        out.writeStartObject();
        out.writeStringField("id", info.source().videoId());
        out.writeNumberField("width", width);
        out.writeNumberField("height", height);
        out.writeNumberField("sourceWidth", info.width());
        out.writeNumberField("sourceHeight", info.height());
        out.writeNumberField("totalFrames", info.frames());
        out.writeObjectField("footage", info.footage());
        out.writeArrayFieldStart("shots");
        for (int first : shots) {
            out.writeNumber(first);
        }
        out.writeEndArray();
        writeTracks();
        writeFrames();
        out.writeEndObject();
    }

    private void writeTracks() throws IOException {
        out.writeArrayFieldStart("tracks");
        for (Track track : tracks.tracks()) {
            out.writeStartObject();
            out.writeNumberField("id", track.id());
            out.writeNumberField("score", rounded(track.score()));
            if (classes.containsKey(track.id())) {
                out.writeStringField("checked", classes.get(track.id()));
            }
            if (track.named() != null) {
                out.writeObjectField("named", track.named());
            }
            out.writeArrayFieldStart("seen");
            for (TrackMask mask : track.masks()) {
                out.writeStartArray();
                out.writeNumber(mask.frame());
                out.writeNumber(rounded(mask.score()));
                out.writeEndArray();
            }
            out.writeEndArray();
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private void writeFrames() throws IOException {
        List<List<Overlay>> overlays = overlaysByFrame();
        int shown = Math.min(pictures, info.labelled().count());
        out.writeArrayFieldStart("frames");
        Deque<CompletableFuture<String>> ahead = new ArrayDeque<>();
        for (int i = 0; i < shown; i++) {
            while (ahead.size() < AHEAD && i + ahead.size() < shown) {
                RgbImage next = frames.read(frame(i + ahead.size(), shown));
                ahead.addLast(CompletableFuture.supplyAsync(() -> picture(next)));
            }
            int frame = frame(i, shown);
            out.writeStartObject();
            out.writeNumberField("index", frame);
            out.writeStringField("name", frames.name(frame));
            out.writeStringField("image", ahead.removeFirst().join());
            Optional<Rle> lookedAt = view.lookedAt(frame);
            if (lookedAt.isPresent()) {
                out.writeFieldName("lookedAt");
                writeRuns(lookedAt.get().decode());
            }
            out.writeArrayFieldStart("masks");
            for (Overlay overlay : overlays.get(frame)) {
                out.writeStartArray();
                out.writeNumber(overlay.track());
                writeRuns(overlay.mask().mask().decode());
                out.writeEndArray();
            }
            out.writeEndArray();
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private int frame(int picture, int shown) {
        return info.labelled().frame((int) ((long) picture * info.labelled().count() / shown));
    }

    private List<List<Overlay>> overlaysByFrame() {
        List<List<Overlay>> byFrame = new ArrayList<>();
        for (int i = 0; i < info.frames(); i++) {
            byFrame.add(new ArrayList<>());
        }
        for (int t = 0; t < tracks.tracks().size(); t++) {
            for (TrackMask mask : tracks.tracks().get(t).masks()) {
                byFrame.get(mask.frame()).add(new Overlay(t, mask));
            }
        }
        return byFrame;
    }

    /** Run lengths in row order at the size of the picture, outside first. */
    private void writeRuns(BinaryMask mask) throws IOException {
        out.writeStartArray();
        int value = 0;
        int length = 0;
        int[] columns = new int[width];
        Arrays.setAll(columns, x -> centre(x, width, mask.width()));
        for (int y = 0; y < height; y++) {
            int row = centre(y, height, mask.height()) * mask.width();
            for (int x = 0; x < width; x++) {
                int pixel = mask.pixels()[row + columns[x]];
                if (pixel != value) {
                    out.writeNumber(length);
                    value = pixel;
                    length = 0;
                }
                length++;
            }
        }
        out.writeNumber(length);
        out.writeEndArray();
    }

    /** The source pixel under the centre of pixel {@code at}. */
    private static int centre(int at, int size, int sourceSize) {
        return (int) ((at + 0.5) * sourceSize / size);
    }

    private String picture(RgbImage frame) {
        return "data:image/jpeg;base64,"
                + Base64.getEncoder().encodeToString(PictureEncoder.jpeg(frame, width, height));
    }

    private static double rounded(double score) {
        return Math.round(score * 1000) / 1000.0;
    }
}
