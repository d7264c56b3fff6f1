package io.flowcut.activities.assembly;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.LabelledFrames;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Writes run.json, annotations.json and segments.json as flowcut label does, for tests. Frames are 40x20. */
final class LabelOutput {
    static final int WIDTH = 40;
    static final int HEIGHT = 20;

    private record Sample(String videoId, int first, int second, List<Track> objects) {}

    private final Path folder;
    private final Map<String, String> digests = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();
    private final Map<String, String> parts = new HashMap<>();
    private final Map<String, List<Track>> tracks = new HashMap<>();
    private final Map<String, String> files = new HashMap<>();
    private int maxGap = 4;
    private String labelledBy = "motion";

    LabelOutput(Path folder) {
        this.folder = folder;
    }

    static String digest(int number) {
        return Sha256.of(new byte[] {(byte) number});
    }

    /** A square of 8x8 with its left edge at x. */
    static Rle square(int x) {
        return square(x, 8);
    }

    static Rle square(int x, int side) {
        byte[] pixels = new byte[WIDTH * HEIGHT];
        for (int row = 4; row < 4 + side; row++) {
            for (int column = x; column < x + side; column++) {
                pixels[row * WIDTH + column] = 1;
            }
        }
        return Rle.encode(new BinaryMask(WIDTH, HEIGHT, pixels));
    }

    LabelOutput video(String id, String digest) {
        digests.put(id, digest);
        return this;
    }

    /** Says which frames and which rectangle of a video were labelled. */
    LabelOutput part(String id, int step, Box region) {
        parts.put(
                id,
                ",\"footage\":"
                        + Json.text(new Footage(
                                new LabelledFrames(0, 20, step),
                                region,
                                false,
                                List.of(),
                                1,
                                0,
                                Footage.SDR,
                                false,
                                0,
                                0,
                                Footage.FROM_FILE,
                                List.of(),
                                List.of(),
                                "")));
        return this;
    }

    /** A video whose file exists. Those of {@link #video} do not. */
    LabelOutput present(String id) throws IOException {
        Path file = Files.writeString(Files.createDirectories(folder).resolve(id + ".mp4"), id);
        files.put(id, file.toUri().toString());
        return video(id, Sha256.of(file));
    }

    LabelOutput matchedWith(int gap) {
        maxGap = gap;
        return this;
    }

    /** A segment of one object. */
    LabelOutput segment(String videoId, int first, int second, double score, Rle before, Rle after) {
        List<TrackMask> masks = List.of(new TrackMask(0, before, score), new TrackMask(1, after, score));
        samples.add(new Sample(videoId, first, second, List.of(new Track(1, score, masks))));
        return this;
    }

    LabelOutput labelledBy(String method) {
        labelledBy = method;
        return this;
    }

    /** A track through consecutive frames. It is in no segment unless {@link #segment} puts it there. */
    LabelOutput track(String videoId, double score, int first, Rle... masks) {
        List<Track> all = tracks.computeIfAbsent(videoId, id -> new ArrayList<>());
        all.add(new Track(
                all.size() + 1,
                score,
                IntStream.range(0, masks.length)
                        .mapToObj(i -> new TrackMask(first + i, masks[i], score))
                        .toList()));
        return this;
    }

    private String writeTracks() throws IOException {
        Path file = folder.resolve("annotations.json");
        try (YouTubeVisWriter writer =
                new YouTubeVisWriter(Files.newOutputStream(file), "test", labelledBy, null, List.of(ClassNames.NONE))) {
            for (String id : digests.keySet()) {
                writer.video(
                        WIDTH,
                        HEIGHT,
                        IntStream.range(0, 20)
                                .mapToObj(i -> id + "/" + i + ".jpg")
                                .toList());
            }
            int number = 0;
            for (String id : digests.keySet()) {
                number++;
                for (Track track : tracks.getOrDefault(id, List.of())) {
                    writer.annotation(number, 20, track);
                }
            }
        }
        return Sha256.of(file);
    }

    /** Writes the files; returns the folder's URI. */
    String write() {
        try {
            Files.createDirectories(folder);
            Path segments = folder.resolve("segments.json");
            try (OutputStream out = Files.newOutputStream(segments);
                    YouTubeVisWriter writer =
                            new YouTubeVisWriter(out, "test", "motion", null, List.of(ClassNames.NONE))) {
                for (Sample sample : samples) {
                    writer.segment(
                            WIDTH,
                            HEIGHT,
                            List.of(
                                    sample.videoId() + "/" + sample.first() + ".jpg",
                                    sample.videoId() + "/" + sample.second() + ".jpg"),
                            sample.videoId(),
                            List.of(sample.first(), sample.second()));
                }
                int number = 0;
                for (Sample sample : samples) {
                    number++;
                    for (Track track : sample.objects()) {
                        writer.annotation(number, 2, track);
                    }
                }
            }
            Files.writeString(folder.resolve("run.json"), run(Sha256.of(segments), writeTracks()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return folder.toUri().toString();
    }

    private String run(String segmentsDigest, String tracksDigest) {
        List<String> videos = new ArrayList<>();
        digests.forEach((id, digest) -> videos.add("{\"videoId\":\"" + id + "\",\"uri\":\""
                + files.getOrDefault(id, "file:///videos/" + id + ".mp4") + "\",\"digest\":\""
                + digest + "\",\"frames\":20,\"width\":40,\"height\":20,\"steps\":[],\"shots\":[0]"
                + parts.getOrDefault(id, "") + "}"));
        return "{\"name\":\"x\",\"labelledBy\":\"" + labelledBy + "\",\"digests\":{\"segments\":\"" + segmentsDigest
                + "\",\"annotations\":\"" + tracksDigest + "\",\"dataset\":\"" + tracksDigest + "\"},\"videos\":["
                + String.join(",", videos)
                + "],\"config\":{\"matching\":{\"maxGap\":" + maxGap
                + ",\"minIou\":0.5}}}";
    }
}
