package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.LabelRun;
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
     * Waits for a review that is running, and writes the labels for one that was killed. Where that fails, the earlier labels stay usable. Objects that wait for propagation are not waited for, since that needs a server and may take hours.
     *
     * @param out output folder of a labelling, or {@code s3://bucket/prefix}
     * @param notes is told what happens, a line at a time
     * @return the number of these objects
     */
    public static int finish(Supplier<FlowCutConfig> settings, String out, Consumer<String> notes)
            throws InterruptedException {
        Location root = Location.of(out);
        if (root.path()
                .filter(folder -> !Files.isRegularFile(folder.resolve(OutputNames.IMPORT))
                        && !Files.isRegularFile(folder.resolve(OutputNames.PUBLISHING))
                        && (!Files.isDirectory(folder.resolve(OutputNames.REVIEW))
                                || new WaitingObjects(DiskFiles.FAST, root).count() == 0))
                .isPresent()) {
            return 0;
        }
        FlowCutConfig config = settings.get();
        try (Storage storage = CorrectedOutput.storage(config, out)) {
            CorrectedOutput output = new CorrectedOutput(config, out, storage);
            WaitingObjects waiting = new WaitingObjects(storage.files(), output.root());
            if (output.isUnfinished() || overlooks(storage, output, waiting)) {
                notes.accept(out + ": its latest corrections are written to the labels first");
                try (CorrectedOutput.Writer writer = lock(output)) {
                    // A review may have gone on while the lock was waited for.
                    waiting = new WaitingObjects(storage.files(), output.root());
                    if (overlooks(storage, output, waiting)) {
                        writer.begin(output.start());
                    }
                    writer.finish();
                } catch (FlowCutException e) {
                    notes.accept(out + ": the labels lack their latest corrections: " + e.getMessage());
                }
            }
            if (waiting.count() > 0) {
                notes.accept(
                        out + ": marked objects that wait for propagation: " + waiting.count()
                                + "; the labels lack them, and their frames are not complete until flowcut review --serve has finished them");
            }
            return waiting.count();
        }
    }

    /** Whether run.json calls frames complete for which objects wait. It may be older than they are, or of an earlier release. */
    private static boolean overlooks(Storage storage, CorrectedOutput output, WaitingObjects waiting) {
        return waiting.count() > 0
                && LabelRun.find(storage.files(), output.root()).stream()
                        .flatMap(run -> run.videos().stream())
                        .anyMatch(video -> !waiting.complete(video.digest(), video.complete())
                                .equals(video.complete()));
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
