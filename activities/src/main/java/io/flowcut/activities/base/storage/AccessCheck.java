package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Tries what a job will do in a folder, so that a missing permission shows before hours of work and not after them. */
public final class AccessCheck {
    /** Always the same name, so a bucket that refuses deletes collects only one such file. */
    private static final String PROBE = "access-check";

    private AccessCheck() {}

    /** Checks both places of a job. In S3, one probe stands for an output and the store inside it. */
    public static void ofJob(Storage storage, Location output) {
        ArtifactStore store = storage.artifacts();
        if (store.isDistant() && store.location().parent().equals(output.resolve(OutputNames.OWN))) {
            ofOutput(storage.files(), output);
        } else {
            store.together(() -> ofStore(store), () -> ofOutput(storage.files(), output));
        }
    }

    /** @throws FlowCutException of type BadInput that names the missing permission */
    public static void ofStore(ArtifactStore store) {
        check(store.files(), store.location(), store.folder("tmp"));
        for (String name : List.of("objects", "keys", "manifests")) {
            checkFolders(store.folder(name));
        }
    }

    /** @throws FlowCutException of type BadInput that names the missing permission */
    public static void ofOutput(FileSystem files, Location output) {
        check(files, output, output.resolve(OutputNames.OWN));
        checkFolder(output);
        checkFolders(output.resolve(OutputNames.OWN));
    }

    /** On a disk each folder has its own permissions, and another user may have made some of them. */
    private static void checkFolders(Location parent) {
        if (parent.path().isPresent()) {
            checkFolder(parent);
            DiskFiles.FAST.list(parent, entry -> {
                if (entry.folder()) {
                    checkFolder(entry.location());
                }
            });
        }
    }

    private static void checkFolder(Location folder) {
        folder.path().ifPresent(path -> attempt(folder, "write", "", () -> requireWritable(folder, path)));
    }

    private static void requireWritable(Location folder, Path path) {
        try {
            path.getFileSystem().provider().checkAccess(path, AccessMode.WRITE);
        } catch (NoSuchFileException e) {
            // Whoever needs the folder makes it.
        } catch (IOException e) {
            throw DiskErrors.failure(folder, e);
        }
    }

    /** Another process may delete the file meanwhile, so only a refusal counts, and not what is found. */
    private static void check(FileSystem files, Location named, Location folder) {
        Location probe = folder.resolve(PROBE);
        attempt(named, "write", "s3:PutObject", () -> files.write(probe, out -> out.write('\n')));
        attempt(named, "list", "s3:ListBucket", () -> files.list(folder, entry -> {}));
        attempt(named, "read", "s3:GetObject", () -> files.read(probe));
        attempt(named, "delete", "s3:DeleteObject", () -> files.delete(probe));
    }

    private static void attempt(Location named, String action, String inS3, Runnable call) {
        try {
            call.run();
        } catch (FlowCutException e) {
            if (!FileSystem.isDenied(e)) {
                throw e;
            }
            String permission = named.path().isPresent() ? "" : " (" + inS3 + ")";
            throw new FlowCutException(
                    ErrorType.BAD_INPUT,
                    named + ": the permission to " + action + " files" + permission + " is missing, and a job needs it",
                    e);
        }
    }
}
