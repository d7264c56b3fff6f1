package io.flowcut.worker.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.label.Planner;
import io.flowcut.activities.method.ProposerTraits;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.video.input.CountLimit;
import io.flowcut.activities.video.probe.LengthLimit;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.inputs.InputPlan;
import io.flowcut.workflows.video.VideoPlan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "plan",
        description = {
            "Show the steps of a job, or estimate its time and cost.",
            "",
            "Without --measured, prints the steps of the job, each with its queue, inputs and settings. If you pass"
                    + " inputs, it also lists their videos, and every file and stream that would be skipped.",
            "",
            "For an estimate, first label a sample of your videos on a machine like the workers: a CPU machine for the"
                    + " default method, which uses no GPU. Then give the job's inputs, or --frames, with --measured. The estimate"
                    + " multiplies the number of frames by the measured time per frame, and divides by the number of workers."
                    + " Allow for preemptions: each one loses the unfinished chunks of its worker.",
            "",
            "It also estimates the requests to S3, the stored bytes and Temporal's billed actions of a submitted job with the sample's settings and layout"
                    + " (docs/large-jobs.md)."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut plan videos/",
            "  flowcut plan --preset best",
            "  flowcut plan --detector detr-resnet-50 --classes person",
            "  flowcut label sample/ --out out/sample",
            "  flowcut plan videos/ --measured out/sample --workers 16 --price 0.9",
            "  flowcut plan --frames 750000 --measured out/sample"
        })
final class PlanCommand extends BaseCommand {
    private static final int CLOUD_ACTIONS_PER_SECOND = 500;

    /** The first steps of a process take 3 to 13 CPU-seconds more, since they load libraries and networks, and their code is not compiled yet. */
    private static final int SHORTEST_SAMPLE_CPU_SECONDS = 60;

    @Parameters(paramLabel = "INPUT", arity = "0..*", description = "The inputs, as for flowcut label.")
    private List<String> inputs = List.of();

    @Option(
            names = "--frames",
            paramLabel = "N",
            description = "Use instead of the inputs: the total number of frames, including those that --fps skips.")
    private long frames;

    @Option(
            names = "--videos",
            paramLabel = "N",
            description =
                    "With --frames: the number of videos. By default, they are assumed to be as long as the measured ones.")
    private long videos;

    @Option(
            names = "--measured",
            paramLabel = "RUN",
            description = "run.json of a finished flowcut label, or its output folder.")
    private Path measured;

    @Option(names = "--workers", paramLabel = "N", description = "Number of workers; default: ${DEFAULT-VALUE}.")
    private int workers = 1;

    @Option(names = "--price", paramLabel = "P", description = "Hourly price of a worker; default: 0.")
    private double price;

    @Option(
            names = "--cores",
            paramLabel = "N",
            description = "CPU cores of the measured machine; default: the cores of this machine.")
    private int cores = Runtime.getRuntime().availableProcessors();

    @Mixin
    private MethodOptions method;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions.Json json;

    @Override
    void execute() {
        if (Stream.of("--frames", "--videos", "--measured", "--workers", "--price", "--cores")
                .noneMatch(this::isGiven)) {
            printSteps();
            return;
        }
        require(
                inputs.isEmpty() || !(isGiven("--frames") || isGiven("--videos")),
                "give either the inputs, or --frames and --videos");
        boolean settings = Stream.of("--config", "--set", "--preset").anyMatch(this::isGiven)
                || !method.settings().isEmpty();
        require(
                (isGiven("--frames") || !inputs.isEmpty()) && isGiven("--measured") && !settings,
                "an estimate needs --measured with the inputs or --frames, and takes no settings: they are those of the measured run");
        require(
                (frames >= 1 || !inputs.isEmpty()) && workers >= 1 && cores >= 1 && price >= 0,
                "--frames, --workers and --cores must be at least 1, --price at least 0");
        require(!isGiven("--videos") || (videos >= 1 && videos <= frames), "--videos must be from 1 to --frames");
        MeasuredJob sample = MeasuredJob.read(measured);
        if (inputs.isEmpty()) {
            long labelled = sample.labelledOf(frames);
            if (isGiven("--videos")) {
                checkLength(frames / videos);
            }
            printEstimate(sample, labelled, isGiven("--videos") ? videos : sample.videosOf(labelled));
        } else {
            InputPlan.Size size =
                    onInputs(sample.settingsOfJob(), (given, storage) -> InputPlan.size(inputs, given, storage));
            require(
                    size.frames() > 0,
                    "no video of the inputs can be opened; without --measured, this command says why");
            if (size.skipped() > 0) {
                note("left out, since they cannot be opened: " + size.skipped()
                        + "; without --measured, this command lists them");
            }
            printEstimate(sample, size.frames(), size.videos());
        }
    }

    /**
     * What is not known is left out.
     *
     * @param frames those that are labelled
     * @param temporalActions with the heartbeats, and with those that track and follow the job
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    private record Estimate(
            long frames,
            double secondsPerFrame,
            double hours,
            double cost,
            Optional<Double> cpuHours,
            long videos,
            Optional<Long> s3Requests,
            Optional<Long> labelBytes,
            Optional<Long> artifactBytes,
            Optional<Long> temporalActions,
            Optional<Long> heartbeats,
            Optional<Long> trackingActions) {
        @JsonProperty
        Optional<Double> actionsPerSecond() {
            return temporalActions.map(actions -> actions / (3600 * hours));
        }
    }

    private void printEstimate(MeasuredJob sample, long labelled, long count) {
        CountLimit limit = CountLimit.ofThisProcess();
        if (count > limit.videos()) {
            note("a process like this one would refuse the job: " + limit.refusal());
        }
        double cpuSeconds = sample.secondsOfSteps() * sample.busyCores().orElse((double) cores);
        if (cpuSeconds < SHORTEST_SAMPLE_CPU_SECONDS && labelled > sample.frames()) {
            note(
                    "the sample's steps took only " + Math.round(cpuSeconds)
                            + " CPU-seconds including their warm-up, so the hours are an upper bound; label a sample that takes some minutes");
        }
        double workerHours = labelled * sample.secondsPerFrame() / 3600;
        Optional<JobUsage> usage = sample.usage(labelled, count);
        // A worker runs an activity on each core.
        Optional<Long> heartbeats = usage.map(job -> Math.round(job.heartbeats(3600 * workerHours * cores)));
        long tracking = Math.round(JobUsage.tracking(3600 * workerHours / workers));
        Estimate estimate = new Estimate(
                labelled,
                sample.secondsPerFrame(),
                workerHours / workers,
                workerHours * price,
                sample.busyCores().map(busy -> workerHours * busy),
                count,
                usage.map(job -> Math.round(job.requests())),
                sample.labelBytes(labelled),
                sample.artifactBytes(labelled),
                usage.map(job -> Math.round(job.activities() + job.events()) + heartbeats.orElseThrow() + tracking),
                heartbeats,
                usage.map(job -> tracking));
        printf(
                "%d frames to label at %.3f s on %d workers: %.1f hours, cost %.2f%n",
                labelled, estimate.secondsPerFrame(), workers, estimate.hours(), estimate.cost());
        printCpu(estimate);
        printUsage(estimate);
        json.print(terminal(), estimate);
    }

    private void printCpu(Estimate estimate) {
        if (estimate.cpuHours().isEmpty()) {
            println(
                    "CPU-hours: not known, since the measured run has no CPU time; label the sample with flowcut label");
            return;
        }
        double cpuHours = estimate.cpuHours().get();
        double busy = cpuHours / (estimate.hours() * workers);
        printf("%.1f CPU-hours; the sample kept %.1f of %d cores busy%n", cpuHours, busy, cores);
        if (busy < cores / 2.0) {
            printf(
                    "if other work slowed the sample down, and not a GPU or the storage, the job may take as little as %.1f hours%n",
                    cpuHours / cores / workers);
        }
    }

    private void printUsage(Estimate estimate) {
        if (estimate.s3Requests().isPresent()) {
            printf(
                    "S3: about %,d requests for %,d %s%n",
                    estimate.s3Requests().get(), estimate.videos(), estimate.videos() == 1 ? "video" : "videos");
            printf(
                    "Temporal: about %,d billed actions, of which %,d are heartbeats, and %,d track and follow the job%n",
                    estimate.temporalActions().orElseThrow(),
                    estimate.heartbeats().orElseThrow(),
                    estimate.trackingActions().orElseThrow());
            double rate = estimate.actionsPerSecond().orElseThrow();
            printf(
                    "that is %.1f actions per second%s%n",
                    rate,
                    rate > CLOUD_ACTIONS_PER_SECOND
                            ? "; Temporal Cloud throttles a namespace at " + CLOUD_ACTIONS_PER_SECOND
                                    + " by default, so have that limit raised"
                            : "");
        } else {
            println(
                    "S3 and Temporal: not known, since the measured run does not have the plans of its videos; label the sample again");
        }
        println("stored labels: "
                + estimate.labelBytes()
                        .map(PlanCommand::size)
                        .orElse("not known, since there are none next to run.json"));
        println("stored artifacts: "
                + estimate.artifactBytes()
                        .map(PlanCommand::size)
                        .orElse("not known, since the store of the measured run is not in its folder"));
    }

    private static String size(long bytes) {
        return bytes < 1e9
                ? String.format(Locale.ROOT, "about %.1f MB", bytes / 1e6)
                : String.format(Locale.ROOT, "about %,.1f GB", bytes / 1e9);
    }

    /** Workers may have a larger heap than this process, so only what no heap allows is refused. */
    private void checkLength(long ofAVideo) {
        LengthLimit limit = LengthLimit.ofThisProcess();
        require(ofAVideo <= LengthLimit.IN_ANY_HEAP, limit.refusal(ofAVideo));
        if (ofAVideo > limit.frames()) {
            note("a worker like this process would refuse the videos: " + limit.refusal(ofAVideo));
        }
    }

    private void printSteps() {
        FlowCutConfig given;
        Planner run;
        try (WorkFolder work = new WorkFolder()) {
            given = withModel(
                    config.load(environment(), method.settings()),
                    inputs,
                    storage -> storage.options(work.path().toString()));
            try (ModelRuntime runtime = new ModelRuntime(given.models().open(), "cpu", 0);
                    AnyFiles files = new AnyFiles(given.storage().options(""))) {
                run = Planner.of(given.pipeline(), Networks.of(runtime, Architectures.TRAINABLE, files));
            }
        }
        Map<String, Object> asGiven = ConfigSchema.values(given);
        String proposer = ProposerTraits.requestedBy(given.pipeline()).stream()
                .map(ProposerTraits::name)
                .collect(Collectors.joining(" and "));
        printf(
                "objects are proposed by %s, with %s masks%n",
                proposer, run.segmenters().allMatch(Segmenter::getsFineMasks) ? "fine" : "coarse");
        VideoPlan plan = run.plan();
        plan.proposers().stream()
                .filter(one -> !one.everyShot())
                .forEach(one -> println("  " + one.name()
                        + " works in the shots that it suits; if it suits a whole video, only its stages run"));
        List<Object> steps = new ArrayList<>();
        for (VideoPlan.Stage step : plan.stages()) {
            printf("%s, on the queue %s%n", step.name(), step.queue());
            println("  " + inWords(step));
            Map<String, Object> settings = new LinkedHashMap<>();
            // Two proposers may each have their own values of the same keys.
            for (Record part : run.settings(step)) {
                ConfigSchema.values(part).forEach((key, value) -> {
                    settings.put(key, value);
                    Object asked = asGiven.get(key);
                    println("  " + key + "=" + value + (value.equals(asked) ? "" : " (adapted from " + asked + ")"));
                });
            }
            steps.add(Map.of("step", step.name(), "queue", step.queue(), "settings", settings));
        }
        Map<String, Object> result = new HashMap<>(Map.of("proposer", proposer, "steps", steps, "plan", plan));
        if (!inputs.isEmpty()) {
            result.put("inputs", printInputs(given));
        }
        json.print(terminal(), result);
    }

    private InputPlan printInputs(FlowCutConfig config) {
        InputPlan found = onInputs(config, (given, storage) -> InputPlan.of(inputs, given, storage));
        found.lines().forEach(this::println);
        return found;
    }

    private static <T> T onInputs(FlowCutConfig given, BiFunction<FlowCutConfig, Storage, T> reading) {
        // Lists of frames and masks go to a store, which must not be that of the user's jobs.
        try (WorkFolder work = new WorkFolder();
                Storage storage = new Storage(given.storage().in(work.path()).options(""))) {
            return reading.apply(given, storage);
        }
    }

    private static String inWords(VideoPlan.Stage stage) {
        String frames = switch (stage.scope()) {
            case CHUNK -> "for each chunk";
            case PART -> "for each part";
            case WINDOW -> "for each chunk or window";
            case VIDEO -> "for the whole video";
        };
        return frames
                + (stage.proposers().isEmpty()
                        ? ""
                        : "; finds the objects of " + String.join(" and ", stage.proposers()))
                + (stage.inputs().isEmpty() ? "" : "; reads " + String.join(", ", stage.inputs()));
    }
}
