package io.flowcut.worker.cli;

import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Which frames and pixels of each video are used. */
final class FootageOptions {
    @Option(
            names = "--start",
            paramLabel = "TIME",
            description =
                    "Start time, as seconds (90), a timestamp (1:30), a timecode (00:01:30:12) or a frame number (2250f).")
    private Optional<String> start = Optional.empty();

    @Option(names = "--end", paramLabel = "TIME", description = "End time, in the same format as --start.")
    private Optional<String> end = Optional.empty();

    @Option(
            names = "--fps",
            paramLabel = "RATE",
            description = "Use only this many frames per second, such as 10, 29.97 or 30000/1001.")
    private Optional<String> fps = Optional.empty();

    @Option(
            names = "--region",
            paramLabel = "AREA",
            description =
                    "Use only this region: X,Y,WIDTH,HEIGHT in pixels, percent or fractions, or a mask image (white = inside)."
                            + " Repeatable.")
    private List<String> region = new ArrayList<>();

    @Option(
            names = "--arena",
            paramLabel = "FILE",
            description = "Use only the regions in this arena.yaml, which you draw with flowcut review --serve.")
    private Optional<String> arena = Optional.empty();

    @Option(
            names = "--ignore",
            paramLabel = "AREA",
            description = "Ignore this area, in the same format as --region. Repeatable.")
    private List<String> ignore = new ArrayList<>();

    @Option(
            names = "--channel",
            paramLabel = "N",
            description = "The channel to use in a TIFF stack or folder, starting at 1.")
    private Optional<String> channel = Optional.empty();

    @Option(
            names = "--slice",
            paramLabel = "N",
            description = "The slice (depth) to use in a TIFF stack or folder, starting at 1.")
    private Optional<String> slice = Optional.empty();

    /** The options as assignments of settings. */
    List<String> settings() {
        List<String> settings = new ArrayList<>();
        start.ifPresent(time -> settings.add("footage.start=" + time));
        end.ifPresent(time -> settings.add("footage.end=" + time));
        fps.ifPresent(rate -> settings.add("footage.fps=" + rate));
        channel.ifPresent(number -> settings.add("footage.channel=" + number));
        slice.ifPresent(number -> settings.add("footage.slice=" + number));
        if (arena.filter(file -> !FootageConfig.isArenaFile(file)).isPresent()) {
            throw FlowCutException.config("--arena: " + arena.get() + " is not a .yaml file; expected an arena.yaml");
        }
        if (arena.isPresent() && !region.isEmpty()) {
            throw FlowCutException.config("--arena cannot be combined with --region");
        }
        arena.ifPresent(file -> settings.add("footage.region=" + file));
        if (!region.isEmpty()) {
            settings.add("footage.region=" + String.join(";", region));
        }
        if (!ignore.isEmpty()) {
            settings.add("footage.ignore=" + String.join(";", ignore));
        }
        return settings;
    }
}
