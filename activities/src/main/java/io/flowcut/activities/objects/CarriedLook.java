package io.flowcut.activities.objects;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.Way;
import io.flowcut.activities.video.PlaneFilter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Corrects what was found in a shot by its look, region by region. The flow carries the look from the few frames that were asked to
 * all others. Where a clear part of a region looks like an object, the rest goes: a wake, a shadow, rocks close to the camera. A region
 * that the look does not know stays as it is, for the network has seen few kinds of things.
 */
final class CarriedLook {
    /** What is left of the trust in a look after each frame. */
    private static final float FADING = 0.85f;
    /** Trust from which a look counts in full. */
    private static final float TRUSTED = 0.5f;
    /** Square of the distance in cells by which flow may fail to lead back. */
    private static final double FLOW_NOISE = 0.1;
    /** What a pixel loses that surely looks like no object, and gains that surely looks like one. */
    private static final float LOST = 0.8f;

    private static final float GAINED = 0.15f;
    /** Share of a region that has to look like an object for the rest to lose anything, and to lose in full. */
    private static final float KNOWN_FROM = 0.1f;

    private static final float KNOWN_FULLY = 0.3f;

    private final List<FlowPair> flows;
    private final List<FrameTokens> shot;
    private final PlaneFilter filter;
    private final int width;
    private final int height;

    /** @param flows of each frame of the shot, on the coarse grid */
    CarriedLook(List<FlowPair> flows, List<FrameTokens> shot, PlaneFilter filter) {
        this.flows = flows;
        this.shot = shot;
        this.filter = filter;
        FlowField grid = flows.get(0).forward().orElseThrow();
        width = grid.width();
        height = grid.height();
    }

    /**
     * Corrects the pixels of the shot.
     *
     * @param objects by frame and pixel, from 0 to 1: above 0.5 is an object
     */
    void process(float[][] objects, int columns, int rows) {
        if (shot.stream().allMatch(frame -> frame.look().length == 0)) {
            return;
        }
        // Two numbers a cell: the look times the trust in it, and the trust.
        float[][] looks = new float[shot.size()][2 * width * height];
        sweep(0, 1, looks);
        sweep(shot.size() - 1, -1, looks);
        for (int t = 0; t < objects.length; t++) {
            correct(objects[t], filter.resize(looks[t], width, height, 2, columns, rows), columns, rows);
        }
    }

    /** Adds to each frame what those at one side of it say, and half of its own look. */
    private void sweep(int first, int step, float[][] looks) {
        float[] carried = new float[2 * width * height];
        for (int t = first; t >= 0 && t < looks.length; t += step) {
            if (t != first) {
                carried = step > 0
                        ? carry(
                                carried,
                                flows.get(t).backward(),
                                flows.get(t - 1).forward())
                        : carry(
                                carried,
                                flows.get(t).forward(),
                                flows.get(t + 1).backward());
            }
            float[] own = own(shot.get(t));
            for (int i = 0; i < carried.length; i++) {
                looks[t][i] += carried[i] + own[i] / 2;
                carried[i] += own[i];
            }
        }
    }

    private float[] own(FrameTokens frame) {
        float[] own = new float[2 * width * height];
        if (frame.look().length > 0) {
            float[] look = filter.resize(frame.look(), frame.columns(), frame.rows(), 1, width, height);
            for (int i = 0; i < look.length; i++) {
                own[2 * i] = look[i];
                own[2 * i + 1] = 1;
            }
        }
        return own;
    }

    /** The look of the frame that {@code there} leads to, trusted as far as {@code back} leads back. */
    private float[] carry(float[] look, Optional<FlowField> there, Optional<FlowField> back) {
        if (there.isEmpty() || back.isEmpty()) {
            return new float[look.length];
        }
        Way way = Way.of(there.get(), back.get(), FLOW_NOISE);
        float[] carried = way.fetch(look, 2);
        for (int i = 0; i < carried.length; i++) {
            carried[i] *= FADING * way.trust()[i / 2];
        }
        return carried;
    }

    private void correct(float[] objects, float[] look, int columns, int rows) {
        // From -1, surely no object, to 1.
        float[] says = new float[objects.length];
        byte[] inside = new byte[objects.length];
        for (int i = 0; i < objects.length; i++) {
            says[i] = (2 * look[2 * i] - look[2 * i + 1]) / Math.max(TRUSTED, look[2 * i + 1]);
            inside[i] = (byte) (objects[i] > 0.5f ? 1 : 0);
        }
        int[] regions = filter.regions(inside, columns, rows);
        float[] known = known(regions, says);
        for (int i = 0; i < objects.length; i++) {
            float change = says[i] * (says[i] > 0 ? GAINED : LOST * known[regions[i]]);
            objects[i] = Math.min(1, Math.max(0, objects[i] + change));
        }
    }

    /** How surely each region holds something that looks like an object, from 0 to 1. */
    private static float[] known(int[] regions, float[] says) {
        float[] known = new float[1 + Arrays.stream(regions).max().orElse(0)];
        int[] areas = new int[known.length];
        for (int i = 0; i < regions.length; i++) {
            known[regions[i]] += Math.max(0, says[i]);
            areas[regions[i]]++;
        }
        for (int region = 0; region < known.length; region++) {
            float share = known[region] / Math.max(1, areas[region]);
            known[region] = Math.min(1, Math.max(0, (share - KNOWN_FROM) / (KNOWN_FULLY - KNOWN_FROM)));
        }
        return known;
    }
}
