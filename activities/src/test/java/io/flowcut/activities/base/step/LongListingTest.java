package io.flowcut.activities.base.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LongListingTest {
    @Test
    void anotherAttemptAsksS3OnlyForThePagesAfterTheStoredOnes(@TempDir Path folder) throws Exception {
        int count = 1000 * LongListing.PAGES + 5;
        try (S3Server server = new S3Server(folder.resolve("s3"));
                FaultyProxy counter = new FaultyProxy(server.port(), 0, 0);
                AnyFiles files = new AnyFiles(
                        new StorageOptions("", counter.endpoint(), "", true, "", 0, folder, 1 << 30, Set.of()))) {
            Path frames = Files.createDirectories(server.file("frames"));
            for (int i = 0; i < count; i++) {
                Files.createFile(frames.resolve(i + " é.png"));
            }
            Location place = Location.of("s3://" + S3Server.BUCKET + "/frames");
            MemoryStore store = new MemoryStore();
            List<FileSystem.Entry> first = new ArrayList<>();
            List<FileSystem.Entry> second = new ArrayList<>();

            assertThatThrownBy(
                            () -> new LongListing(files, store, Preemptions.drainedAfter(1, 1)).list(place, first::add))
                    .isInstanceOf(StepStoppedException.class);
            new LongListing(files, store, new FakeProgress(2)).list(place, second::add);

            assertThat(counter.calls()).isEqualTo(LongListing.PAGES + 1);
            assertThat(second.subList(0, first.size())).isEqualTo(first);
            List<FileSystem.Entry> plain = new ArrayList<>();
            files.listPage(place, "", plain::add);
            assertThat(second.subList(0, 1000)).isEqualTo(plain);
            assertThat(Set.copyOf(second)).hasSize(count);
        }
    }
}
