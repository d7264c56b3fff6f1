package io.flowcut.worker.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.filter.ThresholdFilter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.read.CyclicBufferAppender;
import io.flowcut.activities.base.storage.SharedFolders;
import io.flowcut.activities.models.python.ModelOutput;
import io.flowcut.worker.config.LogConfig;
import io.flowcut.workflows.request.LabelVideosImpl;
import java.nio.file.Path;
import java.util.logging.Handler;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * Logging of the program. Standard error shows nothing but FlowCut's own warnings, for the failures that Temporal logs
 * are reported by the commands; the log file of a run has everything from level INFO on; {@code --debug} opens both.
 */
final class Logging {
    static final LoggerContext CONTEXT = (LoggerContext) LoggerFactory.getILoggerFactory();
    static final String OURS = "io.flowcut";

    private static final Logger ROOT = CONTEXT.getLogger(Logger.ROOT_LOGGER_NAME);
    private static final String PATTERN = "%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} - %msg%n";
    private static final String BRIEF = "flowcut: %msg%n%nopex";
    private static final String CONSOLE = "console";

    /** Holds the last lines that a model in Python has printed until there is a log file. A command loads its model before it touches the output folder. */
    private static final String EARLY_LINES = "early lines";

    /** The HTTP library inside MLflow's client. A level lasts only as long as somebody holds its logger. */
    private static final java.util.logging.Logger MLFLOW_HTTP =
            java.util.logging.Logger.getLogger("org.mlflow_project");

    private Logging() {}

    /** Sets up the console; the first thing that the program does. */
    static void install(boolean debug) {
        CONTEXT.reset();
        Terminal.jsonLog = false;
        ROOT.setLevel(debug ? Level.INFO : Level.WARN);
        Logger ours = CONTEXT.getLogger(OURS);
        ours.setLevel(debug ? Level.DEBUG : Level.INFO);
        (debug ? ROOT : ours).addAppender(debug ? console(PATTERN) : warnings(BRIEF));
        CyclicBufferAppender<ILoggingEvent> early = new CyclicBufferAppender<>();
        early.setName(EARLY_LINES);
        early.setContext(CONTEXT);
        early.start();
        CONTEXT.getLogger(ModelOutput.LOGGER).addAppender(early);
        // It warns that it has no CUDA on every machine without a GPU; Devices says so where it matters.
        CONTEXT.getLogger("ai.djl.onnxruntime.engine.OrtEngine").setLevel(debug ? Level.INFO : Level.ERROR);
        // gRPC logs through java.util.logging, whose console handler would write around all this.
        java.util.logging.Logger.getLogger("io.grpc").setLevel(java.util.logging.Level.SEVERE);
        MLFLOW_HTTP.setLevel(java.util.logging.Level.OFF);
        // MLflow's client calls every error status a rate limit; its real failures reach us as exceptions.
        CONTEXT.getLogger("org.mlflow").setLevel(Level.ERROR);
    }

    /** Changes to JSON lines if the settings say so. These are for machines, and so show what the log file of a run shows. */
    static void format(LogConfig config) {
        if (!config.json() || Terminal.jsonLog) {
            return;
        }
        Terminal.jsonLog = true;
        ROOT.detachAppender(CONSOLE);
        CONTEXT.getLogger(OURS).detachAppender(CONSOLE);
        ROOT.addAppender(console(PATTERN));
        for (Handler handler : java.util.logging.Logger.getLogger("").getHandlers()) {
            handler.setFormatter(new JsonLog.OfJavaLogging());
        }
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, thrown) -> ROOT.error("the thread {} has failed", thread.getName(), thrown));
    }

    /** A worker runs for weeks and prints no summary, so its text has times, a line for each failed video, and what a model in Python prints. The other formats have these anyway. */
    static void forWorker(boolean debug) {
        if (!debug && !Terminal.jsonLog) {
            Terminal.timedLog = true;
            String timed = "%d{\"yyyy-MM-dd'T'HH:mm:ss'Z'\",UTC} " + BRIEF;
            ConsoleAppender<ILoggingEvent> console = warnings(timed);
            CONTEXT.getLogger(ModelOutput.LOGGER).addAppender(console(timed));
            CONTEXT.getLogger(OURS).detachAppender(CONSOLE);
            CONTEXT.getLogger(OURS).addAppender(console);
            CONTEXT.getLogger(LabelVideosImpl.FAILED_VIDEOS).addAppender(console);
        }
    }

    private static ConsoleAppender<ILoggingEvent> warnings(String pattern) {
        ThresholdFilter threshold = new ThresholdFilter();
        threshold.setLevel("WARN");
        threshold.start();
        ConsoleAppender<ILoggingEvent> console = console(pattern);
        console.addFilter(threshold);
        return console;
    }

    /** Adds the log file of a run, replacing that of the last one. */
    static void toFile(Path file, boolean debug) {
        ROOT.detachAppender("run");
        FileAppender<ILoggingEvent> appender = new FileAppender<>();
        appender.setName("run");
        appender.setFile(file.toString());
        appender.setAppend(debug);
        start(appender, PATTERN);
        SharedFolders.share(file);
        ROOT.addAppender(appender);
        Logger python = CONTEXT.getLogger(ModelOutput.LOGGER);
        if (python.getAppender(EARLY_LINES) instanceof CyclicBufferAppender<ILoggingEvent> early) {
            python.detachAppender(early);
            IntStream.range(0, early.getLength()).mapToObj(early::get).forEach(appender::doAppend);
        }
    }

    private static void start(OutputStreamAppender<ILoggingEvent> appender, String pattern) {
        PatternLayoutEncoder text = new PatternLayoutEncoder();
        text.setPattern(pattern);
        Encoder<ILoggingEvent> encoder = Terminal.jsonLog ? new JsonLog() : text;
        encoder.setContext(CONTEXT);
        encoder.start();
        appender.setContext(CONTEXT);
        appender.setEncoder(encoder);
        appender.start();
    }

    private static ConsoleAppender<ILoggingEvent> console(String pattern) {
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setName(CONSOLE);
        console.setTarget("System.err");
        start(console, pattern);
        return console;
    }
}
