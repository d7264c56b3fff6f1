package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OverwriteGuard;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where an evaluation writes its metrics at full double precision. */
final class MetricsOutput {
    private static final String STANDARD_OUTPUT = "-";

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
        writing(file(), evaluation);
    }

    /** Runs an evaluation that may write a file, unless that file is there and no evaluation wrote it. */
    void writing(Optional<Path> target, Runnable evaluation) {
        if (target.isEmpty()) {
            evaluation.run();
            return;
        }
        Location file = Location.of(target.get());
        Set<String> written = new HashSet<>();
        new OverwriteGuard(DiskFiles.FAST, file.parent(), replace.wanted)
                .write(Map.of(file.name(), "evaluation"), written, earlier -> {
                    evaluation.run();
                    return written.add(file.name());
                });
    }

    /** Writes a value, where it is asked for; a metric of no object is null. */
    void write(Object value, Terminal terminal) {
        if (target.equals(Optional.of(STANDARD_OUTPUT))) {
            terminal.json(value);
        } else if (target.isPresent()) {
            Path file = Path.of(target.get()).toAbsolutePath();
            OutputFolder.around(file).write(file.getFileName().toString(), Json.readable(value));
        }
    }
}
