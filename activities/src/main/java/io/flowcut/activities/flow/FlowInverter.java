package io.flowcut.activities.flow;

/**
 * Derives the flow back from the flow forth: a field b with {@code b(x) = -f(x + b(x))}, by the fixed-point iteration of
 * Chen et al., A simple fixed-point approach to invert a deformation field, Medical Physics 2008. Where the forward field
 * folds, as at the border of what moves, either of the motions that meet there comes out; where it leads out of the
 * image, the vector at the nearest border counts. Not thread-safe.
 */
public final class FlowInverter {
    /** Smooth fields are within 0.01 pixels by then. */
    private static final int ITERATIONS = 8;
    /** Below this change of both components, in pixels, a vector has arrived. */
    private static final float ARRIVED = 0.01f;

    public FlowField process(FlowField forward) {
        int width = forward.width();
        int height = forward.height();
        float[] inverse = new float[2 * width * height];
        BilinearSampler field = new BilinearSampler(width, height);
        for (int y = 0, i = 0; y < height; y++) {
            for (int x = 0; x < width; x++, i += 2) {
                float dx = 0;
                float dy = 0;
                for (int iteration = 0; iteration < ITERATIONS; iteration++) {
                    field.moveTo(x + dx, y + dy);
                    float u = finite(field.value(forward.vectors(), 2, 0));
                    float v = finite(field.value(forward.vectors(), 2, 1));
                    boolean arrived = Math.abs(dx + u) < ARRIVED && Math.abs(dy + v) < ARRIVED;
                    dx = -u;
                    dy = -v;
                    if (arrived) {
                        break;
                    }
                }
                inverse[i] = dx;
                inverse[i + 1] = dy;
            }
        }
        return new FlowField(width, height, inverse);
    }

    private static float finite(float value) {
        return Float.isFinite(value) ? value : 0;
    }
}
