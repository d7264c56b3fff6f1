package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.config.UnknownClasses;
import io.flowcut.worker.experiments.Evaluation;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.run.Job;
import io.flowcut.worker.run.StopSignal;
import io.flowcut.worker.service.TemporalService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What all commands share. One that does not override {@link #call} only holds the commands below it. */
@Command(mixinStandardHelpOptions = true, sortOptions = false, synopsisSubcommandLabel = "COMMAND")
abstract class BaseCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        throw misused(
                "a command is missing: " + String.join(", ", spec.subcommands().keySet()));
    }

    final RootCommand program() {
        return (RootCommand) spec.root().userObject();
    }

    final Terminal terminal() {
        return program().terminal;
    }

    final Map<String, String> environment() {
        return program().environment;
    }

    /**
     * Runs a job with progress and signals.
     *
     * @param out output folder, or {@code s3://bucket/prefix}
     * @param report says what came out of a finished job, and returns the exit code
     * @return the exit code; 128 plus the signal when the job was stopped
     */
    final <T> int run(
            Job.Kind<T> job,
            FlowCutConfig config,
            String out,
            Supplier<TemporalService> services,
            OutputOptions output,
            ToIntFunction<T> report) {
        StopSignal stop = Signals.install(terminal().err(), Signals.DRAINING);
        ProgressDisplay display = new ProgressDisplay(terminal(), program().tracking(), output.quiet, program().debug);
        try {
            Optional<T> result = new Job(services, program().pipeline, display, stop).run(job, config, out);
            if (result.isPresent()) {
                return report.applyAsInt(result.get());
            }
        } finally {
            program().tracking().stop();
        }
        int exitCode = stop.exitCode().orElseThrow();
        if (output.json) {
            terminal().json(Map.of("state", "stopped", "exitCode", exitCode));
        }
        return exitCode;
    }

    /**
     * Loads the configuration of a labelling job. A model of MLflow's registry is replaced by a copy of its version.
     *
     * @param settings assignments that win over those of the command line
     * @param store the artifact store of the job, given its settings
     */
    final FlowCutConfig loadWithModel(
            ConfigOptions options, List<String> settings, Function<StorageConfig, StorageOptions> store) {
        FlowCutConfig given = options.load(environment(), settings);
        RegisteredModels registry = new RegisteredModels(environment());
        FlowCutConfig fetched = registry.resolve(given, model -> {
            terminal().err().println("model: " + model.uri());
            try (Storage storage = new Storage(store.apply(given.storage()))) {
                return registry.fetch(model, storage);
            }
        });
        return UnknownClasses.cover(fetched, this::note);
    }

    /** Tells MLflow of an evaluation. What goes wrong is said, and does not fail the command. */
    final void track(Evaluation evaluation) {
        terminal().out().flush();
        program().tracking().record(evaluation).ifPresent(this::note);
    }

    final boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    /** Prints a result. */
    final void printf(String format, Object... values) {
        terminal().printf(format, values);
    }

    /** Whether a model is to be learned first. With the option and a given model, that job refuses the two. */
    final boolean learns(FlowCutConfig config) {
        return config.pipeline().plan().labelsGivenFramesAlone() || isGiven("--learn-from");
    }

    /** Says a line on standard error. */
    final void note(String line) {
        terminal().note(line);
    }

    /** A usage error: the program exits with 2. */
    final ParameterException misused(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
