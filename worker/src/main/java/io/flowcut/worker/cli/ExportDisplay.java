package io.flowcut.worker.cli;

import io.flowcut.activities.formats.export.Export;
import java.util.Optional;
import me.tongfei.progressbar.ProgressBar;

/** Shows how many frames an export has written: a bar in a terminal, and elsewhere a line every few seconds. */
final class ExportDisplay implements Export.Progress, AutoCloseable {
    private final Terminal terminal;
    private Optional<ProgressBar> bar = Optional.empty();
    private long nextLine = System.nanoTime() + ProgressDisplay.LINE_NANOS;

    ExportDisplay(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public void at(long done, long total) {
        if (terminal.interactive()) {
            bar = bar.or(() -> Optional.of(ProgressDisplay.bar("export", " frames", 1)));
            bar.ifPresent(shown -> shown.maxHint(total).stepTo(done));
        } else if (System.nanoTime() >= nextLine) {
            nextLine = System.nanoTime() + ProgressDisplay.LINE_NANOS;
            terminal.say("exported " + done + " of " + total + " frames");
        }
    }

    @Override
    public void close() {
        bar.ifPresent(ProgressBar::close);
        bar = Optional.empty();
    }
}
