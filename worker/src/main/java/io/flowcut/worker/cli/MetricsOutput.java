package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OwnOutputs;
import io.flowcut.activities.output.OverwriteGuard;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where an evaluation writes its metrics at full double precision. */
final class MetricsOutput {
    private static final String STANDARD_OUTPUT = "-";
    private static final String RESULT = "evaluation";

    @Option(
            names = "--json",
            arity = "0..1",
            fallbackValue = STANDARD_OUTPUT,
            paramLabel = "FILE",
            description =
                    "Write the metrics at full precision to a JSON file; without FILE, end standard output with one"
                            + " line of JSON.")
    private Optional<String> target = Optional.empty();

    @Mixin
    private ReplaceOption replace;

    boolean writesFile() {
        return file().isPresent();
    }

    private Optional<Path> file() {
        return target.filter(name -> !name.equals(STANDARD_OUTPUT)).map(Path::of);
    }

    /** Runs an evaluation, unless its JSON file would replace anything but earlier metrics. */
    void evaluate(Runnable evaluation) {
        file().ifPresent(this::requireFree);
        evaluation.run();
    }

    /** Refuses a file that is there, unless an evaluation wrote it. */
    void requireFree(Path file) {
        guard(file).requireOwn(Map.of(Location.of(file).name(), RESULT));
    }

    void write(Path file, byte[] content) {
        String name = Location.of(file).name();
        OverwriteGuard guard = guard(file);
        guard.write(Map.of(name, RESULT), draft -> {
            draft.write(name, content);
            return draft;
        });
        OwnOutputs.exported(guard.files(), guard.folder(), List.of(name));
    }

    private OverwriteGuard guard(Path file) {
        return new OverwriteGuard(DiskFiles.FAST, Location.of(file).parent(), replace.wanted);
    }

    /** Writes a value, where it is asked for; a metric of no object is null. */
    void write(Object value, Terminal terminal) {
        if (target.equals(Optional.of(STANDARD_OUTPUT))) {
            terminal.json(value);
        } else if (target.isPresent()) {
            write(Path.of(target.get()), Json.readable(value));
        }
    }
}
