package io.flowcut.activities.flow;

/**
 * Where the places of a frame are in another one, and how surely.
 *
 * @param trust for each vector, from 0 to 1
 */
public record Correspondence(FlowField flow, float[] trust) {
    /** Share of the squares of both vectors by which the square of the error may grow (Sundaram, Brox and Keutzer, ECCV 2010). */
    private static final double ERROR_SHARE = 0.01;

    /**
     * A flow, trusted as far as it stays in the image and the opposite one leads back.
     *
     * @param noise square of the error that is usual where nothing moves, in pixels of the fields
     */
    public static Correspondence of(FlowField there, FlowField back, double noise) {
        int width = there.width();
        int height = there.height();
        float[] trust = new float[width * height];
        BilinearSampler place = new BilinearSampler(width, height);
        for (int y = 0, i = 0; y < height; y++) {
            for (int x = 0; x < width; x++, i++) {
                float dx = there.vectors()[2 * i];
                float dy = there.vectors()[2 * i + 1];
                if (x + dx > -1 && x + dx < width && y + dy > -1 && y + dy < height) {
                    place.moveTo(x + dx, y + dy);
                    float backX = place.value(back.vectors(), 2, 0);
                    float backY = place.value(back.vectors(), 2, 1);
                    double error = (dx + backX) * (dx + backX) + (dy + backY) * (dy + backY);
                    double usual = noise + ERROR_SHARE * (dx * dx + dy * dy + backX * backX + backY * backY);
                    trust[i] = (float) Math.exp(-error / (2 * usual));
                }
            }
        }
        return new Correspondence(there, trust);
    }

    /** What a plane of the other frame, of the size of the flow, has for each place of this one. */
    public float[] fetch(float[] plane, int channels) {
        float[] fetched = new float[plane.length];
        BilinearSampler place = new BilinearSampler(flow.width(), flow.height());
        for (int y = 0, i = 0; y < flow.height(); y++) {
            for (int x = 0; x < flow.width(); x++, i++) {
                place.moveTo(x + flow.vectors()[2 * i], y + flow.vectors()[2 * i + 1]);
                for (int channel = 0; channel < channels; channel++) {
                    fetched[channels * i + channel] = place.value(plane, channels, channel);
                }
            }
        }
        return fetched;
    }
}
