package io.flowcut.activities.formats.labels;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Copies in the scratch folder of the label files that readers need by their paths, and that lie in S3 or in a zip. */
final class LocalCopies implements AutoCloseable {
    private final Path scratch;
    private final StepProgress progress;
    private final Map<LabelFile, Path> copies = new HashMap<>();
    private @Nullable WorkFolder work;

    LocalCopies(Path scratch, StepProgress progress) {
        this.scratch = scratch;
        this.progress = progress;
    }

    Path of(LabelFile file, Source source) {
        if (copies.containsKey(file)) {
            return copies.get(file);
        }
        work = work == null ? new WorkFolder(scratch) : work;
        Path copy = work.path().resolve(copies.size() + ".copy");
        LongConsumer copied = progress.countingBytes("of labels copied", file.size());
        try (InputStream in = source.open();
                OutputStream out = Files.newOutputStream(copy)) {
            byte[] buffer = new byte[1 << 16];
            long total = 0;
            // A zip may hold more than it says.
            for (int read = in.read(buffer); read >= 0 && total < file.size(); read = in.read(buffer)) {
                out.write(buffer, 0, read);
                total += read;
                copied.accept(total);
            }
        } catch (ZipException | EOFException e) {
            throw file.unreadable(e);
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be copied to " + copy + ": " + e.getMessage(), e);
        }
        copies.put(file, copy);
        return copy;
    }

    interface Source {
        InputStream open() throws IOException;
    }

    /** A failure that names the user's files in place of their copies. */
    FlowCutException ofOriginals(FlowCutException failure) {
        String message = String.valueOf(failure.getMessage());
        for (Map.Entry<LabelFile, Path> copy : copies.entrySet()) {
            message = message.replace(copy.getValue().toString(), copy.getKey().toString());
        }
        return new FlowCutException(failure.type(), message, failure);
    }

    @Override
    public void close() {
        if (work != null) {
            work.close();
        }
    }
}
