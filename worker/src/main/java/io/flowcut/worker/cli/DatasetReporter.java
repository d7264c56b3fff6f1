package io.flowcut.worker.cli;

import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import java.util.Map;

/** Says what came out of an assembly. */
record DatasetReporter(Terminal terminal, OutputOptions output) {
    void report(Location folder, AssemblyResult result) {
        output.report(terminal, json(result), () -> print(folder, result));
    }

    private void print(Location folder, AssemblyResult result) {
        result.read().forEach(terminal.out()::println);
        line("train", result.train());
        line("val", result.val());
        Dropped dropped = result.dropped();
        terminal.out().println("left out: " + dropped.objects().text());
        terminal.printf(
                "unused segments: %d too far apart, %d without objects, %d that would lack an object,"
                        + " %d duplicates, %d surplus%n",
                dropped.gap(), dropped.empty(), dropped.partial(), dropped.duplicates(), dropped.surplus());
        terminal.warn(result.warnings());
        terminal.out().println("digest: " + result.digest());
        terminal.out().println("card: " + folder.resolve("README.md"));
    }

    private static Map<String, Object> json(AssemblyResult result) {
        return ImmutableMap.of(
                "state", "done",
                "digest", result.digest(),
                "train", result.train(),
                "val", result.val(),
                "dropped", result.dropped(),
                "read", result.read(),
                "warnings", result.warnings());
    }

    private void line(String side, AssemblyResult.Split split) {
        terminal.printf(
                "%s: %s, %d segments, %d instances, mean score %.3f%n",
                side, Markdown.count(split.videos(), "video"), split.segments(), split.instances(), split.meanScore());
    }
}
