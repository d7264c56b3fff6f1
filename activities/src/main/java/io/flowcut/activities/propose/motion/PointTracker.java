package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.propose.foreground.MotionEvidence.Evidence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Covers the foreground of a shot with point trajectories (Sundaram, Brox and Keutzer, Dense Point Trajectories by GPU-accelerated Large
 * Displacement Optical Flow, ECCV 2010). A point ends where the backward flow does not lead back, and on a motion boundary.
 *
 * @param width of the grid of the flow
 */
record PointTracker(int width, int height) {
    /** Cells between points. */
    private static final int SPACING = 2;
    /** Distance from there to back, in cells and in units of the motion, from which a point is lost. */
    private static final double LOST = 0.1;
    /** Difference of neighbouring vectors, in cells and in units of the motion against the camera, that makes a motion boundary. */
    private static final double STEEP = 0.1;

    private static final double STEEP_SHARE = 0.5;

    /** The trajectories, in the order of their first frames, on the cells of each frame whose values are above 0.5. */
    List<Trajectory> process(float[][] foreground, List<FlowPair> flows, List<Evidence> evidence) {
        List<Trajectory> all = new ArrayList<>();
        List<Trajectory> live = new ArrayList<>();
        for (int t = 0; t < foreground.length; t++) {
            live = cover(live, foreground[t], t, all);
            Optional<FlowField> back = t + 1 < flows.size() ? flows.get(t + 1).backward() : Optional.empty();
            live = advance(live, flows.get(t).forward(), back, evidence.get(t).motion());
        }
        return all;
    }

    /** Those points that are still on the foreground, one in each place, and new ones where there are none, which are added to {@code all}. */
    private List<Trajectory> cover(List<Trajectory> live, float[] foreground, int frame, List<Trajectory> all) {
        List<Trajectory> next = new ArrayList<>();
        BilinearSampler place = new BilinearSampler(width, height);
        int across = width / SPACING + 2;
        boolean[] taken = new boolean[across * (height / SPACING + 2)];
        boolean[] covered = new boolean[taken.length];
        for (Trajectory point : live) {
            float x = point.x(frame);
            float y = point.y(frame);
            boolean inside = x >= 0 && y >= 0 && x <= width - 1 && y <= height - 1;
            place.moveTo(x, y);
            int nearest = Math.round(y / SPACING) * across + Math.round(x / SPACING);
            if (inside && place.value(foreground, 1, 0) > 0.5f && !taken[nearest]) {
                taken[nearest] = true;
                next.add(point);
                int corner = (int) y / SPACING * across + (int) x / SPACING;
                for (int around : new int[] {corner, corner + 1, corner + across, corner + across + 1}) {
                    double away = FlowField.length(x - SPACING * (around % across), y - SPACING * (around / across));
                    covered[around] |= away < 0.8 * SPACING;
                }
            }
        }
        for (int y = 0; y < height; y += SPACING) {
            for (int x = 0; x < width; x += SPACING) {
                if (foreground[y * width + x] > 0.5f && !covered[y / SPACING * across + x / SPACING]) {
                    Trajectory point = new Trajectory(frame, x, y);
                    next.add(point);
                    all.add(point);
                }
            }
        }
        return next;
    }

    /** Moves points to the next frame; returns those that are not lost on the way. */
    private List<Trajectory> advance(
            List<Trajectory> live, Optional<FlowField> forward, Optional<FlowField> backward, Optional<FlowField> own) {
        if (forward.isEmpty() || backward.isEmpty()) {
            live.forEach(point -> point.advance(0, 0, 0));
            return live;
        }
        float[] there = forward.get().vectors();
        float[] back = backward.get().vectors();
        float[] motion = own.orElseThrow().vectors();
        BilinearSampler place = new BilinearSampler(width, height);
        List<Trajectory> kept = new ArrayList<>();
        for (Trajectory point : live) {
            float x = point.x(point.end());
            float y = point.y(point.end());
            place.moveTo(x, y);
            float dx = place.value(there, 2, 0);
            float dy = place.value(there, 2, 1);
            int cell = Math.round(y) * width + Math.round(x);
            float speed = (float) FlowField.length(motion[2 * cell], motion[2 * cell + 1]);
            point.advance(dx, dy, speed);
            place.moveTo(x + dx, y + dy);
            double off = FlowField.length(dx + place.value(back, 2, 0), dy + place.value(back, 2, 1));
            if (off <= LOST * (1 + FlowField.length(dx, dy)) && !isOnBoundary(cell, there, speed)) {
                kept.add(point);
            }
        }
        return kept;
    }

    private boolean isOnBoundary(int cell, float[] flow, float speed) {
        int x = cell % width;
        int[] beside = {
            x > 0 ? cell - 1 : cell,
            x < width - 1 ? cell + 1 : cell,
            Math.max(cell - width, x),
            cell + width < width * height ? cell + width : cell
        };
        double steepest = 0;
        for (int other : beside) {
            float across = Math.abs(flow[2 * cell] - flow[2 * other]);
            steepest = Math.max(steepest, across + Math.abs(flow[2 * cell + 1] - flow[2 * other + 1]));
        }
        return steepest > STEEP + STEEP_SHARE * speed;
    }
}
