package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.ObjectCount;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.Tracks;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A generated recording of animals, which are ellipses of one grey, on a floor with noise. */
record Arena(int frames, Floor floor, IntFunction<List<Animal>> animals, Map<Integer, RgbImage> drawn) {
    static final FrameSize SIZE = new FrameSize(240, 160);

    Arena(int frames, Floor floor, IntFunction<List<Animal>> animals) {
        this(frames, floor, animals, new ConcurrentHashMap<>());
    }

    /** @param angle of its longer axis */
    record Animal(double x, double y, double length, double width, double angle, int grey) {
        static Animal dark(double x, double y) {
            return new Animal(x, y, 24, 12, 0, 30);
        }

        boolean covers(double column, double row) {
            double along = (column - x) * Math.cos(angle) + (row - y) * Math.sin(angle);
            double across = (row - y) * Math.cos(angle) - (column - x) * Math.sin(angle);
            return along * along / length / length + across * across / width / width <= 0.25;
        }

        Rle mask() {
            int columns = SIZE.width();
            return Rle.encode(BinaryMask.where(
                    columns,
                    SIZE.height(),
                    new Box(0, 0, columns, SIZE.height()),
                    i -> covers(i % columns, Math.floorDiv(i, columns))));
        }
    }

    /** The grey of a place in a frame. */
    interface Floor {
        Floor PLAIN = (frame, x, y) -> 180;
        Floor BEDDING = (frame, x, y) ->
                150 + 25 * Math.sin(x / 2.3 + 3 * Math.sin(y / 7)) * Math.sin(y / 2.9 + 2 * Math.sin(x / 11));

        double grey(int frame, double x, double y);
    }

    FrameRange shot() {
        return new FrameRange(0, frames);
    }

    /** Each frame is read many times, and drawing it takes longer than finding its animals. */
    RgbImage read(int frame) {
        return drawn.computeIfAbsent(frame, this::draw);
    }

    private RgbImage draw(int frame) {
        List<Animal> present = animals.apply(frame);
        SplittableRandom noise = new SplittableRandom(frame);
        byte[] rgb = new byte[3 * SIZE.width() * SIZE.height()];
        for (int y = 0, i = 0; y < SIZE.height(); y++) {
            for (int x = 0; x < SIZE.width(); x++, i += 3) {
                double grey = floor.grey(frame, x, y);
                for (Animal animal : present) {
                    boolean near = Math.abs(x - animal.x) + Math.abs(y - animal.y) < animal.length;
                    grey = near && animal.covers(x, y) ? animal.grey : grey;
                }
                Arrays.fill(rgb, i, i + 3, (byte) (grey + noise.nextInt(8)));
            }
        }
        return new RgbImage(SIZE.width(), SIZE.height(), rgb);
    }

    Verdict verdict() {
        return CameraStillness.isWorthASample(shot(), SIZE, this::read)
                ? Scene.of(shot(), SIZE, this::read).verdict()
                : Verdict.NOTHING;
    }

    static ObjectCount counted(int count) {
        return new ObjectCount(count, List.of());
    }

    /** By track and frame, what the tracker makes of the objects that are found. */
    Map<Integer, NavigableMap<Integer, TrackMask>> tracks(ObjectCount count, boolean movingOnly) {
        FixedPart finder = new FixedPart(
                Scene.of(shot(), SIZE, this::read), shot(), SIZE, count, movingOnly, this::read, () -> {});
        List<FrameObjects> objects = new ArrayList<>();
        ChunkConfig parts = ChunkConfig.DEFAULT.parts(frames);
        for (int part = 0; part < parts.chunks(frames); part++) {
            objects.addAll(finder.process(FrameRange.ofChunk(part, parts.frames(), frames)));
        }
        Map<Integer, NavigableMap<Integer, TrackMask>> tracks = new TreeMap<>();
        for (Track track : Tracks.of(objects, TrackingRules.BLOBS, count)) {
            tracks.put(track.id(), new TreeMap<>());
            track.masks().forEach(mask -> tracks.get(track.id()).put(mask.frame(), mask));
        }
        return tracks;
    }

    Map<Integer, NavigableMap<Integer, TrackMask>> tracks() {
        return tracks(counted(0), false);
    }

    /** The mean IoU of an animal with the one track that fits it best. */
    double iou(int animal, Map<Integer, NavigableMap<Integer, TrackMask>> tracks) {
        List<Rle> truth = IntStream.range(0, frames)
                .mapToObj(t -> animals.apply(t).get(animal).mask())
                .toList();
        return tracks.values().stream()
                .mapToDouble(track -> track.entrySet().stream()
                                .mapToDouble(seen -> seen.getValue().mask().iou(truth.get(seen.getKey())))
                                .sum()
                        / frames)
                .max()
                .orElse(0);
    }
}
