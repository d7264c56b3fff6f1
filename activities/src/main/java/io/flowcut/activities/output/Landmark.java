package io.flowcut.activities.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A frame of a video in which something moves, and which is searched for in other videos. Frames without motion are of no use for that, since all clips
 * of a fixed camera have them in common.
 */
final class Landmark {
    /** Of one video. The first and the last one find files that overlap its ends. */
    private static final int MOST = 6;

    /** Motion is looked for in windows of so many frames. Where there is none, they grow by a factor, for objects that move slowly. */
    private static final int WINDOW = 24;

    private static final int GROWTH = 8;

    /** Levels by which a cell must change to show motion. */
    private static final int MOTION = 12;

    /** The same frame in another file may differ by a third of its motion, and by no more than this. */
    private static final int LARGEST_TOLERANCE = 24;

    final int video;
    final int frame;
    final byte[] image;
    final int tolerance;

    /** The last frame of its window, which rules out most chance matches at little cost. */
    final int later;

    final byte[] laterImage;

    private Landmark(int video, int frame, int later, int motion, IntFunction<byte[]> images) {
        this.video = video;
        this.frame = frame;
        this.later = later;
        image = images.apply(frame);
        laterImage = images.apply(later);
        tolerance = Math.min(LARGEST_TOLERANCE, motion / 3);
    }

    /** Those of the video with this number, spread over its motion. */
    static List<Landmark> of(int video, Thumbnails thumbnails) {
        IntFunction<byte[]> images = thumbnails.open();
        int last = thumbnails.range().end() - 1;
        int steps = thumbnails.range().size() - 1;
        List<Landmark> all = new ArrayList<>();
        for (long window = Math.max(2, Math.min(WINDOW, steps / 3));
                all.isEmpty() && window <= steps;
                window *= GROWTH) {
            for (long first = thumbnails.range().first(); first < last; first += window) {
                int end = (int) Math.min(last, first + window);
                best(video, (int) (end - window), end, images).ifPresent(all::add);
            }
        }
        return all.size() <= MOST
                ? all
                : IntStream.range(0, MOST)
                        .mapToObj(i -> all.get(i * (all.size() - 1) / (MOST - 1)))
                        .toList();
    }

    /** The frame of a window in which a cell differs most from both ends of the window. */
    private static Optional<Landmark> best(int video, int first, int last, IntFunction<byte[]> images) {
        byte[] before = images.apply(first);
        byte[] after = images.apply(last);
        int best = first;
        int most = 0;
        for (int frame = first + 1; frame < last; frame++) {
            byte[] image = images.apply(frame);
            for (int cell = 0; cell < image.length; cell++) {
                int motion = Math.min(Math.abs(image[cell] - before[cell]), Math.abs(image[cell] - after[cell]));
                if (motion > most) {
                    most = motion;
                    best = frame;
                }
            }
        }
        return most < MOTION ? Optional.empty() : Optional.of(new Landmark(video, best, last, most, images));
    }
}
