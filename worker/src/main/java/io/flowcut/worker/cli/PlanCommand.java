package io.flowcut.worker.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.label.Planner;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "plan",
        description = {
            "Show the steps of a job, or estimate its time and cost.",
            "",
            "Without --measured, it prints the steps that the settings lead to, each with its queue, its inputs and the settings that it gets.",
            "",
            "For an estimate, first label a sample of your videos on a machine like the workers: a CPU machine"
                    + " for the default method, which uses no GPU. The plan is the number of frames"
                    + " times the seconds a frame took there, divided among the workers. Allow for preemptions: each one loses the unfinished chunks of its worker."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut plan --preset best",
            "  flowcut label sample/ --out out/sample",
            "  flowcut plan --frames 750000 --measured out/sample --workers 16 --price 0.9"
        })
final class PlanCommand extends BaseCommand {
    @Option(names = "--frames", paramLabel = "N", description = "Frames of all videos together.")
    private long frames;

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
            description = "CPU cores of the machine that was measured, for the CPU-hours; default: those of this one.")
    private int cores = Runtime.getRuntime().availableProcessors();

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions.Json json;

    @Override
    void execute() {
        if (Stream.of("--frames", "--measured", "--workers", "--price", "--cores")
                .noneMatch(this::isGiven)) {
            printSteps();
            return;
        }
        boolean settings = Stream.of("--config", "--set", "--preset").anyMatch(this::isGiven);
        require(
                isGiven("--frames") && isGiven("--measured") && !settings,
                "an estimate needs --frames and --measured, and takes no settings: they are those of the measured run");
        require(
                frames >= 1 && workers >= 1 && cores >= 1 && price >= 0,
                "--frames, --workers and --cores must be at least 1, --price at least 0");
        double secondsPerFrame =
                secondsPerFrame(Files.isDirectory(measured) ? measured.resolve(OutputNames.SUMMARY) : measured);
        double workerHours = frames * secondsPerFrame / 3600;
        double hours = workerHours / workers;
        double cost = workerHours * price;
        printf(
                "%d frames at %.3f s on %d workers: %.1f hours, cost %.2f%n",
                frames, secondsPerFrame, workers, hours, cost);
        printf("%.1f CPU-hours on %d cores a worker%n", workerHours * cores, cores);
        record Estimate(double secondsPerFrame, double hours, double cost, double cpuHours) {}
        json.print(terminal(), new Estimate(secondsPerFrame, hours, cost, workerHours * cores));
    }

    private void printSteps() {
        FlowCutConfig given;
        Planner run;
        try (WorkFolder work = new WorkFolder()) {
            given = loadWithModel(
                    config, List.of(), storage -> storage.options(work.path().toString()));
            try (ModelRuntime runtime = new ModelRuntime(given.models().open(), "cpu", 0);
                    AnyFiles files = new AnyFiles(given.storage().options(""))) {
                run = Planner.of(given.pipeline(), Networks.of(runtime, Architectures.TRAINABLE, files));
            }
        }
        Map<String, Object> asGiven = ConfigSchema.values(given);
        String proposer = given.pipeline().plan().proposersInWords();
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
        json.print(terminal(), Map.of("proposer", proposer, "steps", steps, "plan", plan));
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

    private static double secondsPerFrame(Path file) {
        JsonNode run;
        try {
            run = Json.COMPACT.readTree(file.toFile());
        } catch (IOException e) {
            throw FlowCutException.badInput(file, "cannot be read: " + e.getMessage());
        }
        long labelled = run.at("/counts/frames").asLong();
        double seconds = run.path("seconds").asDouble();
        if (labelled < 1 || seconds <= 0) {
            throw FlowCutException.badInput(file, "is not the run.json of a finished labelling run");
        }
        for (JsonNode step : run.path("steps")) {
            if (step.path("reused").asLong() > 0) {
                throw FlowCutException.badInput(
                        file,
                        "this run reused earlier results, so its time says little; label videos that were never labelled"
                                + " here, or with --set storage.scratch=NEW-FOLDER");
            }
            // Nearly all of it is the start of the run, which a long job pays once.
            if (step.path("step").asText().equals(RunSummary.OTHER)) {
                seconds -= step.path("seconds").asDouble();
            }
        }
        return seconds / labelled;
    }
}
