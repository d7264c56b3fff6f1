package io.flowcut.worker.cli;

import picocli.CommandLine.Option;

/** The option without which no command destroys what its output holds. */
final class ReplaceOption {
    @Option(
            names = "--replace",
            description =
                    "Allow removing labels, and overwriting files that FlowCut did not write for the same result.")
    boolean wanted;
}
