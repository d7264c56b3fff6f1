package io.flowcut.worker.cli;

import ch.qos.logback.classic.Level;
import java.io.PrintWriter;
import java.io.Writer;

/** What commands say on standard error. It lies between the lines of the log, and so is JSON when those are. */
final class Messages extends Writer {
    /** The logger that such lines name. */
    static final String LOGGER = "io.flowcut";

    /** Here and not in {@link Logging}, which {@code --help} need not load. */
    private static volatile boolean json;

    private final PrintWriter err;
    private final StringBuilder line = new StringBuilder();

    Messages(PrintWriter err) {
        this.err = err;
    }

    static boolean areJson() {
        return json;
    }

    static void asJson(boolean on) {
        json = on;
    }

    /** A line for another stream, in the format of the log and with its end. */
    static String formatted(String text) {
        return json ? JsonLog.line(LOGGER, Level.INFO, text, null) : text + System.lineSeparator();
    }

    @Override
    public synchronized void write(char[] text, int from, int length) {
        if (!json) {
            err.write(text, from, length);
            return;
        }
        line.append(text, from, length);
        for (int end = line.indexOf("\n"); end >= 0; end = line.indexOf("\n")) {
            String said = line.substring(0, end).strip();
            line.delete(0, end + 1);
            if (!said.isEmpty()) {
                err.print(formatted(said));
            }
        }
    }

    @Override
    public void flush() {
        err.flush();
    }

    @Override
    public void close() {
        err.close();
    }
}
