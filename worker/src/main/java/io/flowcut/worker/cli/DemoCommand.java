package io.flowcut.worker.cli;

import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.run.LabelJob;
import io.flowcut.worker.service.EmbeddedService;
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
                    + " shakes. It is labelled exactly as by flowcut label. For every object, J is printed: the mean IoU"
                    + " with the ground truth."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut demo",
            "  flowcut demo --seed 7 --objects 2 --size 640x360 --out out/seven"
        })
final class DemoCommand extends BaseCommand {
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
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Override
    public Integer call() {
        DemoClip clip = new DemoClip(checked(() -> DemoClip.Options.of(seed, frames, objects, size)));
        DemoClipFolder folder = new DemoClipFolder(out.resolve("demo-clip"));
        FlowCutConfig loaded = config.load(environment());
        folder.write(clip);
        LabelJob job = new LabelJob(List.of(folder.frames().toString()), "demo-" + seed);
        LabelJob.Labelled finished = run(job, loaded, out.toString(), EmbeddedService::new, output);
        RunSummary summary = finished.summary();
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
        reporter(output).track(finished, StorageConfig.DEFAULT);
        return ExitCode.of(summary.state());
    }
}
