package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.output.OutputFolder;
import java.nio.file.Path;
import java.util.Optional;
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
