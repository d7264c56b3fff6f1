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
                "Assemble a training dataset from pseudo-labels and annotated datasets.",
                "",
                "Uses every labelled frame, and keeps the objects that pass the quality and size filters. Frames at most 4"
                        + " apart are paired into segments, and the remaining frames are used individually. A video that is in"
                        + " several outputs is used once. Each video goes to either the training or the validation split. If there is"
                        + " only one video, it is split by time.",
                "",
                "Corrected tracks and the masks of annotated datasets are not filtered, and have more weight in training."
                        + " Classes with the same name are merged. All videos must have been searched for the same classes, unless"
                        + " you select or merge classes with --classes.",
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
                description = "Dataset name; default: the name of the output folder.")
        private String name;

        @Option(
                names = "--confirm",
                description =
                        "Keep only confirmed pseudo-labels, as self-train does. Refuted ones become negatives, and uncertain ones"
                                + " are ignored in training.")
        private boolean confirm;

        @Option(
                names = "--classes",
                paramLabel = "NAMES|FILE",
                description =
                        "The classes of the dataset, as a list or a file like that of flowcut label. In a file, \"person: [person,"
                                + " pedestrian]\" merges two classes. Other classes are dropped, and so are videos that were not searched for"
                                + " all of these classes.")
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
