package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.RigidScene;
import io.flowcut.activities.flow.RigidScene.Match;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** The cells of a frame, followed along the coarse flow for several frames, so that the camera has moved far enough to show the scene's depth. */
final class FlowWindow {
    /** The most frames that cells are followed for. */
    static final int SPAN = 8;

    /** The forward-backward error at which a cell is lost: so many cells, plus this share of its step. */
    private static final double ERROR = 0.1;

    /** Where most cells are lost in fewer steps, the background is no rigid scene, but water or smoke. */
    private static final int FEWEST_STEPS = 3;

    /** One cell of the background is fitted in each square of this side. */
    private static final int SPACING = 3;

    private final int width;

    /** Where each cell has arrived, as x and y; NaN for one that was lost. */
    private final float[] places;

    private FlowWindow(int width, float[] places) {
        this.width = width;
        this.places = places;
    }

    /**
     * It ends early where most cells would be lost, as in a fast pan.
     *
     * @param flows of the frame and of those after it in its shot
     * @return empty where that is so soon that it tells nothing, and for the last frame of a shot
     */
    static Optional<FlowWindow> of(List<FlowPair> flows) {
        if (flows.size() < 2 || flows.get(0).forward().isEmpty()) {
            return Optional.empty();
        }
        FrameSize grid = flows.get(0).forward().get().size();
        float[] start = new float[2 * grid.width() * grid.height()];
        for (int cell = 0; 2 * cell < start.length; cell++) {
            start[2 * cell] = cell % grid.width();
            start[2 * cell + 1] = Math.floorDiv(cell, grid.width());
        }
        FlowWindow window = new FlowWindow(grid.width(), start);
        int steps = 0;
        for (; steps < Math.min(SPAN, flows.size() - 1); steps++) {
            Optional<FlowField> forward = flows.get(steps).forward();
            Optional<FlowField> back = flows.get(steps + 1).backward();
            if (forward.isEmpty() || back.isEmpty()) {
                break;
            }
            FlowWindow longer = window.then(forward.get(), back.get());
            if (2 * longer.cells().filter(longer::isFollowed).count()
                    < window.cells().count()) {
                return steps < FEWEST_STEPS ? Optional.empty() : Optional.of(window);
            }
            window = longer;
        }
        return steps == 0 ? Optional.empty() : Optional.of(window);
    }

    FrameSize grid() {
        return new FrameSize(width, places.length / 2 / width);
    }

    /** The cells, by their indices, that pass a test and were followed to the end. */
    List<Match> matches(IntPredicate wanted) {
        return cells().filter(wanted.and(this::isFollowed))
                .mapToObj(cell ->
                        new Match(cell % width, Math.floorDiv(cell, width), places[2 * cell], places[2 * cell + 1]))
                .toList();
    }

    /** The column at which a cell has arrived; NaN if it was lost. */
    double arrivalX(int cell) {
        return places[2 * cell];
    }

    /** The row at which a cell has arrived; NaN if it was lost. */
    double arrivalY(int cell) {
        return places[2 * cell + 1];
    }

    /** The scene that fits the cells outside a mask. */
    Optional<RigidScene> scene(Plane objects) {
        return RigidScene.of(
                matches(cell -> cell % width % SPACING == 1 && cell / width % SPACING == 1 && !objects.has(cell)));
    }

    private IntStream cells() {
        return IntStream.range(0, places.length / 2);
    }

    private boolean isFollowed(int cell) {
        return !Float.isNaN(places[2 * cell]);
    }

    private FlowWindow then(FlowField forward, FlowField back) {
        float[] next = new float[places.length];
        Arrays.fill(next, Float.NaN);
        BilinearSampler at = new BilinearSampler(width, forward.height());
        cells().filter(this::isFollowed).forEach(cell -> {
            at.moveTo(places[2 * cell], places[2 * cell + 1]);
            float dx = at.value(forward.vectors(), 2, 0);
            float dy = at.value(forward.vectors(), 2, 1);
            float x = places[2 * cell] + dx;
            float y = places[2 * cell + 1] + dy;
            at.moveTo(x, y);
            double error = FlowField.length(dx + at.value(back.vectors(), 2, 0), dy + at.value(back.vectors(), 2, 1));
            boolean inside = x >= 0 && y >= 0 && x <= width - 1 && y <= forward.height() - 1;
            if (inside && error < ERROR * (1 + FlowField.length(dx, dy))) {
                next[2 * cell] = x;
                next[2 * cell + 1] = y;
            }
        });
        return new FlowWindow(width, next);
    }
}
