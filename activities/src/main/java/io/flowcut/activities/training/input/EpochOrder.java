package io.flowcut.activities.training.input;

import io.flowcut.activities.base.random.SeededRandom;
import java.util.HashMap;
import java.util.Map;

/**
 * A window of {@link SeededRandom#permutation}, without the memory for all of it. That shuffle puts each number i at a random place up to i, and
 * moves what was there to the place i. Going through its steps backwards tells for any place which number ends there.
 *
 * @param first the place at which the window begins
 */
record EpochOrder(long seed, int size, int first) {
    static final int WINDOW = 1 << 14;

    int[] process() {
        int[] numbers = new int[Math.min(WINDOW, size - first)];
        // For the place where a number still lies at this step, the place in the window where it will end.
        Map<Integer, Integer> open = new HashMap<>();
        for (int k = 0; k < numbers.length; k++) {
            open.put(first + k, k);
        }
        for (int i = size - 1; !open.isEmpty(); i--) {
            int at = SeededRandom.after(seed, i).integer(i + 1);
            Integer settled = open.remove(at);
            if (settled != null) {
                numbers[settled] = i;
            }
            Integer moved = open.remove(i);
            if (moved != null) {
                open.put(at, moved);
            }
        }
        return numbers;
    }
}
