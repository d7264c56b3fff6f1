package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestData;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverwriteGuardTest {
    private static final String USERS = "the user's";

    @TempDir
    Path folder;

    private static void write(FileSystem files, Location file, String text) {
        files.write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** The text of each file that is not hidden, by its path. */
    private static Map<String, String> content(FileSystem files, Location out) {
        Map<String, String> texts = new TreeMap<>();
        RecordedFiles.stagedIn(files, out, out).forEach((path, file) -> {
            if (!path.startsWith(".")) {
                texts.put(path, new String(files.read(file.location()).orElseThrow(), StandardCharsets.UTF_8));
            }
        });
        return texts;
    }

    /** Each of its files has the result as its text. */
    private static void export(FileSystem files, Location out, String result, boolean replace, String... paths) {
        new OverwriteGuard(files, out, replace).write(Map.of("", result), draft -> {
            List.of(paths).forEach(path -> draft.write(path, result));
            return draft;
        });
    }

    private static void assertGuarded(FileSystem files, Location out) {
        write(files, out.resolve("notes.txt"), USERS);
        assertThatThrownBy(() -> export(files, out, "first", false, "a/0")).hasMessageContaining("notes.txt");
        export(files, out, "first", true, "a/0", "a/1", "a/2");
        write(files, out.resolve("a/added"), USERS);
        export(files, out, "first", false, "a/0", "a/1");
        assertThat(content(files, out)).containsOnlyKeys("notes.txt", "a/added", "a/0", "a/1");

        assertThatThrownBy(() -> export(files, out, "other", false, "a/0"))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContainingAll("a/0", "--replace");
        assertThatThrownBy(() -> export(files, out, "first", false, "a/added")).hasMessageContaining("a/added");

        // The edit keeps the size, and in S3 it may keep the time.
        write(files, out.resolve("a/1"), "FIRST");
        files.stat(out.resolve("a/1"))
                .orElseThrow()
                .location()
                .path()
                .ifPresent(file -> file.toFile().setLastModified(0));
        assertThatThrownBy(() -> export(files, out, "first", false, "a/0", "a/1"))
                .hasMessageContaining("a/1");
        export(files, out, "other", true, "a/3", "notes.txt");
        assertThat(content(files, out))
                .isEqualTo(Map.of("notes.txt", "other", "a/added", USERS, "a/1", "FIRST", "a/3", "other"));
    }

    @Test
    void aFileOnADiskIsOverwrittenOrDeletedOnlyIfItIsRecordedAndUnchanged() {
        assertGuarded(DiskFiles.FAST, Location.of(folder));
    }

    @Test
    void aFileInS3IsOverwrittenOrDeletedOnlyIfItIsRecordedAndUnchanged() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"));
                AnyFiles files =
                        new AnyFiles(server.options("s3://" + S3Server.BUCKET + "/store", folder.resolve("scratch")))) {
            assertGuarded(files, Location.of("s3://" + S3Server.BUCKET + "/out"));
        }
    }

    @Test
    void theFolderThatAStoppedExportOfTheLastReleaseReservedMakesNoFileItsOwn() {
        Location out = Location.of(folder);
        write(DiskFiles.FAST, out.resolve("a/cam.mp4"), USERS);
        write(
                DiskFiles.FAST,
                out.resolve(OutputNames.WRITTEN),
                "{\"\": {\"result\": \"%s\", \"state\": \"\"}}".formatted(OverwriteGuard.digest("first")));

        assertThatThrownBy(() -> export(DiskFiles.FAST, out, "first", false, "a/0"))
                .hasMessageContaining("cam.mp4");
        export(DiskFiles.FAST, out, "first", true, "a/0");

        assertThat(content(DiskFiles.FAST, out)).isEqualTo(Map.of("a/cam.mp4", USERS, "a/0", "first"));
    }

    @Test
    void theFilesOfACopiedFolderAreKnownByTheirContent() throws IOException {
        export(DiskFiles.FAST, Location.of(folder.resolve("out")), "first", false, "a/0", "b/1");
        TestData.copy(folder.resolve("out"), folder.resolve("copy"));
        Files.setLastModifiedTime(folder.resolve("copy/b/1"), FileTime.fromMillis(0));

        export(DiskFiles.FAST, Location.of(folder.resolve("copy")), "first", false, "a/0");

        assertThat(folder.resolve("copy").toFile().list()).containsExactlyInAnyOrder("a", OutputNames.OWN);
    }

    @Test
    void aListOfRecordsCannotNameFilesOutsideItsFolder() throws IOException {
        Location out = Location.of(folder.resolve("out"));
        export(DiskFiles.FAST, out, "first", false, "a/0");
        Files.move(folder.resolve("out/a/0"), folder.resolve("0"));
        Path list = folder.resolve("out").resolve(OutputNames.WRITTEN);
        Files.writeString(list, Files.readString(list).replace("a/0", "../0"));

        export(DiskFiles.FAST, out, "first", true, "a/1");

        assertThat(folder.resolve("0")).exists();
    }

    @Test
    void anotherResultThatArrivesWhileAnExportIsMadeIsNotReplaced() {
        Location out = Location.of(folder);

        assertThatThrownBy(() -> new OverwriteGuard(DiskFiles.FAST, out, false).write(Map.of("", "slow"), draft -> {
                    draft.write("a/0", "slow");
                    export(DiskFiles.FAST, out, "quick", false, "a/0");
                    return draft;
                }))
                .hasMessageContaining("--replace");

        assertThat(content(DiskFiles.FAST, out)).isEqualTo(Map.of("a/0", "quick"));
    }

    @Test
    void aJobSetsAsideEachVersionOfAFileThatIsInItsWay() {
        Location out = Location.of(folder);
        for (String version : List.of("one", "two")) {
            write(DiskFiles.FAST, out.resolve("card"), version);
            OverwriteGuard.update(DiskFiles.FAST, out, "job", List.of(), draft -> draft.write("card", "the job's"));
        }

        assertThat(content(DiskFiles.FAST, out))
                .isEqualTo(Map.of("card", "the job's", "set-aside/1/card", "one", "set-aside/2/card", "two"));
    }

    @Test
    void aWriterThatFailsLeavesNoFolder() {
        Path out = folder.resolve("out");
        OverwriteGuard guard = new OverwriteGuard(DiskFiles.FAST, Location.of(out), false);
        assertThatThrownBy(() -> guard.write(Map.of("a", "first"), draft -> {
                    draft.write("a/0", "half");
                    throw FlowCutException.config("wrong");
                }))
                .hasMessage("wrong");
        assertThat(out).doesNotExist();
    }
}
