package io.flowcut.worker.cli;

import io.flowcut.worker.edits.VideoRemoval;
import io.flowcut.workflows.Markdown;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove",
        description = {
            "Remove videos from an output folder.",
            "",
            "Removes their tracks, masks and segments from the labels, and updates run.json and the report. The other"
                    + " videos keep their labels, even if their files are gone. The corrections in checked/ are kept."
        },
        footer = {"", "Example:", "  flowcut remove gate-0412 --from out/all"})
final class RemoveCommand extends BaseCommand {
    @Parameters(arity = "1..*", paramLabel = "VIDEO", description = "A video id from run.json.")
    private List<String> videos;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "DIR",
            description = "The output folder of flowcut label, or s3://bucket/prefix.")
    private String out;

    @Mixin
    private ConfigOptions config;

    @Override
    void execute() {
        Set<String> ids = new LinkedHashSet<>(videos);
        int left = new VideoRemoval(config.load(environment()), out).run(ids);
        printf("removed %s; the output has %d%n", Markdown.count(ids.size(), "video"), left);
    }
}
