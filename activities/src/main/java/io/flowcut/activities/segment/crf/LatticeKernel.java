package io.flowcut.activities.segment.crf;

/**
 * The inner loops of a lattice filter for a fixed number of channels.
 *
 * <p>Channels of a slot or point lie side by side, so one look-up of a vertex serves all masks of the frame. The number of
 * channels is fixed for each kernel because a loop over a few channels costs the JIT more than the arithmetic, and
 * vertices are taken three at a time, so that the sums of one vertex do not wait for those of another.
 *
 * <p>Slots and weights of the first point begin at {@code start}, those of the next one {@code step} further.
 */
enum LatticeKernel {
    ONE(1) {
        @Override
        void slice(int[] slots, float[] weights, int start, int step, int count, float[] values, float[] points) {
            for (int p = 0, i = start; p < count; p++, i += step) {
                points[p] += weights[i] * values[slots[i]]
                        + weights[i + 1] * values[slots[i + 1]]
                        + weights[i + 2] * values[slots[i + 2]];
            }
        }

        @Override
        void splat(int[] slots, float[] weights, int start, int step, int count, float[] points, float[] values) {
            for (int p = 0, i = start; p < count; p++, i += step) {
                float v0 = points[p];
                values[slots[i]] += weights[i] * v0;
                values[slots[i + 1]] += weights[i + 1] * v0;
                values[slots[i + 2]] += weights[i + 2] * v0;
            }
        }

        @Override
        void blur(int[] chains, int end, float[] values) {
            int at = 0;
            float before0 = 0;
            float here0 = 0;
            for (int i = 1; i <= end; i++) {
                int next = chains[i];
                float after0 = values[next];
                values[Math.max(at, 1)] = here0 + 0.5f * (before0 + after0);
                before0 = here0;
                here0 = after0;
                at = next;
            }
        }
    },

    TWO(2) {
        @Override
        void slice(int[] slots, float[] weights, int start, int step, int count, float[] values, float[] points) {
            for (int p = 0, i = start; p < count * 2; p += 2, i += step) {
                int a = slots[i] * 2;
                int b = slots[i + 1] * 2;
                int c = slots[i + 2] * 2;
                float wa = weights[i];
                float wb = weights[i + 1];
                float wc = weights[i + 2];
                points[p] += wa * values[a] + wb * values[b] + wc * values[c];
                points[p + 1] += wa * values[a + 1] + wb * values[b + 1] + wc * values[c + 1];
            }
        }

        @Override
        void splat(int[] slots, float[] weights, int start, int step, int count, float[] points, float[] values) {
            for (int p = 0, i = start; p < count * 2; p += 2, i += step) {
                float v0 = points[p];
                float v1 = points[p + 1];
                add(values, slots[i] * 2, weights[i], v0, v1);
                add(values, slots[i + 1] * 2, weights[i + 1], v0, v1);
                add(values, slots[i + 2] * 2, weights[i + 2], v0, v1);
            }
        }

        private static void add(float[] values, int at, float weight, float v0, float v1) {
            values[at] += weight * v0;
            values[at + 1] += weight * v1;
        }

        @Override
        void blur(int[] chains, int end, float[] values) {
            int at = 0;
            float before0 = 0;
            float here0 = 0;
            float before1 = 0;
            float here1 = 0;
            for (int i = 1; i <= end; i++) {
                int next = chains[i] * 2;
                float after0 = values[next];
                float after1 = values[next + 1];
                int to = Math.max(at, 2);
                values[to] = here0 + 0.5f * (before0 + after0);
                values[to + 1] = here1 + 0.5f * (before1 + after1);
                before0 = here0;
                here0 = after0;
                before1 = here1;
                here1 = after1;
                at = next;
            }
        }
    };

    static final int MOST_CHANNELS = 2;

    /** Values of a slot or point. */
    final int channels;

    LatticeKernel(int channels) {
        this.channels = channels;
    }

    /** Kernel for 1 to {@link #MOST_CHANNELS} channels. */
    static LatticeKernel of(int channels) {
        return channels == 1 ? ONE : TWO;
    }

    /** Adds to each of {@code count} points what three of its vertices hold. */
    abstract void slice(int[] slots, float[] weights, int start, int step, int count, float[] values, float[] points);

    /** Adds the values of each of {@code count} points to three of its vertices. */
    abstract void splat(int[] slots, float[] weights, int start, int step, int count, float[] points, float[] values);

    /**
     * Filters chains of vertices in place by [1/2, 1, 1/2].
     *
     * @param chains slots of neighbours, with a 0 before, between and after the chains. Slot 0 holds 0; what is made of it
     *     goes to slot 1, which nobody reads, so that the loop has no branch
     * @param end index of the last 0
     */
    abstract void blur(int[] chains, int end, float[] values);
}
