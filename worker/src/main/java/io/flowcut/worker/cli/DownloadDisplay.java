package io.flowcut.worker.cli;

import java.util.Optional;
import me.tongfei.progressbar.ProgressBar;

/** Shows how far a download is: a bar in a terminal, and elsewhere one line for each large file. */
final class DownloadDisplay implements AutoCloseable {
    private static final long MEGABYTE = 1_000_000;

    private final Terminal terminal;
    private Optional<ProgressBar> bar = Optional.empty();
    private String current = "";

    DownloadDisplay(Terminal terminal) {
        this.terminal = terminal;
    }

    /** @param size bytes of the file; -1 where it is not known */
    void at(String file, long done, long size) {
        if (Math.abs(size) < MEGABYTE && size != -1) {
            return;
        }
        if (!current.equals(file)) {
            close();
            current = file;
            if (terminal.interactive()) {
                bar = Optional.of(ProgressDisplay.bar(file, " MB", MEGABYTE));
            } else {
                terminal.say("fetching " + file + (size > 0 ? ", " + size / MEGABYTE + " MB" : ""));
            }
        }
        bar.ifPresent(shown -> shown.maxHint(size).stepTo(done));
    }

    @Override
    public void close() {
        bar.ifPresent(ProgressBar::close);
        bar = Optional.empty();
    }
}
