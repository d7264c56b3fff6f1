package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.RunSummary.Versions;
import io.flowcut.worker.service.Pipeline;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** {@code flowcut} with no command. */
@Command(
        name = "flowcut",
        description =
                "FlowCut segments and tracks the objects in unlabelled video: instance pseudo-labels with no human annotation.",
        versionProvider = RootCommand.Version.class,
        subcommands = {
            DemoCommand.class,
            GenerateCommand.class,
            LabelCommand.class,
            PredictCommand.class,
            TrainCommand.class,
            SelfTrainCommand.class,
            ConfigCommand.class,
            DoctorCommand.class,
            GcCommand.class,
            EvaluateCommand.class,
            ExportCommand.class,
            ReviewCommand.class,
            ImportCommand.class,
            ModelsCommand.class,
            PlanCommand.class,
            WorkerCommand.class,
            SubmitCommand.class,
            StatusCommand.class,
            ResultCommand.class,
            JobCommand.Pause.class,
            JobCommand.Resume.class,
            JobCommand.Cancel.class,
            JobCommand.RetryFailed.class,
            TemporalCommand.class,
            AblateCommand.class,
            DatasetCommand.class,
            TrackingCommand.class
        },
        commandListHeading = "",
        footer = {
            "",
            "First steps:",
            "  flowcut demo                            label a generated clip",
            "  flowcut label clip.mp4 --out out/clip   label your own video",
            "  flowcut review out/clip --serve         correct the labels in the browser",
            "  flowcut config --common                 the settings that matter most",
            "  flowcut COMMAND --help                  the options of a command"
        })
public final class RootCommand extends BaseCommand {
    final Terminal terminal;
    final Map<String, String> environment;
    final Pipeline pipeline;
    /** Made when it is needed: it would start logging, for which {@code --help} need not wait. */
    private @Nullable RunTracking tracking;

    @Option(
            names = "--debug",
            scope = ScopeType.INHERIT,
            description = "Log everything, and print stack traces of errors.")
    boolean debug;

    private RootCommand(Terminal terminal, Map<String, String> environment, Pipeline pipeline) {
        this.terminal = terminal;
        this.environment = Map.copyOf(environment);
        this.pipeline = pipeline;
    }

    /**
     * The program with all commands.
     *
     * @param environment environment variables
     * @param pipeline carries out the steps of a run
     */
    public static CommandLine commandLine(Terminal streams, Map<String, String> environment, Pipeline pipeline) {
        Messages.asJson(false);
        Terminal terminal =
                new Terminal(streams.out(), new PrintWriter(new Messages(streams.err()), true), streams.interactive());
        ErrorHandling errors = new ErrorHandling(streams);
        CommandLine program = new CommandLine(new RootCommand(terminal, environment, pipeline))
                .registerConverter(Path.class, text -> SpelledPath.onDisk(Path.of(text)))
                .setOut(terminal.out())
                .setErr(terminal.err())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(errors::execute)
                .setExecutionExceptionHandler(errors::failed)
                .setParameterExceptionHandler(errors::misused);
        HelpPages.arrange(program);
        return program;
    }

    @Override
    public Integer call() {
        throw misused("a command is missing, such as demo or label (flowcut --help lists them)");
    }

    synchronized RunTracking tracking() {
        if (tracking == null) {
            tracking = new RunTracking(environment);
        }
        return tracking;
    }

    LabelReporter reporter() {
        return new LabelReporter(terminal, tracking());
    }

    /** Versions of everything that labels depend on. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            Versions versions = BuildInfo.versions();
            return new String[] {
                "flowcut " + versions.flowcut() + " (git " + versions.git() + ")",
                "Java " + versions.java() + ", OpenCV " + versions.opencv() + ", Temporal SDK " + versions.temporal()
            };
        }
    }
}
