package io.flowcut.worker.cli;

import picocli.CommandLine.Option;

/** How a command reports. */
final class OutputOptions {
    @Option(
            names = "--json",
            description = "End standard output with one line of JSON, for machines; also when the run fails.")
    boolean json;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print errors only, with no progress and no summary.")
    boolean quiet;

    /** Says a result in words, unless the command is to be quiet, and then as JSON if that is asked for. */
    void report(Terminal terminal, Object result, Runnable inWords) {
        if (!quiet) {
            inWords.run();
        }
        if (json) {
            terminal.json(result);
        }
    }

    /** How a command that shows no progress reports. */
    static final class Json {
        @Option(
                names = "--json",
                description = "End standard output with one line of JSON; also when the command fails.")
        boolean wanted;

        void print(Terminal terminal, Object result) {
            if (wanted) {
                terminal.json(result);
            }
        }
    }
}
