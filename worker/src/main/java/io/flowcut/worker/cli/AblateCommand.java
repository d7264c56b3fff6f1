package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.run.LabelJob;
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
            "Switch parts of the method off, and score each variant.",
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
        SETTINGS.put("alpha-0", "ncut.alpha=0");
        SETTINGS.put("alpha-0.5", "ncut.alpha=0.5");
        SETTINGS.put("alpha-1", "ncut.alpha=1");
        SETTINGS.put("tau-0.1", "ncut.tau=0.1");
        SETTINGS.put("tau-0.35", "ncut.tau=0.35");
        SETTINGS.put("stride-2", "flow.stride=2");
        SETTINGS.put("stride-4", "flow.stride=4");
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
    private ConfigOptions config;

    @Mixin
    private OutputOptions output;

    @Override
    public Integer call() {
        List<String> names = names();
        SortedMap<String, Path> masks = masks();
        // A mistake in the truth should not show up after hours of labelling.
        masks.values().forEach(FrameFiles::masks);
        List<Row> rows = new ArrayList<>();
        for (String name : names) {
            Path folder = out.toAbsolutePath().normalize().resolve(name);
            List<String> assignments = new ArrayList<>(List.of("storage.uri=" + folder.resolveSibling("artifacts")));
            if (config.load(environment()).pipeline().plan().choosesForEachShot()) {
                // Else the full variant of a fixed camera would have another method than the others.
                assignments.add("fixed.camera=never");
            }
            String setting = SETTINGS.getOrDefault(name, "");
            if (!setting.isEmpty()) {
                assignments.add(setting);
            }
            int exitCode = run(
                    new LabelJob(inputs, "ablate-" + name),
                    config.load(environment(), assignments),
                    folder.toString(),
                    EmbeddedService::new,
                    output,
                    labelled -> {
                        program().reporter().track(labelled, StorageConfig.DEFAULT);
                        rows.add(row(name, folder.resolve(OutputNames.MASKS), masks, labelled.summary()));
                        return ExitCode.DONE;
                    });
            if (exitCode != ExitCode.DONE) {
                return exitCode;
            }
            print(rows);
        }
        if (output.json) {
            terminal().json(Map.of("state", "done", "settings", rows));
        }
        return ExitCode.DONE;
    }

    /** The chosen settings; all that change something where none is named. */
    private List<String> names() {
        boolean cuts = config.load(environment()).pipeline().features().byNetwork();
        String otherMethod = cuts ? "instances." : "ncut.";
        for (String name : names) {
            String setting = SETTINGS.get(name);
            if (setting == null) {
                throw misused(
                        "--settings: " + name + " is not allowed; allowed: " + String.join(", ", SETTINGS.keySet()));
            }
            if (setting.startsWith(otherMethod)) {
                throw misused("--settings: " + name + (cuts ? " is for the default method, not" : " is")
                        + " for cuts with a network, which features.model names");
            }
        }
        return names.isEmpty()
                ? SETTINGS.entrySet().stream()
                        .filter(setting -> !setting.getValue().startsWith(otherMethod))
                        .map(Map.Entry::getKey)
                        .toList()
                : names;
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

    private static Row row(String name, Path found, SortedMap<String, Path> masks, RunSummary summary) {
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

    /** Prints the last row, under a heading when it is the first. */
    private void print(List<Row> rows) {
        if (output.quiet) {
            return;
        }
        if (rows.size() == 1) {
            terminal().out().println("setting          mean J  best track  all tracks  tracks  seconds");
        }
        Row row = rows.get(rows.size() - 1);
        printf(
                "%-15s %7.3f %11.3f %11.3f %7d %8.1f  %s%n",
                row.name(),
                row.meanJ(),
                row.bestTrackIou(),
                row.allTracksIou(),
                row.tracks(),
                row.seconds(),
                row.setting());
    }

    private SortedMap<String, Path> masks() {
        SortedMap<String, Path> masks = new TreeMap<>();
        for (String one : truth) {
            int equals = one.indexOf('=');
            Path folder = Path.of(one.substring(equals + 1)).toAbsolutePath().normalize();
            Path named =
                    folder.endsWith(OutputNames.MASKS) ? folder.resolve("..").normalize() : folder;
            String video = equals > 0 ? one.substring(0, equals) : String.valueOf(named.getFileName());
            if (masks.put(video, folder) != null) {
                throw misused("--gt: video " + video + " has two; name them as --gt VIDEO=DIR");
            }
        }
        return masks;
    }
}
