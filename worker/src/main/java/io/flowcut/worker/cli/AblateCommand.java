package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.client.LabelJob;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.workflows.config.InstancesConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "ablate",
        description = {
            "Turn off parts of the method, and score each variant.",
            "",
            "Labels the same videos once for each variant, into OUT/VARIANT, and scores them against the ground"
                    + " truth. The variants share OUT/artifacts, so each computes only what it changes."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut ablate clip/frames --gt clip/masks --out out/ablation",
            "  flowcut ablate a/frames b/frames --gt a=a/masks --gt b=b/masks --settings full,crf-off --out"
                    + " out/ablation"
        })
final class AblateCommand extends BaseCommand {
    /** Name and what differs from the given configuration. */
    private static final Map<String, String> SETTINGS = new LinkedHashMap<>();

    static {
        SETTINGS.put("full", "");
        SETTINGS.put("crf-off", "crf.enabled=false");
        SETTINGS.put("motion", "features.model=motion");
        SETTINGS.put("relinking-off", "matching.relinkGap=0");
        SETTINGS.put("threshold-off", "matching.minTrackScore=0");
        for (InstancesConfig.Part part : InstancesConfig.Part.values()) {
            SETTINGS.put(part.label() + "-off", "instances.without=" + part.label());
        }
        List.of("0", "0.5", "1").forEach(alpha -> SETTINGS.put("alpha-" + alpha, "ncut.alpha=" + alpha));
        List.of("0.1", "0.35").forEach(tau -> SETTINGS.put("tau-" + tau, "ncut.tau=" + tau));
        List.of("2", "4").forEach(stride -> SETTINGS.put("stride-" + stride, "flow.stride=" + stride));
    }

    @Parameters(arity = "1..*", paramLabel = "INPUT", description = "Videos, as for flowcut label.")
    private List<String> inputs;

    @Option(
            names = "--gt",
            required = true,
            paramLabel = "[VIDEO=]DIR",
            description = "Ground-truth masks of a video: palette PNGs named like its frames. Without VIDEO,"
                    + " the video is named after the folder, or after its parent if the folder is called"
                    + " masks. Repeatable.")
    private List<String> truth;

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "DIR",
            description = "Folder for the outputs of all variants.")
    private Path out;

    @Option(
            names = "--settings",
            split = ",",
            paramLabel = "NAME",
            description =
                    "Run only these variants: full, motion (no objectness), or PART-off, where PART is graph, background,"
                            + " fusion, rigidity, appearance, separation, brevity, speed, crf, relinking or threshold"
                            + " (docs/method.md). With a network in features.model: alpha-0, alpha-0.5, alpha-1, tau-0.1, tau-0.35."
                            + " For optical flow: stride-2, stride-4.")
    private List<String> names = List.of();

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Override
    void execute() {
        FlowCutConfig given = config.load(environment());
        List<String> names = names(given.pipeline().features().byNetwork());
        SortedMap<String, Path> masks = masks();
        // A mistake in the truth should not show up after hours of labelling.
        masks.values().forEach(FrameFiles::masks);
        List<Row> rows = new ArrayList<>();
        for (String name : names) {
            Path folder = out.toAbsolutePath().normalize().resolve(name);
            List<String> assignments = new ArrayList<>(List.of("storage.uri=" + folder.resolveSibling("artifacts")));
            if (given.pipeline().method().choosesForEachShot()) {
                // Else the full variant of a fixed camera would have another method than the others.
                assignments.add("fixed.camera=never");
            }
            String setting = SETTINGS.getOrDefault(name, "");
            if (!setting.isEmpty()) {
                assignments.add(setting);
            }
            LabelJob job = new LabelJob(inputs, "ablate-" + name).replacing(replace.wanted);
            FlowCutConfig variant = config.load(environment(), assignments);
            LabelJob.Labelled labelled = run(job, variant, folder.toString(), EmbeddedService::new, output);
            reporter(output).printPage(labelled);
            Row row = row(name, folder.resolve(OutputNames.MASKS), masks, labelled.summary());
            if (!output.quiet) {
                print(row, rows.isEmpty());
            }
            rows.add(row);
        }
        if (output.json) {
            terminal().json(Map.of("state", "done", "settings", rows));
        }
    }

    /** The chosen settings; all that change something where none is named. */
    private List<String> names(boolean cuts) {
        List<String> fitting = new ArrayList<>(SETTINGS.keySet());
        fitting.removeIf(name -> SETTINGS.getOrDefault(name, "").startsWith(cuts ? "instances." : "ncut."));
        String allowed = String.join(", ", SETTINGS.keySet());
        String method =
                (cuts ? "for the default method, not " : "") + "for cuts with a network, which features.model names";
        for (String name : names) {
            require(SETTINGS.containsKey(name), "--settings: " + name + " is not allowed; allowed: " + allowed);
            require(fitting.contains(name), "--settings: " + name + " is " + method);
        }
        return names.isEmpty() ? fitting : names;
    }

    /** What a setting gave; J and the IoUs are means over the videos. */
    record Row(
            String name,
            String setting,
            double meanJ,
            double bestTrackIou,
            double allTracksIou,
            long tracks,
            double seconds,
            long computed,
            long reused) {}

    private static Row row(String name, Path found, SortedMap<String, Path> masks, OutputSummary summary) {
        List<TrackEvaluation.Result> videos = new ArrayList<>();
        masks.forEach((video, truth) -> videos.add(TrackEvaluation.of(truth, found.resolve(video))));
        return new Row(
                name,
                SETTINGS.getOrDefault(name, ""),
                mean(videos, TrackEvaluation.Result::meanJ),
                mean(videos, TrackEvaluation.Result::bestTrackIou),
                mean(videos, TrackEvaluation.Result::allTracksIou),
                summary.counts().tracks(),
                summary.seconds(),
                summary.computed(),
                summary.reused());
    }

    private static double mean(List<TrackEvaluation.Result> videos, ToDoubleFunction<TrackEvaluation.Result> metric) {
        return videos.stream().mapToDouble(metric).average().orElse(0);
    }

    private void print(Row row, boolean first) {
        if (first) {
            println("setting          mean J  best track  all tracks  tracks  seconds");
        }
        printf(
                "%-15s %7.3f %11.3f %11.3f %7d %8.1f  %s%n",
                row.name, row.meanJ, row.bestTrackIou, row.allTracksIou, row.tracks, row.seconds, row.setting);
    }

    private SortedMap<String, Path> masks() {
        SortedMap<String, Path> masks = new TreeMap<>();
        for (String one : truth) {
            int equals = one.indexOf('=');
            Path folder = Path.of(one.substring(equals + 1)).toAbsolutePath().normalize();
            Path named =
                    folder.endsWith(OutputNames.MASKS) ? folder.resolve("..").normalize() : folder;
            String video = equals > 0 ? one.substring(0, equals) : String.valueOf(named.getFileName());
            require(!masks.containsKey(video), "--gt: video " + video + " has two; name them as --gt VIDEO=DIR");
            masks.put(video, folder);
        }
        return masks;
    }
}
