package io.flowcut.worker.cli;

import ch.qos.logback.classic.Level;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns every error into one line and an exit code; {@code --debug} adds the stack trace. */
record ErrorHandling(Terminal terminal) {
    int failed(Exception exception, CommandLine command, ParseResult parsed) {
        if (exception instanceof BaseCommand.Stopped stopped) {
            return stopped.exitCode;
        }
        Exception traced = has(parsed, "--debug") ? exception : null;
        if (exception instanceof FlowCutException known) {
            int exitCode = known.type() == ErrorType.CONFIG ? ExitCode.USAGE : ExitCode.FAILED;
            return report(known.getMessage(), traced, exitCode, has(parsed, "--json"));
        }
        String message = "internal error: " + exception + " (--debug shows where)";
        return report(message, traced, ExitCode.FAILED, has(parsed, "--json"));
    }

    /** A command line that cannot be understood. */
    int misused(ParameterException exception, String[] arguments) {
        String name = exception.getCommandLine().getCommandSpec().qualifiedName();
        List<String> near =
                exception instanceof UnmatchedArgumentException unmatched ? unmatched.getSuggestions() : List.of();
        String hint = near.isEmpty() ? "" : "; did you mean " + near.get(0) + "?";
        String message = FlowCutException.oneLine(exception.getMessage()) + hint + " (" + name + " --help)";
        return report(message, null, ExitCode.USAGE, List.of(arguments).contains("--json"));
    }

    /** @param traced the exception whose stack trace is shown */
    private int report(@Nullable String message, @Nullable Exception traced, int exitCode, boolean json) {
        String line = FlowCutException.oneLine(message);
        if (Terminal.jsonLog) {
            terminal.err().print(JsonLog.line(Logging.OURS, Level.ERROR, "flowcut: " + line, traced));
        } else {
            terminal.note(line);
            if (traced != null) {
                traced.printStackTrace(terminal.err());
            }
        }
        if (json) {
            record Failed(
                    String state, int exitCode, @Nullable String error) {}
            terminal.json(new Failed("failed", exitCode, message));
        }
        return exitCode;
    }

    static boolean has(ParseResult parsed, String option) {
        return parsed.hasMatchedOption(option) || (parsed.hasSubcommand() && has(parsed.subcommand(), option));
    }
}
