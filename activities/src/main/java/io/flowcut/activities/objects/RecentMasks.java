package io.flowcut.activities.objects;

import java.util.HashMap;
import java.util.Map;

/**
 * Parses masks of one size that come several times in short order, as that of a frame does in each of its segments. A cache that keeps what was
 * used most often would keep the masks of past frames. Not thread-safe.
 */
public final class RecentMasks {
    /** Of compressed counts, after which all are forgotten: those of a hundred frames of a crowd. */
    private static final int CHARACTERS = 1 << 20;

    private final int width;
    private final int height;
    private final Map<String, Rle> masks = new HashMap<>();
    private int characters;

    public RecentMasks(int width, int height) {
        this.width = width;
        this.height = height;
    }

    /** As {@link Rle#parse}. */
    public Rle parse(String compressed) {
        if (characters > CHARACTERS) {
            masks.clear();
            characters = 0;
        }
        return masks.computeIfAbsent(compressed, counts -> {
            characters += counts.length();
            return Rle.parse(width, height, counts);
        });
    }
}
