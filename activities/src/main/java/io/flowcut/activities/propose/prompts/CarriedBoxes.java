package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.track.FlowPath;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** The boxes of objects in the frames near their prompts. Between two prompts a box goes straight, apart from the motion of the camera;
 * flow does worse there, since it follows what passes in front. Beyond a prompt, it follows the flow of its middle. Not thread-safe. */
final class CarriedBoxes {

    private final Schedule schedule;
    private final VideoMotion motions;
    private final Map<Integer, List<Schedule.Span>> byFirstFrame;
    private final NavigableMap<Integer, Motion> window = new TreeMap<>();
    private final Map<Integer, List<FrameObject>> boxes = new HashMap<>();
    private int read;

    /** @param motions of the video from its first frame */
    CarriedBoxes(Schedule schedule, VideoMotion motions) {
        this.schedule = schedule;
        this.motions = motions;
        byFirstFrame = schedule.spans.stream()
                .filter(span -> span.method() != Schedule.Method.FOLLOW)
                .collect(Collectors.groupingBy(Schedule.Span::first));
    }

    /** Is asked for all frames in order. */
    List<FrameObject> at(int frame) {
        Map<Integer, List<ViewPrompts.Prompt>> given = new HashMap<>();
        for (Schedule.Span span : byFirstFrame.getOrDefault(frame, List.of())) {
            IntFunction<List<ViewPrompts.Prompt>> prompts = at -> given.computeIfAbsent(at, schedule.prompts::at);
            carry(span, at -> ViewPrompts.of(span.identity(), prompts.apply(at)).object());
        }
        return Objects.requireNonNullElse(boxes.remove(frame), List.of());
    }

    private void carry(Schedule.Span span, IntFunction<FrameObject> promptAt) {
        boolean between = span.method() == Schedule.Method.INTERPOLATE;
        List<Motion> motion = motion(span.first(), span.end() + (between ? 1 : 0));
        FrameObject object = promptAt.apply(span.from());
        int width = object.mask().width();
        int height = object.mask().height();
        Box from = object.mask().box();
        Box to = between ? promptAt.apply(span.end()).mask().box() : from;
        double[][] path =
                between ? shake(from, motion, width) : FlowPath.of(middle(from), motion, width, span.isForward());
        for (int frame = span.first(); frame < span.end(); frame++) {
            int step = frame - span.first();
            double share = between ? (double) step / (motion.size() - 1) : 0;
            Box box = from.towards(to, share)
                    .moved((int) Math.round(path[step][0]), (int) Math.round(path[step][1]))
                    .within(new Box(0, 0, width, height));
            if (frame != span.from() && schedule.keyFrames.get(frame) && box.area() > 0) {
                boxes.computeIfAbsent(frame, none -> new ArrayList<>())
                        .add(FrameObject.ofBox(box, width, height, ViewPrompts.ROUGH_BOX)
                                .with(object.identity(), object.category(), null));
            }
        }
    }

    /** For each frame, how far the camera takes a box off the straight line between the first frame and the last. */
    private static double[][] shake(Box box, List<Motion> motion, int width) {
        Optional<FlowField> grid = motion.get(0).flow().forward();
        double scale = grid.map(flow -> (double) flow.width() / width).orElse(1.0);
        int last = motion.size() - 1;
        double[] x = new double[last + 1];
        double[] y = new double[last + 1];
        x[0] = scale * (box.left() + box.width() / 2.0);
        y[0] = scale * (box.top() + box.height() / 2.0);
        for (int i = 0; i < last; i++) {
            x[i + 1] = motion.get(i).camera().x(x[i], y[i]);
            y[i + 1] = motion.get(i).camera().y(x[i], y[i]);
        }
        double[][] off = new double[last + 1][2];
        for (int i = 0; i <= last; i++) {
            off[i][0] = (x[i] - x[0] - (x[last] - x[0]) * i / last) / scale;
            off[i][1] = (y[i] - y[0] - (y[last] - y[0]) * i / last) / scale;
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
        Box half = new Box(box.left(), box.top(), (box.width() + 1) / 2, (box.height() + 1) / 2);
        Rle filled = Rle.full(half.width(), half.height());
        return new BoxedMask(half.moved(box.width() / 4, box.height() / 5), filled.decode());
    }
}
