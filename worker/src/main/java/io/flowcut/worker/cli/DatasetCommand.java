package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.edits.PendingCorrections;
import io.flowcut.worker.jobs.client.AssemblyJob;
import io.flowcut.worker.jobs.client.Job;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.workflows.assembly.AssemblyResult;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "dataset",
        description = "Assemble a training dataset from labels.",
        subcommands = DatasetCommand.Assemble.class)
final class DatasetCommand extends BaseCommand {
    @Command(
            name = "assemble",
            description = {
                "Assemble a training dataset from the pseudo-labels of runs, and from annotated datasets.",
                "",
                "Takes every labelled frame with those of its objects that pass the filters on quality and size."
                        + " Frames at most 4 apart are paired into segments, and the others are taken alone. A video that"
                        + " several outputs hold counts once. Each video goes either to training or to validation, and a single one is split by time.",
                "",
                "Corrected tracks and the masks of annotated datasets are not filtered, and count more in training."
                        + " Classes of the same name are merged. All videos must have been searched for the same classes, unless --classes chooses or joins them.",
                "",
                "Writes train.json, val.json (YouTube-VIS), videos.jsonl, statistics.json, dataset.json and README.md,"
                        + " the dataset's card. The same labels and settings give the same digest."
            },
            footer = {
                "",
                "Example:",
                "  flowcut dataset assemble out/monday out/tuesday --out out/dataset --set assembly.minScore=0.5"
            })
    static final class Assemble extends BaseCommand {
        @Parameters(
                arity = "1..*",
                paramLabel = "LABELS",
                description =
                        "Output folders of flowcut label, and YOLO, COCO, YouTube-VIS, LabelMe or Pascal VOC datasets with masks: a folder, its data.yaml or a JSON file.")
        private List<String> labels;

        @Option(
                names = {"-o", "--out"},
                required = true,
                paramLabel = "DIR",
                description = "Folder for the dataset, or s3://bucket/prefix.")
        private String out;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "Name of the dataset; default: that of the folder.")
        private String name;

        @Option(
                names = "--confirm",
                description =
                        "Teach only the pseudo-labels that evidence confirms, as self-train does. Refuted ones become negatives, and doubtful ones are ignored.")
        private boolean confirm;

        @Option(
                names = "--classes",
                paramLabel = "NAMES|FILE",
                description =
                        "The classes of the dataset: a list, or a file as for flowcut label, in which \"person: [person, pedestrian]\" joins two classes."
                                + " Other classes are left out, and so are the videos that were not searched for all of these.")
        private String classes;

        @Mixin
        private ReplaceOption replace;

        @Mixin
        private ConfigOptions config;

        @Mixin
        private OutputOptions output;

        @Mixin
        private TemporalOptions temporal;

        @Override
        void execute() throws InterruptedException {

            List<String> options = new ArrayList<>(confirm ? List.of("assembly.confirm=true") : List.of());
            if (classes != null) {
                options.add("assembly.classes=" + classes);
            }
            FlowCutConfig settings = config.load(environment(), options);
            for (String source : labels) {
                if (StoredSummary.mayBeIn(source)) {
                    PendingCorrections.finish(() -> settings, source, this::note);
                }
            }
            Location folder = Location.of(JobOutput.of(out).uri());
            String dataset = name == null ? new JobOutput(folder).name() : name;
            Job<AssemblyResult> job = new AssemblyJob(labels, dataset, replace.wanted);
            AssemblyResult result = run(job, settings, folder.toString(), temporal.services(environment()), output);
            new DatasetReporter(terminal(), output).report(folder, result);
        }
    }
}
