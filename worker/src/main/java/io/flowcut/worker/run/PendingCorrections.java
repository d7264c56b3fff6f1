package io.flowcut.worker.run;

import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.activities.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Lets a command that reads labels see the edits that a review has saved, but not yet written to them. */
public final class PendingCorrections {
    /** For which a review that is at work in the folder is waited. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final long LOOK_MILLISECONDS = 200;

    private PendingCorrections() {}

    /**
     * Waits for a review that is running, and writes the labels for one that was killed. Where that fails, the earlier labels stay usable.
     *
     * @param out output folder of a labelling, or {@code s3://bucket/prefix}
     * @param notes is told what happens, a line at a time
     */
    public static void finish(Supplier<FlowCutConfig> settings, String out, Consumer<String> notes)
            throws InterruptedException {
        if (Location.of(out)
                .path()
                .filter(folder -> !Files.isRegularFile(folder.resolve(OutputNames.IMPORT)))
                .isPresent()) {
            return;
        }
        FlowCutConfig config = settings.get();
        try (Storage storage = CorrectedOutput.storage(config, out)) {
            CorrectedOutput output = new CorrectedOutput(config, out, storage);
            if (output.isUnfinished()) {
                notes.accept(out + ": its latest corrections are written to the labels first");
                try (CorrectedOutput.Writer writer = lock(output)) {
                    writer.finish();
                } catch (FlowCutException e) {
                    notes.accept(out + ": the labels lack their latest corrections: " + e.getMessage());
                }
            }
        }
    }

    private static CorrectedOutput.Writer lock(CorrectedOutput output) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return output.lock();
            } catch (FolderInUse e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                Thread.sleep(LOOK_MILLISECONDS);
            }
        }
    }
}
