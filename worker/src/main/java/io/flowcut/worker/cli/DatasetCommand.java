package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.PendingCorrections;
import io.flowcut.worker.run.Submissions;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
                        + " several outputs hold counts once. Each video goes either to training or to validation.",
                "",
                "Corrected tracks and the masks of annotated datasets are not filtered, and count more in training."
                        + " Classes of the same name are merged.",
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

        @Mixin
        private ConfigOptions config;

        @Mixin
        private OutputOptions output;

        @Mixin
        private TemporalOptions temporal;

        @Override
        public Integer call() throws InterruptedException {
            Instant started = Instant.now();
            FlowCutConfig settings = config.load(environment());
            for (String source : labels) {
                if (LabelRun.mayBeIn(source)) {
                    PendingCorrections.finish(() -> settings, source, this::note);
                }
            }
            Location folder = Location.of(JobOutput.of(out).uri());
            String dataset = name == null ? new JobOutput(folder).name() : name;
            Job.Kind<AssemblyResult> job = Submissions.assembly(labels, dataset);
            return run(job, settings, folder.toString(), temporal.services(environment()), output, result -> {
                output.report(terminal(), () -> print(folder, result), json(result));
                RunTracking tracking = program().tracking();
                tracking.record(folder, dataset, result, settings, started).ifPresent(this::note);
                return ExitCode.DONE;
            });
        }

        private void print(Location folder, AssemblyResult result) {
            PrintWriter text = terminal().out();
            result.read().forEach(text::println);
            line("train", result.train());
            line("val", result.val());
            Dropped dropped = result.dropped();
            text.println("left out: " + dropped.objects().text());
            printf(
                    "unused segments: %d too far apart, %d without objects, %d that would lack an object,"
                            + " %d duplicates, %d surplus%n",
                    dropped.gap(), dropped.empty(), dropped.partial(), dropped.duplicates(), dropped.surplus());
            result.warnings().forEach(warning -> text.println("warning: " + warning));
            text.println("digest: " + result.digest());
            text.println("card: " + folder.resolve("README.md"));
        }

        private static Map<String, Object> json(AssemblyResult result) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("state", "done");
            json.put("digest", result.digest());
            json.put("train", result.train());
            json.put("val", result.val());
            json.put("dropped", result.dropped());
            json.put("read", result.read());
            json.put("warnings", result.warnings());
            return json;
        }

        private void line(String side, AssemblyResult.Split split) {
            printf(
                    "%s: %d videos, %d segments, %d instances, mean score %.3f%n",
                    side, split.videos(), split.segments(), split.instances(), split.meanScore());
        }
    }
}
