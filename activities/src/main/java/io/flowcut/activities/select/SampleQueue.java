package io.flowcut.activities.select;

import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.select.Scan.MovingObject;
import io.flowcut.activities.select.Scan.Sample;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Holds the frames of a scan back until the samples after them show what motion is usual, and then describes their objects. */
final class SampleQueue {
    private final Appearances appearances;
    private final Deque<Measured> waiting = new ArrayDeque<>();

    /** Of the waiting samples, and of the latest described ones before them. */
    private final List<UsualMotion.Seen> window = new ArrayList<>();

    private final List<Sample> samples = new ArrayList<>();

    /** A sample whose objects are not known yet. */
    record Measured(
            int frame,
            double seconds,
            RgbImage image,
            MotionMap motion,
            MotionTexture.Changes changes,
            Signature scene,
            FrameFault fault) {}

    SampleQueue(Appearances appearances) {
        this.appearances = appearances;
    }

    /** How many samples were added. */
    int size() {
        return samples.size() + waiting.size();
    }

    /** @param colours of its cells, as {@link FramePair#colours} has them */
    void add(Measured sample, float[] colours) {
        waiting.add(sample);
        window.add(UsualMotion.Seen.of(sample.motion, sample.changes, colours));
        if (waiting.size() > UsualMotion.AROUND) {
            describeNext();
        }
    }

    /** All samples, in their order. */
    List<Sample> finish() {
        while (!waiting.isEmpty()) {
            describeNext();
            SignOfLife.give();
        }
        return samples;
    }

    private void describeNext() {
        int index = window.size() - waiting.size();
        Measured next = waiting.remove();
        List<MovingObject> objects = next.fault == FrameFault.SMEARED
                ? List.of()
                : appearances.ofMotion(next.image, new UsualMotion(window, index).regions(next.motion, next.changes));
        boolean blank = next.fault != FrameFault.NONE && objects.stream().noneMatch(MovingObject::isActive);
        samples.add(new Sample(next.frame, next.seconds, objects, next.scene, blank));
        if (index == UsualMotion.AROUND) {
            window.removeFirst();
        }
    }
}
