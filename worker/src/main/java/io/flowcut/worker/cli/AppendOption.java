package io.flowcut.worker.cli;

import io.flowcut.worker.jobs.client.LabelJob;
import picocli.CommandLine.Option;

/** The option of the commands that can add to a collection. */
final class AppendOption {
    @Option(
            names = "--append",
            description =
                    "Add the videos to the output folder. The existing videos keep their labels, even if their files are gone."
                            + " A video that is already there is labelled again only if its file or settings have changed.")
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
