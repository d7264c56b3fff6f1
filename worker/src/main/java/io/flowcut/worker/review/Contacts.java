package io.flowcut.worker.review;

import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the moments in which the masks of two tracks touch. Identities are swapped there, also where nothing else looks wrong. */
final class Contacts {
    /** In a crowd, nobody would step through more. Later ones follow as frames are marked as complete. */
    static final int MOST = 500;

    /** Pixels by which two masks that touch may be apart. */
    private static final int REACH = 2;

    /** Two objects that touch again within so many labelled frames have not parted. */
    private static final int PAUSE = 10;

    private Contacts() {}

    /**
     * @param last the last frame in which they touch
     * @param box around both, in the first frame
     */
    record Contact(List<Integer> tracks, int first, int last, Box box) {}

    /** In the order of time, without those in complete frames. */
    static List<Contact> of(LabelledFrames labelled, List<Track> tracks, List<FrameRange> complete) {
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        List<Contact> contacts = new ArrayList<>();
        Map<List<Integer>, Integer> latest = new HashMap<>();
        for (int time = 0; time < labelled.count() && contacts.size() < MOST; time++) {
            int frame = labelled.frame(time);
            List<Seen<Track>> seen = FrameRanges.contain(complete, frame) ? List.of() : masks.at(frame);
            for (int i = 0; i < seen.size(); i++) {
                for (Seen<Track> other : seen.subList(i + 1, seen.size())) {
                    Seen<Track> one = seen.get(i);
                    if (!touch(one.pixels(), other.pixels())) {
                        continue;
                    }
                    List<Integer> pair = Stream.of(
                                    one.track().id(), other.track().id())
                            .sorted()
                            .toList();
                    Integer index = latest.get(pair);
                    if (index != null
                            && time - labelled.before(contacts.get(index).last()) <= PAUSE) {
                        Contact begun = contacts.get(index);
                        contacts.set(index, new Contact(pair, begun.first(), frame, begun.box()));
                    } else {
                        latest.put(pair, contacts.size());
                        contacts.add(new Contact(
                                pair,
                                frame,
                                frame,
                                one.pixels().box().with(other.pixels().box())));
                    }
                }
            }
        }
        return contacts;
    }

    private static boolean touch(Rle one, Rle other) {
        Box near = one.box().grown(REACH, REACH);
        if (one.area() == 0 || other.area() == 0 || !near.meets(other.box())) {
            return false;
        }
        int width = one.width();
        Box shared = near.within(other.box());
        BitSet reached = new BitSet();
        one.forEachPixel(pixel -> {
            Box around = new Box(pixel % width, pixel / width, 1, 1).grown(REACH, REACH);
            if (around.meets(shared)) {
                Box part = around.within(shared);
                for (int y = part.top(); y < part.bottom(); y++) {
                    int row = (y - shared.top()) * width;
                    reached.set(row + part.left(), row + part.right());
                }
            }
        });
        BitSet covered = new BitSet();
        other.forEachPixel(pixel -> {
            if (pixel >= shared.top() * width) {
                covered.set(pixel - shared.top() * width);
            }
        });
        return reached.intersects(covered);
    }
}
