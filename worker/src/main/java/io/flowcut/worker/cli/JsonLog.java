package io.flowcut.worker.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.nio.charset.StandardCharsets;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/** Logback's JSON lines, with the arguments filled into {@code message}: collectors show that field, and fill no templates. */
final class JsonLog extends JsonEncoder {
    JsonLog() {
        setWithMessage(false);
    }

    @Override
    protected void appendCustomFields(StringBuilder line, ILoggingEvent event) {
        line.append(",\"message\":\"");
        JsonStringEncoder.getInstance().quoteAsString(String.valueOf(event.getFormattedMessage()), line);
        line.append('"');
    }

    /** The line, with its end, of something that is not said through a logger. */
    static String line(String logger, Level level, String message, @Nullable Throwable thrown) {
        LoggingEvent event = new LoggingEvent(
                JsonLog.class.getName(), Logging.CONTEXT.getLogger(logger), level, message, thrown, null);
        return new String(new JsonLog().encode(event), StandardCharsets.UTF_8);
    }

    /** The line of something that a command says. */
    static String info(String message) {
        return line(Logging.OURS, Level.INFO, message, null);
    }

    /** Formats JSON lines for the libraries that use java.util.logging, such as gRPC and OpenTelemetry. */
    static final class OfJavaLogging extends Formatter {
        @Override
        public String format(LogRecord record) {
            int severity = record.getLevel().intValue();
            Level level = severity >= java.util.logging.Level.SEVERE.intValue()
                    ? Level.ERROR
                    : severity >= java.util.logging.Level.WARNING.intValue() ? Level.WARN : Level.INFO;
            return line(String.valueOf(record.getLoggerName()), level, formatMessage(record), record.getThrown());
        }
    }
}
