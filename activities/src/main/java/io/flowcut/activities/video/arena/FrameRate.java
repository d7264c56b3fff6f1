package io.flowcut.activities.video.arena;

import static io.flowcut.workflows.config.Settings.invalid;

/**
 * The rate at which a video was recorded.
 *
 * @param text as the user wrote it
 */
public record FrameRate(String text, double perSecond) {
    /** Reads a number or a fraction, and refuses other text as {@link Scale#parse} does. */
    public static FrameRate parse(String where, String text) {
        double rate = text.matches(Scale.DECIMAL + "(/" + Scale.DECIMAL + ")?") ? Scale.decimal(text) : 0;
        if (rate > 0 && Double.isFinite(rate)) {
            return new FrameRate(text, rate);
        }
        throw invalid(where, text, "frames per second, such as 500, 29.97 or 1/60");
    }
}
