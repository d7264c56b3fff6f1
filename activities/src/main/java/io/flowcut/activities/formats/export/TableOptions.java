package io.flowcut.activities.formats.export;

import io.flowcut.activities.video.arena.Arena;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.activities.video.arena.Figure;
import io.flowcut.activities.video.arena.FrameRate;
import io.flowcut.activities.video.arena.Scale;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Optional;

/**
 * What the user wants measured in a table.
 *
 * @param given what the options say, which holds for all videos and wins over the file's
 */
public record TableOptions(Arena given, ArenaFile file) {
    public static final TableOptions NONE = new TableOptions(Arena.NONE, ArenaFile.EMPTY);

    /** @throws FlowCutException of type Config that names the option, and what it allows */
    public static TableOptions of(
            Optional<String> scale, Optional<String> frameRate, List<String> zones, List<String> lines) {
        Arena given = new Arena(
                Optional.empty(),
                scale.map(text -> Scale.parse("--scale", text)),
                frameRate.map(text -> FrameRate.parse("--frame-rate", text)),
                Figure.areas("--zone", zones),
                Figure.lines("--line", lines),
                List.of());
        return new TableOptions(given, ArenaFile.EMPTY);
    }

    public TableOptions with(ArenaFile arenas) {
        return new TableOptions(given, arenas);
    }
}
