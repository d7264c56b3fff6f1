package io.flowcut.worker.cli;

import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.activities.label.Planner;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.jobs.client.LabelJob;
import io.flowcut.worker.output.LabelsAtRisk;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.report.HtmlReport;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "demo",
        description = {
            "Label a generated clip, score the labels, and write a report.",
            "",
            "Needs no download. In the clip, textured objects move, turn and occlude one another while the camera"
                    + " shakes. The demo labels it like flowcut label, and prints J for each object, which is its mean IoU with"
                    + " the ground truth."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut demo",
            "  flowcut demo --preset paper-cpu    (shows each stage of the paper)",
            "  flowcut demo --seed 7 --objects 2 --size 640x360 --out out/seven"
        })
final class DemoCommand extends BaseCommand {
    private static final String CLIP = "demo-clip";

    @Option(
            names = {"-o", "--out"},
            paramLabel = "DIR",
            description = "Folder for the clip and the outputs; default: ${DEFAULT-VALUE}.")
    private Path out = Path.of("out", "demo");

    @Option(names = "--seed", paramLabel = "N", description = "Random seed of the clip; default: ${DEFAULT-VALUE}.")
    private long seed = DemoClip.Options.DEFAULT.seed();

    @Option(
            names = "--frames",
            paramLabel = "N",
            description = "Length of the clip in frames; default: ${DEFAULT-VALUE}.")
    private int frames = DemoClip.Options.DEFAULT.frames();

    @Option(names = "--objects", paramLabel = "N", description = "Number of objects; default: ${DEFAULT-VALUE}.")
    private int objects = DemoClip.Options.DEFAULT.objects();

    @Option(names = "--size", paramLabel = "WxH", description = "Size of the frames; default: ${DEFAULT-VALUE}.")
    private String size = DemoClip.Options.DEFAULT.width() + "x" + DemoClip.Options.DEFAULT.height();

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Override
    public Integer call() {
        DemoClip clip = new DemoClip(checked(() -> DemoClip.Options.of(seed, frames, objects, size)));
        DemoClipFolder folder = new DemoClipFolder(out.resolve(CLIP));
        FlowCutConfig loaded = config.load(environment());
        boolean again = holdsOnlyDemo();
        OverwriteGuard guard = new OverwriteGuard(DiskFiles.FAST, Location.of(out), replace.wanted || again);
        guard.requireAbsent(LabelsAtRisk.FILES);
        folder.requireFree(guard.replace());
        folder.write(clip);
        LabelJob job = new LabelJob(List.of(folder.frames().toString()), "demo-" + seed).replacing(guard.replace());
        LabelJob.Labelled finished = run(job, loaded, out.toString(), EmbeddedService::new, output);
        if (loaded.pipeline().features().byNetwork()) {
            illustrate(Location.of(out), loaded);
        }
        OutputSummary summary = finished.summary();
        String video = summary.videos().iterator().next().videoId();
        TrackEvaluation.Result score = TrackEvaluation.of(
                folder.masks(), out.resolve(OutputNames.MASKS).resolve(video));
        Map<String, Object> json = ImmutableMap.of(
                "meanJ", score.meanJ(),
                "perObject", EvaluateCommand.perObject(score),
                "seed", seed,
                "frames", summary.counts().frames(),
                "tracks", summary.counts().tracks(),
                "labelledBy", summary.labelledBy(),
                "seconds", summary.seconds(),
                "framesPerSecond", summary.framesPerSecond(),
                "report", finished.report());
        output.report(terminal(), json, () -> {
            reporter(output).print(summary, finished.report());
            EvaluateCommand.printObjects(terminal(), score);
        });
        reporter(output).printPage(finished);
        return ExitCode.of(summary.state());
    }

    /** Whether the output folder has labels, and only of a generated clip. */
    private boolean holdsOnlyDemo() {
        return StoredSummary.find(DiskFiles.FAST, Location.of(out))
                .filter(run -> run.videos().stream()
                        .allMatch(video ->
                                Location.of(video.uri()).parent().name().equals(CLIP)))
                .isPresent();
    }

    private void illustrate(Location folder, FlowCutConfig settings) {
        // No network is run: the keys of the stored results need only their digests.
        try (ModelRuntime runtime = new ModelRuntime(settings.models().open(), "cpu", 0);
                Storage storage = new Storage(Output.store(settings.storage(), out.toString()))) {
            Networks networks = Networks.of(runtime, Architectures.TRAINABLE, storage.files());
            OutputManifest run = OutputManifest.beside(storage.files(), folder).orElseThrow();
            VideoResult video = new Outcomes(storage.artifacts())
                    .labelled(run.found())
                    .iterator()
                    .next();
            Planner.of(settings.pipeline(), networks)
                    .illustrate(video.info(), networks, storage)
                    .ifPresent(png -> new Output(settings, out.toString(), storage)
                            .changeReport(page -> HtmlReport.withStages(page, png)));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            note(
                    "the report does not show the stages, since the features are no longer in storage.scratch; name another --out");
        }
    }
}
