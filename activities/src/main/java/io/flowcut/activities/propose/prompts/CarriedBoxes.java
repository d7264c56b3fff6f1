package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.track.FlowPath;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.workflows.video.Box;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** The boxes of objects in the frames near their prompts. Between two prompts a box goes straight, apart from the motion of the camera;
 * flow does worse there, since it follows what passes in front. Beyond a prompt, it follows the flow of its middle. Not thread-safe. */
final class CarriedBoxes {

    private final ViewPrompts prompts;
    private final VideoMotion motions;
    private final Deque<Schedule.Leg> coming;
    private final NavigableMap<Integer, Motion> window = new TreeMap<>();
    private final Map<Integer, List<FrameObject>> boxes = new HashMap<>();
    private final BitSet keyFrames;
    private int read;

    /** @param motions of the video from its first frame */
    CarriedBoxes(ViewPrompts prompts, Schedule schedule, VideoMotion motions) {
        this.prompts = prompts;
        this.motions = motions;
        keyFrames = schedule.keyFrames();
        coming = schedule.legs().stream()
                .filter(leg -> leg.method() != Schedule.Method.FOLLOW)
                .sorted(Comparator.comparingInt(Schedule.Leg::first))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** Is asked for all frames in order. */
    List<FrameObject> at(int frame) {
        Map<Integer, List<ViewPrompts.Prompt>> given = new HashMap<>();
        while (!coming.isEmpty() && coming.getFirst().first() <= frame) {
            Schedule.Leg leg = coming.removeFirst();
            carry(
                    leg,
                    at -> ViewPrompts.of(leg.identity(), given.computeIfAbsent(at, prompts::at))
                            .object());
        }
        return Objects.requireNonNullElse(boxes.remove(frame), List.of());
    }

    private void carry(Schedule.Leg leg, IntFunction<FrameObject> promptAt) {
        boolean between = leg.method() == Schedule.Method.INTERPOLATE;
        List<Motion> motion = motion(leg.first(), leg.end() + (between ? 1 : 0));
        FrameObject object = promptAt.apply(leg.from());
        int width = object.mask().width();
        int height = object.mask().height();
        Box from = object.mask().box();
        Box to = between ? promptAt.apply(leg.end()).mask().box() : from;
        double[][] path =
                between ? shake(from, motion, width) : FlowPath.of(middle(from), motion, width, leg.isForward());
        for (int frame = leg.first(); frame < leg.end(); frame++) {
            int step = frame - leg.first();
            double share = between ? (double) step / (motion.size() - 1) : 0;
            Box box = from.towards(to, share)
                    .moved((int) Math.round(path[step][0]), (int) Math.round(path[step][1]))
                    .within(new Box(0, 0, width, height));
            if (frame != leg.from() && keyFrames.get(frame) && box.area() > 0) {
                boxes.computeIfAbsent(frame, none -> new ArrayList<>())
                        .add(FrameObject.ofBox(box, width, height, ViewPrompts.ROUGH_BOX)
                                .with(object.identity(), object.category(), null));
            }
        }
    }

    /** For each frame, how far the camera takes a box off the straight line between the first frame and the last. */
    private static double[][] shake(Box box, List<Motion> motion, int width) {
        double scale = motion.get(0)
                .flow()
                .forward()
                .map(flow -> (double) flow.width() / width)
                .orElse(1.0);
        int last = motion.size() - 1;
        double[][] centres = new double[last + 1][];
        centres[0] = new double[] {scale * (box.left() + box.width() / 2.0), scale * (box.top() + box.height() / 2.0)};
        for (int i = 0; i < last; i++) {
            Homography camera = motion.get(i).camera();
            centres[i + 1] =
                    new double[] {camera.x(centres[i][0], centres[i][1]), camera.y(centres[i][0], centres[i][1])};
        }
        double[][] off = new double[last + 1][2];
        for (int i = 0; i <= last; i++) {
            for (int axis = 0; axis < 2; axis++) {
                off[i][axis] =
                        (centres[i][axis] - centres[0][axis] - (centres[last][axis] - centres[0][axis]) * i / last)
                                / scale;
            }
        }
        return off;
    }

    private List<Motion> motion(int first, int end) {
        window.headMap(first).clear();
        for (; read < end; read++) {
            Motion next = motions.next();
            if (read >= first) {
                window.put(read, next);
            }
        }
        return List.copyOf(window.subMap(first, end).values());
    }

    private static BoxedMask middle(Box box) {
        Box middle = new Box(
                box.left() + box.width() / 4,
                box.top() + box.height() / 5,
                (box.width() + 1) / 2,
                (box.height() + 1) / 2);
        return new BoxedMask(middle, Rle.full(middle.width(), middle.height()).decode());
    }
}
