package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.flow.Correspondence;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Carries what some frames of a shot say of their cells to the others. Trust in it fades with each frame, and where the flow does not
 * lead back.
 */
final class AlongFlow {
    /** Trust from which what was carried counts in full. */
    private static final float TRUSTED = 0.5f;
    /** Square of the distance in cells by which flow may fail to lead back. */
    private static final double FLOW_NOISE = 0.1;

    private final int cells;
    /** From each frame to the one before, and to the next. */
    private final List<Correspondence> back = new ArrayList<>();

    private final List<Correspondence> on = new ArrayList<>();

    /** @param flows of each frame of the shot, on the coarse grid */
    AlongFlow(List<FlowPair> flows) {
        FlowField grid = flows.get(0).forward().orElseThrow();
        cells = grid.width() * grid.height();
        Correspondence untrusted = new Correspondence(grid, new float[cells]);
        back.add(untrusted);
        for (int t = 1; t < flows.size(); t++) {
            Optional<FlowField> forward = flows.get(t - 1).forward();
            Optional<FlowField> backward = flows.get(t).backward();
            boolean known = forward.isPresent() && backward.isPresent();
            on.add(known ? Correspondence.of(forward.get(), backward.get(), FLOW_NOISE) : untrusted);
            back.add(known ? Correspondence.of(backward.get(), forward.get(), FLOW_NOISE) : untrusted);
        }
        on.add(untrusted);
    }

    /** How surely each cell of a frame can be followed to one of those beside it, from 0 to 1. */
    float[] followed(int frame) {
        float[] followed = new float[cells];
        for (int i = 0; i < cells; i++) {
            followed[i] = Math.max(back.get(frame).trust()[i], on.get(frame).trust()[i]);
        }
        return followed;
    }

    /**
     * What all frames together say of the cells of each: from -1, surely no, over 0, nothing, to 1.
     *
     * @param said by frame, from 0 for no to 1 for yes; empty where a frame says nothing
     * @param fading what is left of the trust after each frame
     * @param own how much a frame's own word counts, from 0 to 1
     */
    float[][] carry(IntFunction<float[]> said, float fading, float own) {
        // Two numbers a cell: what is said times the trust in it, and the trust.
        float[][] sums = new float[back.size()][2 * cells];
        for (int step : new int[] {1, -1}) {
            float[] carried = new float[2 * cells];
            for (int t = step > 0 ? 0 : sums.length - 1; t >= 0 && t < sums.length; t += step) {
                Correspondence way = (step > 0 ? back : on).get(t);
                carried = way.fetch(carried, 2);
                float[] here = said.apply(t);
                for (int i = 0; i < carried.length; i++) {
                    float word = here.length == 0 ? 0 : i % 2 == 0 ? 2 * here[i / 2] - 1 : 1;
                    carried[i] *= fading * way.trust()[i / 2];
                    sums[t][i] += carried[i] + own * word / 2;
                    carried[i] += word;
                }
            }
        }
        for (int t = 0; t < sums.length; t++) {
            float[] mean = new float[cells];
            for (int i = 0; i < cells; i++) {
                mean[i] = sums[t][2 * i] / Math.max(TRUSTED, sums[t][2 * i + 1]);
            }
            sums[t] = mean;
        }
        return sums;
    }
}
