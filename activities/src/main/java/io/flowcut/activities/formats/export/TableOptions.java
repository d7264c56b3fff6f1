package io.flowcut.activities.formats.export;

import static io.flowcut.workflows.config.Settings.invalid;

import io.flowcut.activities.video.arena.Arena;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.activities.video.arena.Figure;
import io.flowcut.activities.video.arena.Scale;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Optional;

/**
 * What the user wants measured in a table.
 *
 * @param frameRate frames a second, in place of the videos' own times
 * @param given the scale, zones and lines of the options, which hold for all videos and win over the file's
 */
public record TableOptions(Optional<Double> frameRate, Arena given, ArenaFile file) {
    public static final TableOptions NONE = new TableOptions(Optional.empty(), Arena.NONE, ArenaFile.EMPTY);

    /** @throws FlowCutException of type Config that names the option, and what it allows */
    public static TableOptions of(
            Optional<String> scale, Optional<String> frameRate, List<String> zones, List<String> lines) {
        Arena given = new Arena(
                Optional.empty(),
                scale.map(text -> Scale.parse("--scale", text)),
                Figure.areas("--zone", zones),
                Figure.lines("--line", lines),
                List.of());
        return new TableOptions(frameRate.map(TableOptions::rate), given, ArenaFile.EMPTY);
    }

    public TableOptions with(ArenaFile arenas) {
        return new TableOptions(frameRate, given, arenas);
    }

    private static double rate(String text) {
        double rate = text.matches(Scale.DECIMAL + "(/" + Scale.DECIMAL + ")?") ? Scale.decimal(text) : 0;
        if (rate > 0 && Double.isFinite(rate)) {
            return rate;
        }
        throw invalid("--frame-rate", text, "frames a second, such as 500, 29.97 or 1/60");
    }
}
