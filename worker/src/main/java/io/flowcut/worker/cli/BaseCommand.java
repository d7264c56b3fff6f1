package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.mlflow.ModelVersion;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelPaths;
import io.flowcut.worker.config.PythonPinning;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.config.UnknownClasses;
import io.flowcut.worker.experiments.Evaluation;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.client.Job;
import io.flowcut.worker.jobs.client.JobLauncher;
import io.flowcut.worker.service.StopSignal;
import io.flowcut.worker.service.TemporalConnection;
import io.flowcut.worker.service.TemporalService;
import io.temporal.common.Priority;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What all commands share. One that overrides neither {@link #call} nor {@link #execute} only holds the commands below it. */
@Command(mixinStandardHelpOptions = true, sortOptions = false, synopsisSubcommandLabel = "COMMAND")
abstract class BaseCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    /** Returns the exit code. */
    @Override
    public Integer call() throws InterruptedException {
        execute();
        return ExitCode.DONE;
    }

    /** The work of a command that is either done or throws. */
    void execute() throws InterruptedException {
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

    final RunTracking tracking() {
        return new RunTracking(environment());
    }

    /** Ends a command whose job a signal has stopped. */
    static final class Stopped extends RuntimeException {
        final int exitCode;

        Stopped(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    /** Runs a job to its end, with progress and signals, into a folder or {@code s3://bucket/prefix}. */
    final <T> T run(
            Job<T> job, FlowCutConfig config, String out, Supplier<TemporalService> services, OutputOptions output) {
        return run(job, config, out, services, Optional.empty(), output);
    }

    /** Runs a job to its end with a priority. */
    final <T> T run(
            Job<T> job,
            FlowCutConfig config,
            String out,
            Supplier<TemporalService> services,
            Optional<Priority> order,
            OutputOptions output) {
        refuseIf(
                !isGiven("--temporal") && !TemporalConnection.named(environment()),
                "without a Temporal service, where no other job runs",
                "--priority",
                "--fairness-key");
        StopSignal stop = Signals.install(terminal(), Signals.DRAINING);
        ProgressDisplay display = new ProgressDisplay(program(), output.quiet);
        Optional<T> result =
                new JobLauncher(services, tracking(), display).run(job, config, out, order, program().pipeline, stop);
        if (result.isEmpty() && output.json) {
            terminal()
                    .json(Map.of("state", "stopped", "exitCode", stop.exitCode().orElseThrow()));
        }
        return result.orElseThrow(() -> new Stopped(stop.exitCode().orElseThrow()));
    }

    /**
     * Completes the configuration of a labelling job. A model of MLflow's registry is replaced by a copy of its version.
     *
     * @param store the artifact store of the job, given its settings
     */
    final FlowCutConfig withModel(
            FlowCutConfig given, List<String> inputs, Function<StorageConfig, StorageOptions> store) {
        // A list may name prompts for its rows, and a collection keeps those. Perhaps only the workers can read them.
        refuseIf(
                !given.pipeline().prompts().given()
                        && inputs.stream().noneMatch(InputResolver::isList)
                        && !isGiven("--append"),
                "without --prompts or --learn-from",
                "--add-missing",
                "--first-frame",
                "--prompts-size",
                "--prompts-step",
                "--prompts-format");
        RegisteredModels registry = new RegisteredModels(environment());
        // A file may be a part of a trained model's folder, which needs no cache.
        FlowCutConfig cached = new ModelFiles(ModelPaths.withFolders(given), environment()).withCachedModel();
        // This comes first, so that no code is run which the registry has sent.
        FlowCutConfig allowed = PythonPinning.allowNamed(ModelPaths.withFolders(cached), store);
        FlowCutConfig fetched =
                registry.forLabelling(allowed, model -> fetch(registry, model, store.apply(given.storage())));
        return UnknownClasses.cover(ModelPaths.resolve(fetched, store), this::note);
    }

    /** Replaces the model that a training starts from by a copy of its version, if it is one of MLflow's registry. */
    final FlowCutConfig withInitialWeights(FlowCutConfig given, Function<StorageConfig, StorageOptions> store) {
        RegisteredModels registry = new RegisteredModels(environment());
        return registry.forTraining(given, model -> fetch(registry, model, store.apply(given.storage())));
    }

    private String fetch(RegisteredModels registry, ModelVersion model, StorageOptions store) {
        terminal().say("model: " + model.uri());
        try (Storage storage = new Storage(store)) {
            return registry.fetch(model, storage);
        }
    }

    final LabelReporter reporter(OutputOptions output) {
        return new LabelReporter(terminal(), output, /* commandSeconds= */ 0);
    }

    /** Tells MLflow of an evaluation. What goes wrong is said, and does not fail the command. */
    final void track(String name, Path truth, Path predicted, Map<String, ? extends Number> metrics) {
        terminal().out().flush();
        program()
                .tracking()
                .record(new Evaluation(name, truth, predicted, metrics))
                .ifPresent(this::note);
    }

    final boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    final void printf(String format, Object... values) {
        terminal().printf(format, values);
    }

    final void println(Object line) {
        terminal().out().println(line);
    }

    /** Whether a model is to be learned first. With the option and a given model, that job refuses the two. */
    final boolean learns(FlowCutConfig config) {
        return config.pipeline().method().labelsGivenFramesAlone() || isGiven("--learn-from");
    }

    final void note(String line) {
        terminal().note(line);
    }

    /**
     * Refuses options in a format or a mode in which they have no effect.
     *
     * @param when names that mode, such as "without --serve"
     */
    final void refuseIf(boolean unused, String when, String... options) {
        if (unused) {
            UnusedOptions.refuse(spec.commandLine(), when, List.of(options));
        }
    }

    /** Throws a usage error with this message unless the condition holds. */
    final void require(boolean holds, String otherwise) {
        if (!holds) {
            throw misused(otherwise);
        }
    }

    /** Builds a value from options, and reports an illegal argument as a usage error. */
    final <T> T checked(Supplier<T> made) {
        try {
            return made.get();
        } catch (IllegalArgumentException e) {
            throw misused(String.valueOf(e.getMessage()));
        }
    }

    /** A usage error: the program exits with 2. */
    final ParameterException misused(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
