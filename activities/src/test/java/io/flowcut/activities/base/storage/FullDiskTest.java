package io.flowcut.activities.base.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.SmallDisk;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes to a file system of one megabyte; skipped where this user may not mount one. */
class FullDiskTest {
    @TempDir
    Path disk;

    @TempDir
    Path elsewhere;

    @Test
    void aFullDiskIsNamedAndLeavesNothingHalfWritten() throws Exception {
        try (SmallDisk mounted = new SmallDisk(disk)) {
            FileArtifactStore store = new FileArtifactStore(disk);
            ArtifactRef small = store.put("text/plain", new byte[1000]);
            assertThatThrownBy(() -> store.put("text/plain", new byte[4_000_000]))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageContaining(disk.toString())
                    .hasMessageEndingWith(": no space left on the disk");
            try (Stream<Path> files = Files.walk(disk)) {
                List<Path> left = files.filter(Files::isRegularFile).toList();
                assertThat(left).containsExactly(store.file(small));
            }
            assertThat(store.put("text/plain", new byte[500_000]).size()).isEqualTo(500_000);
        }
    }

    @Test
    void whatWaitsForS3OnAFullDiskNamesTheDisk() throws Exception {
        try (SmallDisk mounted = new SmallDisk(disk);
                S3Server server = new S3Server(elsewhere);
                Storage storage = new Storage(server.options("s3://" + S3Server.BUCKET, disk))) {
            assertThatThrownBy(() -> storage.artifacts().put("text/plain", new byte[4_000_000]))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessage(disk + ": no space left on the disk");
            ArtifactRef small = storage.artifacts().put("text/plain", new byte[500_000]);
            assertThat(storage.artifacts().read(small)).hasSize(500_000);
            assertThatThrownBy(() -> storage.scratch().write("key", out -> out.write(new byte[4_000_000])))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageContaining(disk.toString())
                    .hasMessageEndingWith(": no space left on the disk")
                    .extracting(e -> ((FlowCutException) e).type())
                    .isEqualTo(ErrorType.STORAGE);
            storage.scratch().write("key", out -> out.write(new byte[500_000]));
            assertThat(storage.scratch().has("key")).isTrue();
        }
    }
}
