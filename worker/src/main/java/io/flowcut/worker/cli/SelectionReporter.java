package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.SelectResult;

/** Prints the result of a selection. */
record SelectionReporter(Terminal terminal, OutputOptions output) {

    /** Returns the exit code. */
    int report(SelectResult result) {
        output.report(terminal, result, () -> print(result));
        return ExitCode.of(result.state());
    }

    private void print(SelectResult result) {
        SelectResult.Counts counts = result.counts();
        terminal.printf(
                "scanned %s with %s of footage; %.0f%% of it has no moving object%n",
                Markdown.count(counts.videos(), "video"),
                StatusTable.readable(counts.seconds()),
                counts.seconds() > 0 ? 100 * counts.emptySeconds() / counts.seconds() : 0);
        terminal.printf(
                "chose %s, %s in all%n",
                Markdown.count(counts.clips(), "clip"), StatusTable.readable(counts.clipSeconds()));
        terminal.warn(result.warnings());
        terminal.failures("skipped", result.failures().stream());
        if (counts.skippedVideos() > result.failures().size()) {
            terminal.out().println("the report names all " + counts.skippedVideos() + " skipped videos");
        }
        terminal.out().println("report: " + Location.of(result.report()));
        terminal.out().println("table: " + Location.of(result.table()));
        terminal.out().println("clips: " + Location.of(result.clips()));
    }
}
