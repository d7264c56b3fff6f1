package io.flowcut.worker;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.natives.UserCache;
import io.flowcut.worker.cli.RootCommand;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.request.RequestPipeline;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.workflows.error.FlowCutException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** The program: runs one command line. */
public final class FlowCut {
    private final CommandLine commands;

    /** @param pipeline carries out the steps of a run */
    public FlowCut(Terminal terminal, Map<String, String> environment, Pipeline pipeline) {
        commands = RootCommand.commandLine(terminal, environment, new RequestPipeline(pipeline, environment));
    }

    /** Runs one command line; returns the exit code. */
    public int run(String... arguments) {
        int exitCode = commands.execute(arguments);
        commands.getOut().flush();
        commands.getErr().flush();
        return exitCode;
    }

    public static void main(String[] arguments) {
        try {
            UserCache.replaceMissingHome();
            UserCache.holdLibraries();
        } catch (FlowCutException e) {
            // Many commands need no cache. One that does asks for it again, and reports this.
        }
        NativeLibraries.skipBuildsForGpus();
        NativeLibraries.skipChecksOfResidentMemory();
        if (arguments.length > 2 && List.of("label", "predict").contains(arguments[0])) {
            // The first step would wait for them, and a core is free while the command is read.
            NativeLibraries.begin();
        }
        // The launcher looks, because Java's console does not tell the three streams apart.
        Terminal terminal =
                new Terminal(writer(System.out), writer(System.err), Boolean.getBoolean("flowcut.terminal"));
        Pipeline pipeline = new StandardPipeline(System.getenv());
        // The embedded service leaves threads behind that would hold the process for a while. An exit would take native
        // libraries down under a step that is still at work, and crash.
        Runtime.getRuntime().halt(new FlowCut(terminal, System.getenv(), pipeline).run(arguments));
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(stream, true, StandardCharsets.UTF_8);
    }
}
