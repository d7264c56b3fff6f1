package io.flowcut.activities.video.probe;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the frames of a video that repeat the one before, as converters, screen recorders and pauses make them. Compression makes
 * repeats differ, so that no fixed border tells them from slow motion. But what moves slowly goes on changing, and errors
 * of compression do not: each frame is compared with the last distinct one, and repeats are those between two distinct
 * frames that differ from the first by much less than the second does. Frames come one by one, and two are kept.
 */
final class RepeatFinder {
    /** To be raised, with that of {@link ProbeCache}, when other frames are found. */
    static final int VERSION = 3;
    /** How much more a distinct frame changes than repeats do. Of what moves steadily, the next frame has changed twice as much. */
    private static final double CONTRAST = 3;
    /** Changes, in levels, that rounding makes. */
    private static final double STILL = 1;
    /** The most, in levels, that strong compression changes. After a cut or a change of light, all motion would else pass for that. */
    private static final double MOST_NOISE = 8;
    /** Frames in which compression has corrected the errors of a still image. */
    private static final int SETTLED = 3;
    /** Mean difference, in levels, of frames in which compression left nothing of a camera's own noise. */
    private static final double GRAIN = 0.25;

    private final BitSet distinct = new BitSet();
    /** The last distinct frame, and the last of all. */
    private @Nullable SmallImage last;

    private @Nullable SmallImage previous;
    private int frames;
    /** What the last distinct frame changed, by which repeats are measured; before there is one, the most that noise does. */
    private ImageChange step = new ImageChange(CONTRAST * MOST_NOISE, 0);

    /** Frames since the last distinct one, the sum of their changes from it, and of their differences from one to the next. */
    private int repeats;

    private double moved;
    private double noise;

    /** Takes the next frame. */
    void add(SmallImage image) {
        if (last == null || previous == null) {
            begin(image, step);
            return;
        }
        ImageChange change = ImageChange.between(last, image);
        if (repeats > 0 && change.moved() > CONTRAST * Math.max(STILL, moved / repeats)) {
            endRepeats(change);
            begin(image, change);
        } else if (change.moved() <= Math.max(STILL, Math.min(MOST_NOISE, step.moved() / CONTRAST))) {
            frames++;
            repeats++;
            moved += change.moved();
            noise += ImageChange.meanBetween(previous, image);
            previous = image;
        } else {
            // The frames before changed little by little.
            distinct.set(frames - repeats, frames);
            begin(image, change);
        }
    }

    private void begin(SmallImage image, ImageChange change) {
        distinct.set(frames++);
        last = image;
        previous = image;
        step = change;
        repeats = 0;
        moved = 0;
        noise = 0;
    }

    /** Where a camera's own noise goes on in a still image, as it does beside what moves, frames are no repeats. */
    private void endRepeats(ImageChange beside) {
        if (repeats >= SETTLED && noise > repeats * Math.max(GRAIN, beside.mean() / CONTRAST)) {
            distinct.set(frames - repeats, frames);
        }
    }

    /** The indices of the distinct frames, when all were taken. */
    int[] finish() {
        endRepeats(step);
        return distinct.stream().toArray();
    }
}
