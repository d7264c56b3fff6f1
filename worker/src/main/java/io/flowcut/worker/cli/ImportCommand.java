package io.flowcut.worker.cli;

import io.flowcut.activities.corrections.CvatImport;
import io.flowcut.worker.edits.CorrectionImport;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = {
            "Import the corrections that you made in CVAT.",
            "",
            "Reads a \"CVAT for video 1.1\" export of a task, job or project. Corrected tracks replace the original"
                    + " ones, new tracks are added, and deleted tracks are removed. The corrections are kept when the videos are"
                    + " labelled again. Only the changes made in CVAT are applied, so later corrections in FlowCut are kept too."
        },
        footer = {"", "Example:", "  flowcut import corrected.zip --into out/clip"})
final class ImportCommand extends BaseCommand {
    @Parameters(paramLabel = "FILE", description = "The zip that CVAT exported, or the XML file in it.")
    private Path file;

    @Option(
            names = "--into",
            required = true,
            paramLabel = "DIR",
            description =
                    "The output folder of flowcut label that the tracks were exported from, or s3://bucket/prefix.")
    private String out;

    @Option(
            names = "--video",
            paramLabel = "ID",
            description = "The video that the file belongs to, if its name and tracks do not identify it.")
    private Optional<String> video = Optional.empty();

    @Option(
            names = "--classes",
            description =
                    "Use the CVAT labels of the tracks as their classes. This is the default if the tracks already have"
                            + " classes.")
    private boolean classes;

    @Option(names = "--approve", description = "Also mark the tracks that you left unchanged as checked.")
    private boolean approve;

    @Option(
            names = "--overwrite",
            description =
                    "Let the file replace all corrections that were made after its export. Without this option, a conflict is refused.")
    private boolean overwrite;

    @Mixin
    private ConfigOptions config;

    @Override
    void execute() {
        CvatImport read = new CvatImport(file)
                .with(CvatImport.Option.CLASSES, classes)
                .with(CvatImport.Option.APPROVE, approve)
                .with(CvatImport.Option.OVERWRITE, overwrite);
        CorrectionImport.Report report = new CorrectionImport(config.load(environment()), out).run(read, video);
        report.left().forEach(this::note);
        for (CorrectionImport.Imported imported : report.videos()) {
            CvatImport.Result changes = imported.changes();
            String counts = changes.corrected() + " tracks corrected, " + changes.added() + " added, "
                    + changes.deleted() + " deleted";
            printf("%s: %s%n", imported.video(), changes.corrections().isEmpty() ? "nothing was changed" : counts);
            if (changes.outdated() > 0) {
                note(imported.video() + " was labelled again since the export: " + changes.outdated()
                        + " untouched tracks of the file are left out; use --approve to import them");
            }
            if (changes.kept() > 0) {
                note(imported.video() + ": " + changes.kept()
                        + " tracks keep corrections that the file lacks; use --overwrite to revert them");
            }
            if (!changes.deletedChecked().isEmpty()) {
                note(imported.video() + ": the file lacks the checked tracks " + changes.deletedChecked()
                        + ", so they count as deleted");
            }
        }
    }
}
