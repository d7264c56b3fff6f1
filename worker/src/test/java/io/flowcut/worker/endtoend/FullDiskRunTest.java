package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.SmallDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands on a real file system that is nearly full. The time limit is less than the retries of one step. */
@Tag("slow")
@Timeout(280)
class FullDiskRunTest {
    @TempDir
    Path folder;

    private Path disk;
    private Path frames;

    @BeforeEach
    void makeClip() throws IOException {
        disk = Files.createDirectory(folder.resolve("disk"));
        frames = Outputs.clip(folder.resolve("clip"), 5);
    }

    private Outputs.Run label(Path out, Path scratch, String... more) {
        List<String> settings =
                new ArrayList<>(List.of("--set", "features.model=motion", "--set", "storage.scratch=" + scratch));
        settings.addAll(List.of(more));
        return Outputs.label(frames.toString(), out.toString(), settings.toArray(String[]::new));
    }

    private Outputs.Run withRoom(int kilobytes, Supplier<Outputs.Run> command) throws IOException {
        Path filler = disk.resolve("filler");
        try (OutputStream out = Files.newOutputStream(filler)) {
            while (disk.toFile().getUsableSpace() > 1024L * kilobytes) {
                out.write(new byte[4096]);
            }
        }
        try {
            return command.get();
        } finally {
            Files.delete(filler);
        }
    }

    private static void assertFull(Outputs.Run run) {
        assertThat(run.exitCode()).as(run.err()).isEqualTo(1);
        assertThat(run.err()).containsIgnoringCase("no space left").doesNotContain("Exception");
    }

    @Test
    void aFullOutputDiskIsNamedWheneverItFillsAndEarlierLabelsStay() throws Exception {
        Path out = disk.resolve("out");
        Path scratch = folder.resolve("scratch");
        try (SmallDisk mounted = new SmallDisk(disk, 4, "-l")) {
            assertThat(label(out, scratch, "--end", "3f").exitCode()).isZero();
            Map<String, String> earlier = Outputs.labelDigests(out);
            String summary = Files.readString(out.resolve("run.json"));

            int failures = 0;
            for (int room = 8; ; room = 2 * room + 24) {
                Outputs.Run run = withRoom(room, () -> label(out, scratch));
                if (run.exitCode() == 0) {
                    break;
                }
                assertThat(room).as(run.err()).isLessThan(2000);
                failures++;
                assertFull(run);
                assertThat(Outputs.labelDigests(out)).isEqualTo(earlier);
                assertThat(out.resolve("run.json")).hasContent(summary);
            }

            assertThat(failures).isGreaterThan(1);
            assertThat(label(folder.resolve("undisturbed"), scratch).exitCode()).isZero();
            assertThat(Outputs.labelDigests(out)).isEqualTo(Outputs.labelDigests(folder.resolve("undisturbed")));
        }
    }

    @Test
    void fullScratchIsNamedAndAnExportOntoAFullDiskCanBeRepeated() throws Exception {
        Path out = folder.resolve("out");
        try (SmallDisk mounted = new SmallDisk(disk, "-l")) {
            Supplier<Outputs.Run> label = () -> label(out, disk.resolve("scratch"), "--end", "3f");
            assertFull(withRoom(8, label));
            assertThat(out.resolve("annotations.json")).doesNotExist();
            assertThat(label.get().exitCode()).isZero();

            Supplier<Outputs.Run> export = () -> Outputs.run(List.of(
                    "export",
                    out.toString(),
                    "--format",
                    "yolo",
                    "--out",
                    disk.resolve("yolo").toString()));
            assertFull(withRoom(16, export));
            assertThat(export.get().exitCode()).isZero();
        }
    }
}
