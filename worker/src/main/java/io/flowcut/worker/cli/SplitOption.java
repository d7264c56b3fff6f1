package io.flowcut.worker.cli;

import java.util.Optional;
import picocli.CommandLine.Option;

/** Which split of a dataset is read. */
final class SplitOption {
    @Option(
            names = "--split",
            paramLabel = "NAME",
            description = "The split of a dataset that has several, such as train or val.")
    private Optional<String> split = Optional.empty();

    Optional<String> name() {
        return split;
    }
}
