package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverwriteGuardTest {
    @TempDir
    Path folder;

    private static void write(FileSystem files, Location file, String text) {
        files.write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static Set<String> export(FileSystem files, Location out, String result, boolean replace) {
        return new OverwriteGuard(files, out, replace).write(Map.of("a", result), Set.of("a/0.txt"), earlier -> {
            write(files, out.resolve("a/0.txt"), result);
            return earlier;
        });
    }

    private static void assertGuarded(FileSystem files, Location out) {
        write(files, out.resolve("notes.txt"), "the user's");
        assertThat(export(files, out, "first", false)).isEmpty();
        assertThat(export(files, out, "first", false)).containsExactly("a/0.txt");

        assertThatThrownBy(() -> export(files, out, "second", false))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContainingAll("a/0.txt", "--replace");
        export(files, out, "second", true);
        export(files, out, "second", false);

        write(files, out.resolve("a/0.txt"), "corrected by the user");
        assertThatThrownBy(() -> export(files, out, "second", false)).hasMessageContaining("--replace");
        assertThat(files.read(out.resolve("a/0.txt")).orElseThrow()).asString().isEqualTo("corrected by the user");

        // A job that was killed leaves files in any state.
        OverwriteGuard guard = new OverwriteGuard(files, out, false);
        guard.reserve("killed", List.of("model"), false);
        write(files, out.resolve("model/weights"), "half");
        guard.reserve("killed", List.of("model"), false);
        assertThatThrownBy(() -> guard.reserve("other", List.of("model"), false))
                .hasMessageContaining("model/weights");
    }

    @Test
    void aFileOnADiskIsOverwrittenOnlyForItsOwnResultAndWhileNobodyHasChangedIt() {
        assertGuarded(DiskFiles.FAST, Location.of(folder));
    }

    @Test
    void theSameHoldsInS3() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"));
                AnyFiles files =
                        new AnyFiles(server.options("s3://" + S3Server.BUCKET + "/store", folder.resolve("scratch")))) {
            assertGuarded(files, Location.of("s3://" + S3Server.BUCKET + "/out"));
        }
    }

    @Test
    void theReservationOfAStoppedExportDoesNotMakeTheUsersFilesItsOwn() {
        Location out = Location.of(folder);
        OverwriteGuard guard = new OverwriteGuard(DiskFiles.FAST, out, true);
        write(DiskFiles.FAST, out.resolve("videos/cam.mp4"), "a recording");
        guard.reserve("export", List.of(""), false);

        Set<String> removable = guard.write(Map.of("", "export"), Set.of(), earlier -> earlier);

        assertThat(removable).isEmpty();
    }

    @Test
    void aWriterThatFailsLeavesNoFolderAndNoReservation() {
        Path out = folder.resolve("out");
        OverwriteGuard guard = new OverwriteGuard(DiskFiles.FAST, Location.of(out), false);

        assertThatThrownBy(() -> guard.write(Map.of("a", "first"), Set.of(), earlier -> {
                    throw FlowCutException.config("wrong");
                }))
                .hasMessage("wrong");

        assertThat(out).doesNotExist();
    }
}
