package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToDoubleFunction;

/**
 * Decides how each object gets from its prompts into the frames that have none, and which frames are key frames.
 *
 * <ul>
 *   <li>Between prompts that are near in time, its box is interpolated, and the boxes of a key frame share one pass of SAM's encoder.
 *   <li>Further away, and from masks or points of a few objects, SAM follows it by its memory. That is better, and costs time for each object.
 * </ul>
 *
 * An object without an identity goes halfway to the next frame with labels, where matching joins it to the one that comes from there.
 */
final class Schedule {
    /** Seconds between prompts up to which a box is carried. */
    private static final double NEAR = 1.5;

    /** Objects of a frame up to which masks are followed even then. */
    private static final int FEW = 3;

    /** Key frames a second for boxes, and for objects that are followed, of which the fast ones get further frames between. */
    private static final double BOX_RATE = 7;

    private static final double FOLLOW_RATE = 6;

    private final IntToDoubleFunction seconds;
    final ViewPrompts prompts;
    final List<Span> spans = new ArrayList<>();
    final BitSet keyFrames = new BitSet();

    /** The last prompt of each object that may still be visible. */
    private final Map<Identity, End> open = new LinkedHashMap<>();

    /** How an object gets through the frames of a span. */
    enum Method {
        /** Its box goes towards its prompt in the frame after the last one. */
        INTERPOLATE,
        CARRY,
        FOLLOW
    }

    /**
     * The frames on one side of a prompt.
     *
     * @param number its place among all spans
     * @param last before {@code from} for a span back in time; the same for points that only need their mask
     */
    record Span(int number, Identity identity, int from, int last, Method method) {
        int first() {
            return Math.min(from, last);
        }

        int end() {
            return Math.max(from, last) + 1;
        }

        boolean isForward() {
            return last >= from;
        }
    }

    /** @param followed whether it is followed however near the next prompt is */
    private record End(Identity identity, int frame, boolean followed, boolean points) {}

    /** @param shots the first frame of each; nothing is carried over a cut */
    Schedule(ViewPrompts prompts, IntToDoubleFunction seconds, List<Integer> shots, int frames, Runnable alive) {
        this.prompts = prompts;
        this.seconds = seconds;
        for (int i = 0; i < shots.size(); i++) {
            FrameRange shot = PartWriter.shot(shots, i, frames);
            connect(shot, alive);
            keyFrames.set(shot.first());
            keyFrames.set(shot.end() - 1);
        }
        prompts.frames().forEach(keyFrames::set);
        spreadKeyFrames();
    }

    private void connect(FrameRange shot, Runnable alive) {
        Set<Identity> outside = new HashSet<>();
        int previous = -1;
        for (int frame : prompts.frames().subSet(shot.first(), shot.end())) {
            List<ViewPrompts.Prompt> here = prompts.at(frame);
            long visible = here.stream().filter(ViewPrompts.Prompt::isVisible).count();
            for (ViewPrompts.Prompt prompt : here) {
                Identity identity = prompt.identity();
                End before = open.remove(identity);
                if (!prompt.isVisible()) {
                    outside.add(identity);
                    if (before != null) {
                        leave(before, frame - 1, frame - 1);
                    }
                    continue;
                }
                boolean points = !prompt.points().isEmpty();
                End end = new End(identity, frame, points || (!prompt.object().boxOnly() && visible <= FEW), points);
                if (before != null) {
                    join(before, end);
                } else if (previous >= 0 && isGoneWhereMissing(identity)) {
                    fade(end, previous);
                } else if (!outside.contains(identity)) {
                    leave(end, shot.first(), shot.first());
                }
                open.put(identity, end);
            }
            for (End missing : List.copyOf(open.values())) {
                if (missing.frame() < frame && isGoneWhereMissing(missing.identity())) {
                    fade(missing, frame);
                    open.remove(missing.identity());
                }
            }
            previous = frame;
            alive.run();
        }
        open.values().forEach(end -> leave(end, shot.end() - 1, shot.end() - 1));
        open.clear();
    }

    private boolean isGoneWhereMissing(Identity identity) {
        return prompts.isComplete() || !Identity.isGiven(identity);
    }

    private void join(End before, End after) {
        if (isCarried(before, after.frame()) && !after.points()) {
            add(before, after.frame() - 1, Method.INTERPOLATE);
        } else {
            int middle = (before.frame() + after.frame()) / 2;
            add(before, middle, Method.FOLLOW);
            add(after, middle + 1, Method.FOLLOW);
        }
    }

    /** Towards a frame with labels that lacks the object. It comes or goes somewhere on the way. */
    private void fade(End end, int lacking) {
        int back = lacking < end.frame() ? 1 : 0;
        int halfway = (end.frame() + lacking) / 2 + back;
        leave(end, halfway, Identity.isGiven(end.identity()) ? lacking + 2 * back - 1 : halfway);
    }

    /** Flow cannot tell when an object is gone, and SAM can. So each has its own last frame. */
    private void leave(End end, int carriedTo, int followedTo) {
        boolean carried = isCarried(end, followedTo) && prompts.frames().size() > 1;
        add(end, carried ? carriedTo : followedTo, carried ? Method.CARRY : Method.FOLLOW);
    }

    private boolean isCarried(End end, int frame) {
        return !end.followed() && Math.abs(seconds.applyAsDouble(frame) - seconds.applyAsDouble(end.frame())) <= NEAR;
    }

    private void add(End end, int last, Method method) {
        if (last != end.frame() || end.points()) {
            spans.add(new Span(spans.size(), end.identity(), end.frame(), last, method));
        }
    }

    /** Evenly between the frames with labels and the ends of the shots. */
    private void spreadKeyFrames() {
        BitSet followed = new BitSet();
        spans.stream()
                .filter(span -> span.method() == Method.FOLLOW)
                .forEach(span -> followed.set(span.first(), span.end()));
        int[] fixed = keyFrames.stream().toArray();
        for (int i = 1; i < fixed.length; i++) {
            int length = fixed[i] - fixed[i - 1];
            double rate = followed.get(fixed[i - 1] + 1, fixed[i]).isEmpty() ? BOX_RATE : FOLLOW_RATE;
            long steps = Math.min(
                    length, Math.round(rate * (seconds.applyAsDouble(fixed[i]) - seconds.applyAsDouble(fixed[i - 1]))));
            for (long step = 1; step < steps; step++) {
                keyFrames.set(fixed[i - 1] + (int) (step * length / steps));
            }
        }
    }
}
