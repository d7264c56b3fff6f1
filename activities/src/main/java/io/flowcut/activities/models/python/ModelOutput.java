package io.flowcut.activities.models.python;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.StringUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies what a model prints to the log, line by line, until its process ends. */
public final class ModelOutput {
    /** The name of the logger that gets these lines. */
    public static final String LOGGER = "io.flowcut.python";

    private static final Logger log = LoggerFactory.getLogger(LOGGER);

    /** A longer line is logged in parts, so that output without line breaks cannot fill the memory. */
    private static final int LONGEST_LINE = 2000;

    private static final int LONGEST_IN_MESSAGE = 200;

    private final String name;
    private final Thread reader;
    private volatile String last = "";

    ModelOutput(String name, InputStream printed) {
        this.name = name;
        reader = new Thread(() -> copy(printed), "python output");
        reader.setDaemon(true);
        reader.start();
    }

    private void copy(InputStream printed) {
        StringBuilder line = new StringBuilder();
        try (Reader in = new BufferedReader(new InputStreamReader(printed, StandardCharsets.UTF_8))) {
            for (int next = in.read(); next >= 0; next = in.read()) {
                boolean ends = next == '\n' || next == '\r';
                if (!ends) {
                    // An escape sequence would act on the terminal that shows the log.
                    line.append(Character.isISOControl(next) ? ' ' : (char) next);
                }
                if (ends || line.length() == LONGEST_LINE) {
                    flush(line);
                }
            }
        } catch (IOException e) {
            log.debug("{}: its output has ended: {}", name, e.getMessage());
        }
        flush(line);
    }

    private void flush(StringBuilder line) {
        if (!StringUtils.isBlank(line)) {
            last = line.toString();
            log.info("{}: {}", name, last);
        }
        line.setLength(0);
    }

    /** The last line of a process that has ended, shortened for a message. */
    Optional<String> lastLine(Duration patience) {
        Uninterruptibles.joinUninterruptibly(reader, patience);
        return Optional.of(StringUtils.abbreviate(last.strip(), LONGEST_IN_MESSAGE))
                .filter(line -> !line.isEmpty());
    }
}
