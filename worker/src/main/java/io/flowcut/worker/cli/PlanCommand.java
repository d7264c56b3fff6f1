package io.flowcut.worker.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "plan",
        description = {
            "Estimate how long labelling will take on several workers, and what it will cost.",
            "",
            "First label a sample of your videos on a machine like the workers: a CPU machine"
                    + " for the default method, which uses no GPU. The plan is the number of frames"
                    + " times the seconds a frame took there, divided among the workers. Allow for preemptions: each one loses the unfinished chunks of its worker."
        },
        footer = {
            "",
            "Example:",
            "  flowcut label sample/ --out out/sample",
            "  flowcut plan --frames 750000 --measured out/sample --workers 16 --price 0.9"
        })
final class PlanCommand extends BaseCommand {
    @Option(names = "--frames", required = true, paramLabel = "N", description = "Frames of all videos together.")
    private long frames;

    @Option(
            names = "--measured",
            required = true,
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
    private OutputOptions.Json json;

    @Override
    public Integer call() {
        if (frames < 1 || workers < 1 || cores < 1 || !(price >= 0)) {
            throw misused("--frames, --workers and --cores must be at least 1, --price at least 0");
        }
        double secondsPerFrame =
                secondsPerFrame(Files.isDirectory(measured) ? measured.resolve(OutputNames.SUMMARY) : measured);
        double workerHours = frames * secondsPerFrame / 3600;
        double hours = workerHours / workers;
        double cost = workerHours * price;
        terminal()
                .printf(
                        "%d frames at %.3f s on %d workers: %.1f hours, cost %.2f%n",
                        frames, secondsPerFrame, workers, hours, cost);
        terminal().printf("%.1f CPU-hours on %d cores a worker%n", workerHours * cores, cores);
        if (json.wanted) {
            Map<String, Object> result = new LinkedHashMap<>();
            result.put("secondsPerFrame", secondsPerFrame);
            result.put("hours", hours);
            result.put("cost", cost);
            result.put("cpuHours", workerHours * cores);
            terminal().json(result);
        }
        return ExitCode.DONE;
    }

    private static double secondsPerFrame(Path file) {
        JsonNode run;
        try {
            run = Json.COMPACT.readTree(file.toFile());
        } catch (IOException e) {
            throw FlowCutException.badInput(file.toString(), "cannot be read: " + e.getMessage());
        }
        long labelled = run.at("/counts/frames").asLong();
        double seconds = run.path("seconds").asDouble();
        if (labelled < 1 || seconds <= 0) {
            throw FlowCutException.badInput(file.toString(), "is not the run.json of a finished labelling run");
        }
        for (JsonNode step : run.path("steps")) {
            if (step.path("reused").asLong() > 0) {
                throw FlowCutException.badInput(
                        file.toString(),
                        "this run reused earlier results, so its time says little; label videos that were never labelled"
                                + " here, or with --set storage.scratch=NEW-FOLDER");
            }
            // Nearly all of it is the start of the run, which a long job pays once.
            seconds -= step.path("step").asText().equals(RunSummary.OTHER)
                    ? step.path("seconds").asDouble()
                    : 0;
        }
        return seconds / labelled;
    }
}
