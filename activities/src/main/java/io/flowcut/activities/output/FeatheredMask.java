package io.flowcut.activities.output;

import io.flowcut.activities.objects.LabelMap;

/**
 * Grey images that say how much of each pixel an object covers, as tools with smooth or feathered edges write them: one object, not
 * one for each grey.
 */
final class FeatheredMask {
    /** Lower levels are labels before they are edges; more objects hardly anybody labels in grey. */
    private static final int MOST_LABELS = 20;

    private static final int HALF = 128;

    private FeatheredMask() {}

    /** Whether the greys of an image are edges. Labels fill areas; the levels of an edge change from pixel to pixel. */
    static boolean isSoft(LabelMap map) {
        int greys = 0;
        int even = 0;
        int highest = 0;
        for (int y = 0; y < map.height(); y++) {
            for (int x = 0; x < map.width(); x++) {
                int level = level(map, x, y);
                if (level > 0 && level < LabelMap.VOID) {
                    greys++;
                    even += isInArea(map, x, y, level) ? 1 : 0;
                    highest = Math.max(highest, level);
                }
            }
        }
        return highest > MOST_LABELS && 2 * even < greys;
    }

    /** Whether a pixel belongs to a square of two by two pixels of its level. */
    private static boolean isInArea(LabelMap map, int x, int y, int level) {
        for (int left = x - 1; left <= x; left++) {
            for (int top = y - 1; top <= y; top++) {
                if (level(map, left, top) == level
                        && level(map, left + 1, top) == level
                        && level(map, left, top + 1) == level
                        && level(map, left + 1, top + 1) == level) {
                    return true;
                }
            }
        }
        return false;
    }

    /** -1 outside of the image. */
    private static int level(LabelMap map, int x, int y) {
        return x < 0 || y < 0 || x >= map.width() || y >= map.height() ? -1 : map.labels()[y * map.width() + x] & 0xff;
    }

    /** Label 1 where the object covers half of a pixel or more. */
    static LabelMap harden(LabelMap map) {
        return map.relabelled(level -> level >= HALF ? 1 : 0);
    }
}
