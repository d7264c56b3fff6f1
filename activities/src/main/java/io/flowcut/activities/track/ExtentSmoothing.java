package io.flowcut.activities.track;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.util.List;

/**
 * Steadies the extent of small objects from one key frame to the next. A network sees such an object through a few patches, so its mask gains and
 * loses a head or a leg by chance. Each edge of its box therefore moves towards the place that the key frames on both sides expect, and its own
 * outline is stretched into that box. The mask of a large object is more exact than its box, and stays.
 *
 * @param keys the key frames, ascending
 * @param cameras the camera's motion from each key frame to the next
 */
record ExtentSmoothing(int[] keys, List<CameraStep> cameras) {
    /** The weight of the two neighbours together. */
    private static final double NEIGHBOURS = 0.5;
    /** The share of a box by which an edge moves at most, since the object may really have turned or bounced. */
    private static final double MOST = 0.25;

    /** @param scale cells of the flow, in which the homography counts, for each pixel */
    record CameraStep(Homography motion, double scale) {
        Box carry(Box box) {
            double x = scale * (box.left() + box.width() / 2.0);
            double y = scale * (box.top() + box.height() / 2.0);
            return box.moved(
                    (int) Math.round((motion.x(x, y) - x) / scale), (int) Math.round((motion.y(x, y) - y) / scale));
        }
    }

    /** @param track whose frames are indices of key frames */
    Track process(Track track, MaskSpill spill) {
        List<TrackMask> masks = track.masks();
        MaskSpill.Builder steady = spill.builder();
        for (int i = 0; i < masks.size(); i++) {
            TrackMask own = masks.get(i);
            boolean hasNeighbours = i > 0
                    && i + 1 < masks.size()
                    && masks.get(i + 1).frame() - masks.get(i - 1).frame() == 2;
            steady.add(hasNeighbours ? own.with(between(masks.get(i - 1), own, masks.get(i + 1))) : own);
        }
        return track.with(steady.build());
    }

    private Rle between(TrackMask before, TrackMask own, TrackMask after) {
        Rle mask = own.mask();
        if (!RigidMask.isSmall(mask.box(), mask.width(), mask.height())) {
            return mask;
        }
        BoxedMask boxed = BoxedMask.of(mask);
        Box box = boxed.box();
        Box expected = expected(before, own, after);
        Box steady = Box.between(
                edge(box.left(), expected.left(), box.width()),
                edge(box.top(), expected.top(), box.height()),
                edge(box.right(), expected.right(), box.width()),
                edge(box.bottom(), expected.bottom(), box.height()));
        Rle outline = Rle.encode(boxed.inside()).resized(steady.width(), steady.height());
        Rle stretched = new BoxedMask(steady, outline.decode()).inFrame(mask.width(), mask.height());
        return stretched.area() == 0 ? mask : stretched;
    }

    /** Where the object would be if it moved steadily against the scene, however the camera shakes. */
    private Box expected(TrackMask before, TrackMask own, TrackMask after) {
        Box box = own.mask().box();
        Box carried = cameras.get(own.frame()).carry(box);
        Box earlier = cameras.get(before.frame()).carry(before.mask().box());
        Box later = after.mask().box().moved(box.left() - carried.left(), box.top() - carried.top());
        int first = keys[before.frame()];
        return earlier.towards(later, (double) (keys[own.frame()] - first) / (keys[after.frame()] - first));
    }

    private static int edge(int own, int expected, int side) {
        long most = (long) (MOST * side);
        return own + (int) Math.max(-most, Math.min(most, (long) Math.rint(NEIGHBOURS * (expected - own))));
    }
}
