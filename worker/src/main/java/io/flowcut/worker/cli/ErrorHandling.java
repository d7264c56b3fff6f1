package io.flowcut.worker.cli;

import ch.qos.logback.classic.Level;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns every error into one line and an exit code; {@code --debug} adds the stack trace. */
record ErrorHandling(Terminal terminal) {
    private record Failed(
            String state, int exitCode, @Nullable String error) {}

    /** Gives the help that is asked for; or sets up logging, then runs the command. */
    public int execute(ParseResult parsed) {
        Integer helped = CommandLine.executeHelpRequest(parsed);
        if (helped != null) {
            return helped;
        }
        Logging.install(has(parsed, "--debug"));
        return new CommandLine.RunLast().execute(parsed);
    }

    public int failed(Exception exception, CommandLine command, ParseResult parsed) {
        boolean known = exception instanceof FlowCutException;
        String message = known ? exception.getMessage() : "internal error: " + exception + " (--debug shows where)";
        int exitCode = known ? ExitCode.of(((FlowCutException) exception).type()) : ExitCode.FAILED;
        report(message, has(parsed, "--debug") ? exception : null, exitCode, has(parsed, "--json"));
        return exitCode;
    }

    /** A command line that cannot be understood. */
    public int misused(ParameterException exception, String[] arguments) {
        String name = exception.getCommandLine().getCommandSpec().qualifiedName();
        List<String> near =
                exception instanceof UnmatchedArgumentException unmatched ? unmatched.getSuggestions() : List.of();
        String hint = near.isEmpty() ? "" : "; did you mean " + near.get(0) + "?";
        String message = FlowCutException.oneLine(exception.getMessage()) + hint + " (" + name + " --help)";
        report(message, null, ExitCode.USAGE, List.of(arguments).contains("--json"));
        return ExitCode.USAGE;
    }

    /** @param traced the exception whose stack trace is shown */
    private void report(@Nullable String message, @Nullable Exception traced, int exitCode, boolean json) {
        String line = FlowCutException.oneLine(message);
        if (Messages.areJson()) {
            terminal.err().print(JsonLog.line(Messages.LOGGER, Level.ERROR, "flowcut: " + line, traced));
        } else {
            terminal.note(line);
            if (traced != null) {
                traced.printStackTrace(terminal.err());
            }
        }
        if (json) {
            terminal.json(new Failed("failed", exitCode, message));
        }
    }

    private static boolean has(ParseResult parsed, String option) {
        return parsed.hasMatchedOption(option) || (parsed.hasSubcommand() && has(parsed.subcommand(), option));
    }
}
