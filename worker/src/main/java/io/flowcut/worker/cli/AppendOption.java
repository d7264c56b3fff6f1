package io.flowcut.worker.cli;

import io.flowcut.worker.jobs.client.LabelJob;
import picocli.CommandLine.Option;

/** The option of the commands that can add to a collection. */
final class AppendOption {
    @Option(
            names = "--append",
            description =
                    "Add the videos to those in the output folder. The others keep their labels, also if their files are gone. A video that is given again is replaced only if it or its settings have changed.")
    boolean wanted;

    /** Refuses the options that it cannot be combined with. */
    void check(BaseCommand command, boolean learns) {

        command.require(
                !(wanted && learns),
                "--append cannot be combined with --learn-from; learn into another folder, and append with flowcut predict");
    }

    LabelJob apply(LabelJob job) {
        return wanted ? job.appending() : job;
    }
}
