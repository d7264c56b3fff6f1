package io.flowcut.activities.prompts;

import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.BoxedMask;
import io.flowcut.activities.mask.FrameObject;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.FlowPath;
import io.flowcut.activities.matching.VideoMotion;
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

/** The boxes of objects in the frames near their prompts. A box follows the flow of its middle, which is surest to show the object. Not thread-safe. */
final class CarriedBoxes {
    /** Lower than that of a box that a person gave. */
    private static final double SCORE = 0.75;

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
                .filter(leg -> leg.way() != Schedule.Way.FOLLOW)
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
                    at -> given.computeIfAbsent(at, prompts::at).stream()
                            .filter(prompt -> prompt.identity().equals(leg.identity()))
                            .findFirst()
                            .orElseThrow()
                            .object());
        }
        return Objects.requireNonNullElse(boxes.remove(frame), List.of());
    }

    private void carry(Schedule.Leg leg, IntFunction<FrameObject> promptAt) {
        boolean between = leg.way() == Schedule.Way.INTERPOLATE;
        List<Motion> motion = motion(leg.first(), leg.end() + (between ? 1 : 0));
        FrameObject object = promptAt.apply(leg.from());
        int width = object.mask().width();
        int height = object.mask().height();
        Box from = object.mask().box();
        Box to = between ? promptAt.apply(leg.end()).mask().box() : from;
        double[][] away = FlowPath.of(middle(from), motion, width, leg.isForward());
        double[][] back = between ? FlowPath.of(middle(to), motion, width, false) : away;
        for (int frame = leg.first(); frame < leg.end(); frame++) {
            int step = frame - leg.first();
            double share = between ? (double) step / (motion.size() - 1) : 0;
            Box box = from.towards(to, share)
                    .moved((int) Math.round((1 - share) * away[step][0] + share * back[step][0]), (int)
                            Math.round((1 - share) * away[step][1] + share * back[step][1]))
                    .within(new Box(0, 0, width, height));
            if (frame != leg.from() && keyFrames.get(frame) && box.area() > 0) {
                boxes.computeIfAbsent(frame, none -> new ArrayList<>())
                        .add(FrameObject.ofBox(box, width, height, SCORE)
                                .with(object.identity(), object.category(), null));
            }
        }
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
