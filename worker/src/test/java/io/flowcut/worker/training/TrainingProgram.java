package io.flowcut.worker.training;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.testing.FakeTraining;
import io.flowcut.activities.training.run.TrainingBackend;
import io.flowcut.activities.video.Host;
import io.flowcut.worker.FlowCut;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.service.JavaCommand;
import io.flowcut.worker.service.StandardPipeline;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The program with a training that has no network, in this process or in one of its own. */
final class TrainingProgram {
    private TrainingProgram() {}

    private static StandardPipeline pipeline(Map<String, String> environment, FakeTraining training) {
        return new StandardPipeline(environment) {
            @Override
            protected TrainingBackend trainingBackend(
                    Storage storage, FlowCutConfig config, Networks networks, Host host) {
                return training.storing(storage.artifacts());
            }
        };
    }

    /** What a command line left behind. */
    record Run(int exitCode, String out, String err) {}

    static Run run(Map<String, String> environment, FakeTraining training, String... arguments) {
        return run(environment, pipeline(environment, training), List.of(arguments));
    }

    static Run run(Map<String, String> environment, StandardPipeline pipeline, List<String> arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = new FlowCut(
                        new Terminal(new PrintWriter(out), new PrintWriter(err), false), environment, pipeline)
                .run(arguments.toArray(String[]::new));
        return new Run(exitCode, out.toString(), err.toString());
    }

    /** Begins the program in a process of its own; what it prints goes to files beside {@code log}. */
    static Process begin(Path log, Map<String, String> environment, List<String> arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(JavaCommand.of(TrainingProgram.class.getName(), arguments))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        return builder.start();
    }

    public static void main(String[] arguments) {
        FakeTraining training = new FakeTraining();
        training.stepMillis = 10;
        Terminal terminal = new Terminal(
                new PrintWriter(new OutputStreamWriter(System.out, StandardCharsets.UTF_8)),
                new PrintWriter(new OutputStreamWriter(System.err, StandardCharsets.UTF_8)),
                false);
        Map<String, String> environment = System.getenv();
        System.exit(new FlowCut(terminal, environment, pipeline(environment, training)).run(arguments));
    }
}
