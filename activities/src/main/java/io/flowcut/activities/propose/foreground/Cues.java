package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.propose.foreground.MotionEvidence.Evidence;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * All that speaks for or against an object at each pixel of a shot, as {@link FusionNetwork} is shown it. The network learned from
 * such numbers: after a change of them, or of what they are made of, measure it, and a new training beside it. Thread-safe.
 */
final class Cues {
    /** What is left of the trust after each frame: in objectness, which few frames have, and in what was found in the others. */
    private static final float OBJECTNESS_FADING = 0.85f;

    private static final float FOUND_FADING = 0.7f;
    /** Frames to each side whose images are laid over a frame: what is slow shows only in the farther ones. */
    private static final int[] BESIDE = {1, 3};
    /** Difference of two images, in levels of a channel, that counts half. */
    private static final float DIFFERENCE = 7;
    /** Motion in cells that noise makes. */
    private static final double NOISE = 0.05;
    /** Levels of L, a and b that an image has to each side of their middle, for the most part. */
    private static final float[] LEVELS = {128, 64, 64};

    private final ShotForeground shot;
    private final FlowField grid;
    private final AlongFlow along;
    private final ShotColours colours;
    /** How much each cell of each frame looks like an object, from -1 to 1; 0 where the flow brings no objectness. */
    private final float[][] objectness;

    private final float[][] foundBeside;
    /** The speed of what moves in the shot, in cells a frame. */
    private final float usualSpeed;

    Cues(ShotForeground shot) {
        this.shot = shot;
        grid = shot.flows().get(0).forward().orElseThrow();
        along = new AlongFlow(shot.flows());
        colours = new ShotColours(shot.background().images, shot.objects(), shot.width(), shot.height());
        objectness = along.carry(t -> onGrid(shot.scores().tokens().get(t).objectness()), OBJECTNESS_FADING, 1);
        IntFunction<float[]> found =
                t -> PlaneFilter.resize(shot.objects()[t], shot.width(), shot.height(), 1, grid.width(), grid.height());
        foundBeside = along.carry(found, FOUND_FADING, 0);
        usualSpeed = usualSpeed();
    }

    private float[] onGrid(float[] tokens) {
        return tokens.length == 0 ? tokens : shot.scores().resized(tokens, grid.width(), grid.height());
    }

    private float usualSpeed() {
        double sum = 0;
        double weights = Double.MIN_NORMAL;
        for (Evidence frame : shot.scores().evidence()) {
            float[] moving = onGrid(frame.moving());
            float[] speeds = speeds(frame);
            for (int i = 0; i < speeds.length; i++) {
                sum += moving[i] * moving[i] * speeds[i];
                weights += moving[i] * moving[i];
            }
        }
        return (float) (NOISE + sum / weights);
    }

    /** Of each cell, against the camera. */
    private float[] speeds(Evidence frame) {
        float[] speeds = new float[grid.width() * grid.height()];
        float[] vectors = frame.motion().map(FlowField::vectors).orElseGet(() -> new float[2 * speeds.length]);
        for (int i = 0; i < speeds.length; i++) {
            speeds[i] = (float) FlowField.length(vectors[2 * i], vectors[2 * i + 1]);
        }
        return speeds;
    }

    /** The planes of a frame, with numbers from -1 to 1. {@code tools/models/fusion.py} names them in this order. */
    List<float[]> of(int frame) {
        Evidence evidence = shot.scores().evidence().get(frame);
        List<float[]> planes = new ArrayList<>();
        planes.add(scaled(shot.objects()[frame], 2, -1));
        planes.add(scaled(shot.scores().pixels(frame, shot.width(), shot.height()), 4 / 3f, -1));
        planes.add(shot.behind()[frame]);
        planes.add(shot.scores().resized(evidence.moving(), shot.width(), shot.height()));
        planes.add(inPixels(shares(speeds(evidence), usualSpeed)));
        planes.add(inPixels(along.followed(frame)));
        planes.add(inPixels(foundBeside[frame]));
        planes.add(inPixels(objectness[frame]));
        planes.add(colours.of(frame));
        for (int away : BESIDE) {
            planes.addAll(differences(frame, away));
        }
        byte[] image = shot.background().images.get(frame);
        for (int channel = 0; channel < LEVELS.length; channel++) {
            float[] plane = new float[image.length / 3];
            for (int i = 0; i < plane.length; i++) {
                plane[i] = (image[3 * i + channel] & 0xff) - 128;
            }
            planes.add(scaled(plane, 1 / LEVELS[channel], 0));
        }
        return planes;
    }

    /** The speed of each pixel against the camera, in cells a frame. */
    float[] speed(int frame) {
        return inPixels(speeds(shot.scores().evidence().get(frame)));
    }

    private float[] inPixels(float[] cells) {
        return PlaneFilter.resize(cells, grid.width(), grid.height(), 1, shot.width(), shot.height());
    }

    /** The smaller and the larger difference from the images so far away: an object has both, the ground that it uncovers one. */
    private List<float[]> differences(int frame, int away) {
        List<Evidence> evidence = shot.scores().evidence();
        List<float[]> sides = new ArrayList<>();
        for (int other : new int[] {frame - away, frame + away}) {
            shot.background().difference(frame, other, evidence, grid).ifPresent(sides::add);
        }
        sides.forEach(side -> shares(side, DIFFERENCE));
        float[] smaller = new float[shot.width() * shot.height()];
        float[] larger = new float[smaller.length];
        float[] one = sides.isEmpty() ? smaller : sides.get(0);
        float[] other = sides.size() < 2 ? one : sides.get(1);
        for (int i = 0; i < smaller.length; i++) {
            smaller[i] = Math.min(one[i], other[i]);
            larger[i] = Math.max(one[i], other[i]);
        }
        return List.of(smaller, larger);
    }

    private static float[] scaled(float[] values, float factor, float shift) {
        float[] scaled = new float[values.length];
        for (int i = 0; i < scaled.length; i++) {
            scaled[i] = Math.max(-1, Math.min(1, factor * values[i] + shift));
        }
        return scaled;
    }

    /** Brings values from 0 on below 1, in their place; {@code half} becomes 0.5. */
    private static float[] shares(float[] values, float half) {
        for (int i = 0; i < values.length; i++) {
            values[i] /= values[i] + half;
        }
        return values;
    }
}
