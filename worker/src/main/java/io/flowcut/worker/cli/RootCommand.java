package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.SpelledPath;
import io.flowcut.worker.config.Preset;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.OutputSummary.Versions;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.workflows.config.Settings;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/** {@code flowcut} with no command. */
@Command(
        name = "flowcut",
        description = {
            "FlowCut turns unlabelled video into instance labels and a trained model.",
            "",
            "First steps:",
            "  flowcut demo                                     label a generated clip",
            "  flowcut select recordings/ --out chosen          choose clips to label",
            "  flowcut label chosen/clips.csv --out labels      label them (or any video)",
            "  flowcut review labels --serve                    correct them in the browser",
            "  flowcut export labels --format yolo --out yolo   export them, or train:",
            "  flowcut dataset assemble labels --out dataset",
            "  flowcut train --data dataset --out training",
            "  flowcut predict recordings/ --model training/model --out predicted",
            "",
            "Which way to label or train:",
            "  YOU HAVE                     YOU WANT                    USE",
            "  only video                   tracks of moving objects    label",
            "  a detector                   tracks of its classes       label --detector",
            "  boxes or masks of objects    tracks of those objects     label --prompts",
            "  one fully labelled frame     tracks of all such objects  label --learn-from",
            "  only video                   a model, in one command     self-train",
            "  reviewed labels or datasets  a model                     dataset, then train",
            "  a trained model              tracks in new videos        predict",
            "  models and reviewed labels   their scores and errors     compare"
        },
        subcommands = {
            DemoCommand.class,
            GenerateCommand.class,
            SelectCommand.class,
            LabelCommand.class,
            PredictCommand.class,
            TrainCommand.class,
            SelfTrainCommand.class,
            CompareCommand.class,
            ConfigCommand.class,
            DoctorCommand.class,
            GcCommand.class,
            EvaluateCommand.class,
            ExportCommand.class,
            ReviewCommand.class,
            ImportCommand.class,
            RemoveCommand.class,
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
        footer = {"", "flowcut COMMAND --help lists the options of a command."})
public final class RootCommand extends BaseCommand {
    final Terminal terminal;
    final Map<String, String> environment;
    final Pipeline pipeline;

    @Option(
            names = "--debug",
            scope = ScopeType.INHERIT,
            description = "Log everything, and print stack traces of errors.")
    boolean debug;

    @Option(
            names = "--markdown",
            hidden = true,
            description = "Print the help of all commands as Markdown, for the manual's site.")
    private boolean markdown;

    private RootCommand(Terminal terminal, Map<String, String> environment, Pipeline pipeline) {
        this.terminal = terminal;
        this.environment = Map.copyOf(environment);
        this.pipeline = pipeline;
    }

    private static double decimal(String text) {
        try {
            return Settings.decimal(text);
        } catch (NumberFormatException e) {
            throw new CommandLine.TypeConversionException("'" + text + "' is not a number such as 1.5");
        }
    }

    /** The program with all commands, whose steps the pipeline carries out. */
    public static CommandLine commandLine(Terminal terminal, Map<String, String> environment, Pipeline pipeline) {
        Terminal.jsonLog = false;
        Terminal.timedLog = false;
        ErrorHandling errors = new ErrorHandling(terminal);
        RootCommand root = new RootCommand(terminal, environment, pipeline);
        CommandLine program = new CommandLine(root)
                .registerConverter(Path.class, text -> SpelledPath.onDisk(Path.of(text)))
                .registerConverter(double.class, RootCommand::decimal)
                .registerConverter(Preset.class, ConfigOptions::preset)
                .setOut(terminal.out())
                .setErr(terminal.err())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(root::run)
                .setExecutionExceptionHandler(errors::failed)
                .setParameterExceptionHandler(errors::misused);
        program.getCommandSpec().versionProvider(RootCommand::version);
        UnusedOptions.hide(program);
        HelpPages.arrange(program);
        return program;
    }

    /** Gives the help that is asked for; or sets up logging, then runs the command. */
    private int run(ParseResult parsed) {
        Integer helped = CommandLine.executeHelpRequest(parsed);
        if (helped != null) {
            return helped;
        }
        Logging.install(ErrorHandling.has(parsed, "--debug"));
        parsed.asCommandLineList().forEach(UnusedOptions::refuseNeverUsed);
        return new CommandLine.RunLast().execute(parsed);
    }

    @Override
    void execute() {
        if (!markdown) {
            throw misused("a command is missing, such as demo or label (flowcut --help lists them)");
        }
        printf("%s", HelpPages.markdown(commandLine(terminal, environment, pipeline)));
    }

    /** Versions of everything that labels depend on. */
    private static String[] version() {
        Versions versions = BuildInfo.versions();
        return new String[] {
            "flowcut " + versions.flowcut() + " (git " + versions.git() + ")",
            "Java " + versions.java() + ", OpenCV " + versions.opencv() + ", Temporal SDK " + versions.temporal()
        };
    }
}
