package io.flowcut.worker.edits;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.output.Journal;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.OutputWriter;
import io.flowcut.worker.output.Revision;
import io.flowcut.worker.output.WaitingObjects;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Lets a command that reads labels see the edits that a review has saved, but not yet written to them. */
public final class PendingCorrections {
    private PendingCorrections() {}

    /**
     * Writes the labels for a review that has not done so yet, or was killed. Where that fails, the earlier labels stay usable. Objects that wait for propagation are not waited for, since that needs a server and may take hours.
     *
     * @param out output folder of a labelling, or {@code s3://bucket/prefix}
     * @param notes is told what happens, a line at a time
     * @return the number of these objects
     */
    public static int finish(Supplier<FlowCutConfig> settings, String out, Consumer<String> notes) {
        Location root = Location.of(out);
        if (root.path().filter(PendingCorrections::isSettled).isPresent()) {
            OutputFormat.requireSupportedAround(DiskFiles.FAST, root);
            return 0;
        }
        FlowCutConfig config = settings.get();
        try (Storage storage = Output.openStorage(config, out)) {
            Output output = new Output(config, out, storage);
            if (isBehind(output, storage.files())) {
                notes.accept(out + ": its latest corrections are written to the labels first");
                try (OutputWriter writer = output.write(Output.PATIENCE)) {
                    // A review may have written them while this waited for its turn.
                    if (isBehind(output, storage.files())) {
                        new Revision(writer).commit();
                    }
                } catch (FlowCutException e) {
                    notes.accept(out + ": the labels lack their latest corrections: " + e.getMessage());
                }
            }
            WaitingObjects waiting = new WaitingObjects(storage.files(), output.root());
            if (waiting.count() > 0) {
                notes.accept(
                        out + ": marked objects waiting for propagation: " + waiting.count()
                                + "; the labels lack them, and their frames are not complete until flowcut review --serve has finished them");
            }
            return waiting.count();
        }
    }

    /** Whether a folder of this machine needs nothing, which is known without opening its store. */
    private static boolean isSettled(Path folder) {
        Location root = Location.of(folder);
        return !Files.isDirectory(folder.resolve(OutputNames.OWN))
                || (!Journal.isIn(DiskFiles.FAST, root)
                        && !OutputSnapshot.lacksCorrections(DiskFiles.FAST, root)
                        && new WaitingObjects(DiskFiles.FAST, root).count() == 0);
    }

    private static boolean isBehind(Output output, FileSystem files) {
        return OutputSnapshot.lacksCorrections(files, output.root()) || overlooks(files, output.root());
    }

    /** Whether run.json calls frames complete for which objects wait. It may have been written before they were marked. */
    private static boolean overlooks(FileSystem files, Location root) {
        WaitingObjects waiting = new WaitingObjects(files, root);
        return waiting.count() > 0
                && StoredSummary.find(files, root).stream()
                        .flatMap(run -> run.videos().stream())
                        .anyMatch(video -> !waiting.complete(video.digest(), video.complete())
                                .equals(video.complete()));
    }
}
