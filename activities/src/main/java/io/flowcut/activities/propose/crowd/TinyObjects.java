package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Finds the objects of a fixed camera that are too small for optical flow and for the networks, such as insects, by background subtraction.
 *
 * <ol>
 *   <li>The pixels that differ from the {@link MedianBackground} form blobs.
 *   <li>The blobs of all frames, drawn into one image, form trails.
 *   <li>A blob is an object if its trail was left by something tiny that travelled. A clock, a blinking light and a leaf stay in their places.
 * </ol>
 */
final class TinyObjects {
    /** The longer side at which frames are compared, at most. */
    private static final int LONGEST = 1280;

    private static final int SAMPLES = 15;

    /** The longest side of a tiny object, relative to the frame's. */
    private static final double LARGEST = 0.05;

    private static final int FEWEST_PIXELS = 6;

    /** A frame with more blobs shows rain or a shaken camera. */
    private static final int MOST_BLOBS = 200;

    /** How many times the pixels of its fullest frame a trail must have. */
    private static final double TRAVELLED = 3;

    /** How many times the pixels of all larger blobs the tiny objects must have. Otherwise they are fragments of those. */
    private static final int PREVAILING = 4;

    /** A blur of one pixel, cut at this level, joins legs and body across gaps of two pixels. */
    private static final float JOINED = 0.05f;

    private final FrameSize frame;
    private final int width;
    private final int height;
    private final Box all;
    private final Supplier<FrameSource> frames;
    private final Runnable alive;

    /** @param alive run for each frame that is read */
    TinyObjects(FrameSize frame, Supplier<FrameSource> frames, Runnable alive) {
        this.frame = frame;
        this.frames = frames;
        this.alive = alive;
        width = frame.within(LONGEST).width();
        height = frame.within(LONGEST).height();
        all = new Box(0, 0, width, height);
    }

    private static boolean isTiny(Rle mask) {
        Box box = mask.box();
        return Math.max(box.width(), box.height()) <= LARGEST * Math.max(mask.width(), mask.height());
    }

    /** The objects of each frame of a part of a shot; no frames at all unless tiny objects are what moves in it. */
    List<List<FrameObject>> process(FrameRange part, FrameRange shot) {
        try (PlaneFilter filter = new PlaneFilter()) {
            // The frames around the part show the floor below an object that rests in it.
            List<byte[]> samples = samples(new FrameRange(
                    Math.max(shot.first(), part.first() - part.size()),
                    Math.min(shot.end(), part.end() + part.size())));
            MedianBackground background = new MedianBackground(samples);
            // For most scenes, the samples already tell that the other frames need not be read.
            List<List<FrameObject>> sampled = samples.stream()
                    .map(grey -> blobs(grey, background, filter))
                    .toList();
            if (!prevail(sampled, sampled)) {
                return List.of();
            }
            try (FrameSource source = frames.get()) {
                List<List<FrameObject>> blobs = IntStream.range(part.first(), part.end())
                        .mapToObj(t -> blobs(grey(source, t), background, filter))
                        .toList();
                List<List<FrameObject>> objects = travelling(blobs, filter);
                // Raindrops and a passing fly are seen in few frames.
                boolean lasting =
                        2 * objects.stream().filter(some -> !some.isEmpty()).count() > part.size();
                return lasting && prevail(objects, blobs)
                        ? objects.stream()
                                .map(some -> some.stream()
                                        .map(one -> one.resized(frame.width(), frame.height()))
                                        .toList())
                                .toList()
                        : List.of();
            }
        }
    }

    private static boolean prevail(List<List<FrameObject>> objects, List<List<FrameObject>> blobs) {
        return pixels(objects, true) > PREVAILING * pixels(blobs, false);
    }

    private static long pixels(List<List<FrameObject>> blobs, boolean tiny) {
        return blobs.stream()
                .flatMap(List::stream)
                .map(FrameObject::mask)
                .filter(mask -> isTiny(mask) == tiny)
                .mapToLong(Rle::area)
                .sum();
    }

    private List<byte[]> samples(FrameRange range) {
        try (FrameSource source = frames.get()) {
            return IntStream.range(0, SAMPLES)
                    .map(i -> range.first() + i * range.size() / SAMPLES)
                    .distinct()
                    .mapToObj(t -> grey(source, t))
                    .toList();
        }
    }

    private byte[] grey(FrameSource source, int index) {
        alive.run();
        byte[] rgb = PlaneFilter.pixels(source.read(index), width, height);
        byte[] grey = new byte[width * height];
        for (int i = 0; i < grey.length; i++) {
            grey[i] = (byte) (((rgb[3 * i] & 0xff) + 2 * (rgb[3 * i + 1] & 0xff) + (rgb[3 * i + 2] & 0xff)) / 4);
        }
        return grey;
    }

    /** @param peak the pixel that has changed most */
    private record Blob(Box box, int pixels, int peak) {}

    private List<FrameObject> blobs(byte[] grey, MedianBackground background, PlaneFilter filter) {
        float[] change = background.change(grey);
        float[] changed = new float[change.length];
        for (int i = 0; i < changed.length; i++) {
            changed[i] = change[i] > 1 ? 1 : 0;
        }
        float[] near = filter.blur(changed, width, height, 1, 1);
        int[] regions = filter.regions(
                BinaryMask.where(width, height, all, i -> near[i] > JOINED).pixels(), width, height);
        Map<Integer, Blob> blobs = new TreeMap<>();
        for (int i = 0; i < regions.length; i++) {
            if (changed[i] > 0) {
                blobs.merge(
                        regions[i],
                        new Blob(new Box(i % width, i / width, 1, 1), 1, i),
                        (some, one) -> new Blob(
                                some.box().with(one.box()),
                                some.pixels() + 1,
                                change[one.peak()] > change[some.peak()] ? one.peak() : some.peak()));
            }
        }
        blobs.values()
                .removeIf(blob -> blob.pixels() < FEWEST_PIXELS
                        || background.isGhost(
                                grey, blob.peak(), corner(blob.box().moved(-2, -2))));
        return blobs.size() > MOST_BLOBS
                ? List.of()
                : blobs.values().stream()
                        .map(blob -> {
                            Rle mask = BoxedMask.where(
                                            blob.box(),
                                            width,
                                            i -> changed[i] > 0 && regions[i] == regions[blob.peak()])
                                    .inFrame(width, height);
                            return new FrameObject(mask, 1 - 1 / change[blob.peak()]);
                        })
                        .toList();
    }

    private int corner(Box box) {
        return Math.max(0, box.top()) * width + Math.max(0, box.left());
    }

    private List<List<FrameObject>> travelling(List<List<FrameObject>> blobs, PlaneFilter filter) {
        byte[] visited = new byte[width * height];
        byte[] around = new byte[visited.length];
        blobs.stream().flatMap(List::stream).map(FrameObject::mask).forEach(mask -> {
            mask.paint(visited, (byte) 1);
            // The margin joins the places of an object that moves by more than its size.
            Box box = mask.box().grown(0.5).within(all);
            Rle.full(box.width(), box.height())
                    .placed(box.left(), box.top(), width, height)
                    .paint(around, (byte) 1);
        });
        int[] trails = filter.regions(around, width, height);
        int count = Arrays.stream(trails).max().orElseThrow() + 1;
        long[] covered = new long[count];
        for (int i = 0; i < trails.length; i++) {
            covered[trails[i]] += visited[i];
        }
        long[] fullest = new long[count];

        for (List<FrameObject> ofFrame : blobs) {
            long[] pixels = new long[count];
            for (FrameObject blob : ofFrame) {
                int trail = trails[corner(blob.mask().box())];
                pixels[trail] += blob.mask().area();
                fullest[trail] = Math.max(fullest[trail], pixels[trail]);
            }
        }
        return blobs.stream()
                .map(ofFrame -> ofFrame.stream()
                        .filter(blob -> {
                            int trail = trails[corner(blob.mask().box())];
                            return isTiny(blob.mask()) && covered[trail] >= TRAVELLED * fullest[trail];
                        })
                        .toList())
                .toList();
    }
}
