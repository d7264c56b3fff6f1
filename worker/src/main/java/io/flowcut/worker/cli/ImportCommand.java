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
            "Reads what CVAT exports as \"CVAT for video 1.1\" of a task, a job or a project. Corrected tracks replace FlowCut's, new ones are added, deleted ones"
                    + " stay deleted, also when the videos are labelled again. Only what the file changed since its export is applied, so later corrections stay."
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
            description = "The video that the file belongs to, where neither its name nor its tracks say so.")
    private Optional<String> video = Optional.empty();

    @Option(
            names = "--classes",
            description =
                    "Keep the labels that tracks have in CVAT as their classes. Implied where the tracks have classes already.")
    private boolean classes;

    @Option(names = "--approve", description = "Count the tracks that you left unchanged as checked, too.")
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
                        + " untouched tracks of the file are left out; --approve takes them");
            }
            if (changes.kept() > 0) {
                note(imported.video() + ": " + changes.kept()
                        + " tracks keep corrections that the file lacks; --overwrite takes them back");
            }
            if (!changes.deletedChecked().isEmpty()) {
                note(imported.video() + ": the file lacks the checked tracks " + changes.deletedChecked()
                        + ", so they count as deleted");
            }
        }
    }
}
