package io.flowcut.worker.cli;

import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.GeneratedOutput;
import io.flowcut.worker.demo.GeneratedVideos;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.LabelResult.Counts;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "generate",
        description = {
            "Generate clips with ground truth, to train or evaluate on.",
            "",
            "Each seed gives different clips. The folder has the layout of a flowcut label output, with the ground"
                    + " truth as its labels and the frames in frames/VIDEO. Pass DIR/frames to flowcut label or predict, DIR to"
                    + " flowcut dataset assemble, and DIR/annotations.json to flowcut evaluate ytvis."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut generate --clips 40 --seed 1 --out out/train",
            "  flowcut generate --kind mice --clips 1 --objects 2 --frames 200 --out mice"
        })
final class GenerateCommand extends BaseCommand {
    private static final Pattern RANGE = Pattern.compile("(\\d{1,3})(?:-(\\d{1,3}))?");

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "DIR",
            description = "Folder for the clips and their ground truth.")
    private String out;

    @Option(names = "--clips", required = true, paramLabel = "N", description = "Number of clips.")
    private int clips;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            description =
                    "shapes (default): textured shapes and a shaking camera, as in flowcut demo. mice: mice in an arena and a"
                            + " fixed camera.")
    private GeneratedVideos.Kind kind = GeneratedVideos.Kind.SHAPES;

    @Option(names = "--seed", paramLabel = "N", description = "Random seed of the clips; default: ${DEFAULT-VALUE}.")
    private long seed = 1;

    @Option(names = "--frames", paramLabel = "N", description = "Frames of each clip; default: ${DEFAULT-VALUE}.")
    private int frames = 24;

    @Option(
            names = "--objects",
            paramLabel = "N[-M]",
            description = "Objects of each clip, from N to M; default: ${DEFAULT-VALUE}.")
    private String objects = "1-3";

    @Option(names = "--size", paramLabel = "WxH", description = "Size of the frames; default: ${DEFAULT-VALUE}.")
    private String size = "432x240";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Dataset name; default: the name of the output folder.")
    private String name;

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Override
    void execute() {
        GeneratedVideos.Clips generated = checked(this::clips);
        require(Location.of(out).path().isPresent(), "--out: " + out + " is not a folder on this machine");
        Path folder = Path.of(out).toAbsolutePath().normalize();
        String dataset = name == null ? Objects.toString(folder.getFileName(), "clips") : name;
        OutputSummary summary = new GeneratedOutput(this::progress)
                .run(generated, folder, dataset, config.load(environment()), replace.wanted);
        Counts counts = summary.counts();
        Map<String, Object> json = ImmutableMap.of(
                "state", summary.state(),
                "videos", counts.videos(),
                "frames", counts.frames(),
                "tracks", counts.tracks(),
                "segments", counts.segments(),
                "seconds", summary.seconds(),
                "digest", summary.digests().dataset(),
                "folder", folder.toString());
        output.report(terminal(), json, () -> {
            printf(
                    "generated %s: %d frames, %d tracks, %d segments in %.1f s%n",
                    Markdown.count(counts.videos(), "clip"),
                    counts.frames(),
                    counts.tracks(),
                    counts.segments(),
                    summary.seconds());
            println("frames: " + folder.resolve("frames"));
        });
    }

    private void progress(int done) {
        if (!output.quiet && done % Math.max(1, clips / 10) == 0) {
            terminal().say(done + " of " + clips + " clips");
        }
    }

    private GeneratedVideos.Clips clips() {
        Matcher range = RANGE.matcher(objects);
        require(
                range.matches(),
                "--objects: " + objects + " is not a number or a range; expected N or N-M, such as 1-3");
        int fewest = Integer.parseInt(range.group(1));
        int most = range.group(2) == null ? fewest : Integer.parseInt(range.group(2));
        return new GeneratedVideos.Clips(
                seed, clips, fewest, most, DemoClip.Options.of(seed, frames, fewest, size), kind);
    }
}
