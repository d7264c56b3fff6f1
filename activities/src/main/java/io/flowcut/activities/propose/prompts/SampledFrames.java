package io.flowcut.activities.propose.prompts;

import com.google.common.primitives.Floats;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.labels.LabelFile;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Finds the frames that labelled images show. Roboflow and FFmpeg take a frame now and then from a video, and number these samples 0, 1, 2, so
 * only the images tell their frames. Some of them are compared with all frames, at a small size. That gives the step between the samples, and
 * each image is then looked for near its place.
 */
record SampledFrames(
        NavigableMap<Integer, LabelFile> images,
        FrameSource video,
        int length,
        SpillFile spill,
        StepProgress progress) {
    private static final int WIDTH = 96;
    private static final int HEIGHT = 72;

    /** Images that are compared with all frames. */
    private static final int PROBES = 8;

    /** Grey levels by which compression and resizing change a pixel of that size: as a rule, and at most. */
    private static final int NOISE = 4;

    private static final int MOST_NOISE = 16;

    /** An image shows a frame if it differs from it by less than this share of what it differs from most frames. */
    private static final double CLOSER = 0.25;

    /** The share of the images that must be found. */
    private static final double FOUND = 0.8;

    /** Frames on either side of its place in which an image is looked for. */
    private static final int REACH = 8;

    /** An image that is compared with all frames, and its distance from each. */
    private record Probe(int number, byte[] image, float[] distances) {}

    /** Sample {@code n} is frame {@code offset + n * step}, but where its image was found beside that. */
    record Sampling(double offset, double step, Map<Integer, Integer> found) {
        int frame(int number) {
            return found.getOrDefault(number, (int) Math.max(0, Math.round(offset + number * step)));
        }

        /** Whether the numbers are those of the frames, from 0 or from 1. */
        boolean isEveryFrame() {
            return step == 1 && (offset == 0 || offset == -1);
        }
    }

    /**
     * @param images by their numbers; at least one
     * @return empty where the images are not found in the video, as when they are cropped or augmented
     * @throws FlowCutException of type BadInput when the video or an image cannot be read
     */
    static Optional<Sampling> find(
            Storage storage, VideoSource source, NavigableMap<Integer, LabelFile> images, StepProgress progress) {
        StepProgress compared = progress.tally("frames compared with the labelled images");
        VideoInfo info =
                new VideoProber(storage).probe(source.with(source.settings().forListing()), compared);
        try (SpillFile spill = new SpillFile(storage.artifacts().spills());
                FrameSource video = WorkingFrames.toReduce(info, storage, 4 * WIDTH)) {
            return new SampledFrames(images, video, info.frames(), spill, compared).find();
        }
    }

    private Optional<Sampling> find() {
        List<Integer> numbers = List.copyOf(images.keySet());
        List<Probe> probes = IntStream.range(0, PROBES)
                .map(i -> numbers.get(i * (numbers.size() - 1) / (PROBES - 1)))
                .distinct()
                .mapToObj(number -> new Probe(number, image(number), new float[length]))
                .toList();
        for (int offset : new int[] {0, -1}) {
            if (probes.stream().allMatch(probe -> shows(probe.image, probe.number + offset))) {
                return Optional.of(new Sampling(offset, 1, Map.of()));
            }
        }
        long[] places = new long[length];
        for (int frame = 0; frame < length; frame++) {
            byte[] small = small(video.read(frame));
            places[frame] = spill.append(small);
            for (Probe probe : probes) {
                probe.distances[frame] = distance(probe.image, small);
            }
            progress.finished(0);
        }
        float[] all = Floats.concat(probes.stream().map(Probe::distances).toArray(float[][]::new));
        Arrays.sort(all);
        return line(probes).flatMap(line -> refined(line, places, CLOSER * all[all.length / 2]));
    }

    private boolean shows(byte[] image, int frame) {
        if (frame < 0 || frame >= length) {
            return false;
        }
        byte[] seen = small(video.read(frame));
        return IntStream.range(0, seen.length)
                .allMatch(i -> Math.abs((image[i] & 0xff) - (seen[i] & 0xff)) <= MOST_NOISE);
    }

    /** Of the lines through the nearest frames of two probes, the one that fits all probes best. */
    private Optional<Sampling> line(List<Probe> probes) {
        Map<Integer, Integer> nearest = new TreeMap<>();
        probes.forEach(probe -> nearest.put(probe.number, nearest(0, length, frame -> probe.distances[frame])));
        List<Sampling> lines = new ArrayList<>(List.of(new Sampling(0, 1, Map.of()), new Sampling(-1, 1, Map.of())));
        nearest.forEach((one, from) -> nearest.forEach((other, to) -> {
            // A single image has the start of the video for its partner.
            double step = other > one
                    ? (double) (to - from) / (other - one)
                    : nearest.size() == 1 && one > 0 ? (double) from / one : 0;
            if (step >= 1) {
                lines.add(new Sampling(from - one * step, step, Map.of()));
            }
        }));
        return lines.stream()
                .filter(line -> line.frame(images.lastKey()) < length + reach(line))
                .min(Comparator.comparingDouble(line -> probes.stream()
                        .mapToDouble(
                                probe -> probe.distances[near(line, probe.number, frame -> probe.distances[frame])])
                        .sum()));
    }

    private static int reach(Sampling line) {
        return (int) Math.min(REACH, (line.step() - 1) / 2);
    }

    /** Of equally near frames it is the one at its place, since a still scene tells nothing. */
    private int near(Sampling line, int number, IntToDoubleFunction distance) {
        int place = Math.min(length - 1, line.frame(number));
        int best = nearest(Math.max(0, place - reach(line)), Math.min(length, place + reach(line) + 1), distance);
        return distance.applyAsDouble(best) < distance.applyAsDouble(place) ? best : place;
    }

    private static int nearest(int first, int end, IntToDoubleFunction distance) {
        return IntStream.range(first, end)
                .boxed()
                .min(Comparator.comparingDouble(distance::applyAsDouble))
                .orElseThrow();
    }

    private Optional<Sampling> refined(Sampling line, long[] places, double most) {
        NavigableMap<Integer, Integer> found = new TreeMap<>();
        for (int number : images.keySet()) {
            byte[] image = image(number);
            IntToDoubleFunction distance = frame -> distance(image, spill.read(places[frame]));
            int frame = near(line, number, distance);
            if (distance.applyAsDouble(frame) <= most) {
                found.put(number, frame);
            }
        }
        if (found.size() < FOUND * images.size()) {
            return Optional.empty();
        }
        // Of the lines that lead to these frames, that through the outermost two suits images without objects best.
        int first = found.firstEntry().getValue();
        double step = found.size() == 1
                ? line.step()
                : (double) (found.lastEntry().getValue() - first) / (found.lastKey() - found.firstKey());
        return Optional.of(new Sampling(first - found.firstKey() * step, step, found));
    }

    private byte[] image(int number) {
        LabelFile file = Objects.requireNonNull(images.get(number));
        progress.finished(0);
        return small(new ImageDecoder()
                .decode(file.toString(), file.bytes(), new ImageReading(/* upright= */ true, 0, 0), 4 * WIDTH));
    }

    /** In grey, and stretched, as Roboflow stretches its images. */
    private static byte[] small(RgbImage image) {
        byte[] rgb = PlaneFilter.pixels(image, WIDTH, HEIGHT);
        byte[] grey = new byte[WIDTH * HEIGHT];
        for (int i = 0; i < grey.length; i++) {
            grey[i] = (byte) (((rgb[3 * i] & 0xff) + 2 * (rgb[3 * i + 1] & 0xff) + (rgb[3 * i + 2] & 0xff)) / 4);
        }
        return grey;
    }

    private static float distance(byte[] one, byte[] other) {
        long sum = 0;
        for (int i = 0; i < one.length; i++) {
            int beyond = Math.max(0, Math.abs((one[i] & 0xff) - (other[i] & 0xff)) - NOISE);
            sum += (long) beyond * beyond;
        }
        return sum;
    }
}
