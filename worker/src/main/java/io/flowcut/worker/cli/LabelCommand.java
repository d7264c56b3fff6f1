package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.client.LabelJob;
import io.flowcut.worker.jobs.client.LearningJob;
import io.flowcut.worker.jobs.client.PreviewJob;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.service.EmbeddedService;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "label",
        customSynopsis = "flowcut label INPUT... -o=DIR [OPTIONS]",
        description = {
            "Segment and track the objects in videos.",
            "",
            "Writes annotations.json (YouTube-VIS), segments.json, masks/VIDEO/FRAME.png (DAVIS palette), run.json and"
                    + " report.html. If the command is interrupted, repeat it to resume. If you change a setting, only the"
                    + " affected steps run again."
        },
        footer = {
            "",
            "Some options need a model, which you download once:",
            "  --detector                     flowcut models add facebook/detr-resnet-50",
            "                                 flowcut models add facebook/sam2.1-hiera-tiny",
            "  --prompts, --preset best       flowcut models add facebook/sam2.1-hiera-tiny",
            "  --learn-from boxes or points   flowcut models add facebook/sam2.1-hiera-tiny",
            "  --classes without --detector   flowcut models add google/siglip2-base-patch16-224",
            "",
            "Examples:",
            "  flowcut label clip.mp4 --out out/clip",
            "  flowcut label tuesday/ --out out/all --append",
            "  flowcut label gate.mp4 --out out/gate --start 1:30 --end 2:00 --ignore 0,0,320,40 --preview",
            "  flowcut label videos/ --out out/named --classes person,car,dog",
            "  flowcut label videos/ --out out/street --detector detr-resnet-50 --classes person,car",
            "  flowcut label videos/ --out out/yard --detector model.py --classes forklift,pallet",
            "  flowcut label videos/ --out out/learned --learn-from first-frames/",
            "  flowcut label videos/ --out out/masks --prompts boxes/",
            "  flowcut label frames/ --out out/frames --set instances.movingOnly=true",
            "  flowcut label videos/*.mp4 --out out/all --config settings.yaml --json | tail -1",
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 3 done with skipped videos, 130/143 stopped."
        })
class LabelCommand extends BaseCommand {
    @Mixin
    private VideoOptions videos;

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "DIR",
            description = "Folder for the outputs, or s3://bucket/prefix.")
    private String out;

    @Option(
            names = "--preview",
            description =
                    "Label three seconds of up to three videos into OUT/preview, and estimate how long the whole job would"
                            + " take. With prompts, prompts.png shows them on their frames.")
    private boolean preview;

    @Mixin
    private AppendOption append;

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Mixin
    private TemporalOptions temporal;

    /** Assignments that win over those of the command line. */
    List<String> settings() {
        return List.of();
    }

    @Override
    public final Integer call() {
        Instant began = Instant.now();
        String name = videos.name.orElseGet(() -> new JobOutput(Location.of(out)).name());
        List<String> assignments = videos.settings();
        assignments.addAll(settings());
        FlowCutConfig given = config.load(environment(), assignments);
        FlowCutConfig loaded = withModel(given, videos.inputs, storage -> Output.store(storage, out));
        LabelJob job = new LabelJob(videos.inputs, name, replace.wanted, given.pipeline());
        append.check(this, learns(loaded));
        if (learns(loaded)) {
            require(
                    !preview,
                    "--preview: cannot be combined with --learn-from, since training on a sample takes just as"
                            + " long; use --prompts with --preview to see how your labels are read");
            loaded.training().checkSizes();
            LearningJob learning = new LearningJob(job.inputs(), job.name(), out, replace.wanted);
            LearningJob.Learned learned = run(learning, loaded, out, temporal.services(environment()), output);

            return reporter(output).since(began).report(learned);
        }
        if (preview) {
            // They are not refused, since a preview is the command of the whole job with one more option.
            Stream.of("--append", "--temporal")
                    .filter(this::isGiven)
                    .forEach(option -> note(option + " applies to the whole job, and not to its preview"));
            // With a store and scratch of its own, since results that are reused would say nothing of the time.
            try (WorkFolder work = new WorkFolder()) {
                FlowCutConfig fresh = loaded.with(loaded.storage().in(work.path()));
                String folder = Location.of(out).resolve("preview").toString();
                return reporter(output).report(run(new PreviewJob(job), fresh, folder, EmbeddedService::new, output));
            }
        }
        LabelJob.Labelled labelled = run(append.apply(job), loaded, out, temporal.services(environment()), output);

        if (VideoOptions.suggestCompleteLabels(loaded.pipeline()) && !output.quiet) {
            note(VideoOptions.NOT_EVERY_INSTANCE);
        }
        return reporter(output).since(began).report(labelled);
    }
}
