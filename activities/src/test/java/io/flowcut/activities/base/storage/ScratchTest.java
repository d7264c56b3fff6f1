package io.flowcut.activities.base.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchTest {
    @TempDir
    Path folder;

    private Scratch open(long limit) {
        return new Scratch(folder.resolve("scratch"), limit, StorageListener.NONE);
    }

    private static String read(Scratch scratch, String key) throws IOException {
        try (InputStream in = scratch.open(key).orElseThrow()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static void write(Scratch scratch, String key, String content) {
        scratch.write(key, out -> out.write(content.getBytes(UTF_8)));
    }

    private void delete() throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve("scratch"))) {
            all.sorted(Comparator.reverseOrder())
                    .forEach(file -> assertThat(file.toFile().delete()).isTrue());
        }
    }

    @Test
    void processesShareTheFolderAndItsId() throws Exception {
        Scratch one = open(100);
        Scratch other = open(100);
        write(one, "key", "first");
        write(other, "key", "second");
        assertThat(read(one, "key")).isEqualTo("second");
        assertThat(other.id()).isEqualTo(one.id()).hasSize(36);
        assertThat(one.has("other")).isFalse();
        assertThat(one.open("other")).isEmpty();
    }

    @Test
    void threadsOfOneProcessMayOpenTheFolderAtOnce() {
        Stream<String> ids =
                IntStream.range(0, 500).parallel().mapToObj(i -> open(100).id());

        assertThat(ids.distinct()).hasSize(1);
    }

    @Test
    void whatIsUsedLeastRecentlyGoesFirst() {
        Scratch scratch = open(10);
        for (String key : new String[] {"aaa", "bbb", "ccc"}) {
            write(scratch, key, "123");
            Path file =
                    folder.resolve("scratch/files").resolve(key.substring(0, 2)).resolve(key);
            assertThat(file.toFile()
                            .setLastModified(Instant.now()
                                    .minusSeconds('z' - key.charAt(0))
                                    .toEpochMilli()))
                    .isTrue();
        }
        assertThat(scratch.has("aaa")).isTrue();
        write(scratch, "ddd", "123");
        assertThat(Stream.of("aaa", "bbb", "ccc", "ddd").filter(scratch::has)).containsExactly("aaa", "ccc", "ddd");
        write(scratch, "eee", "larger than the limit by itself");
        assertThat(Stream.of("aaa", "bbb", "ccc", "ddd", "eee").filter(scratch::has))
                .containsExactly("eee");
    }

    @Test
    void itMayBeDeletedAtAnyTime() throws Exception {
        Scratch scratch = open(100);
        write(scratch, "key", "content");
        try (InputStream in = scratch.open("key").orElseThrow()) {
            delete();
            assertThat(in.readAllBytes()).asString(UTF_8).isEqualTo("content");
        }
        assertThat(scratch.has("key")).isFalse();
        write(scratch, "key", "again");
        assertThat(read(scratch, "key")).isEqualTo("again");
        assertThat(open(100).id()).isNotEqualTo(scratch.id());
    }

    @Test
    void whatFailsLeavesNothing() throws Exception {
        Scratch scratch = open(100);
        assertThatThrownBy(() -> scratch.write("key", out -> {
                    out.write(1);
                    throw new IllegalStateException("stopped");
                }))
                .hasMessage("stopped");
        assertThat(scratch.has("key")).isFalse();
        assertThat(folder.resolve("scratch/files/ke")).isEmptyDirectory();
        assertThatThrownBy(() -> scratch.has("../../key")).hasMessageContaining("not a key");
    }

    @Test
    void filesThatLieElsewhereAreCopiedOnceAndAgainWhenTheCopyIsDamaged() throws Exception {
        Scratch scratch = open(100);
        Location file = Location.of(Files.writeString(folder.resolve("file"), "content"));
        DiskFiles files = DiskFiles.FAST;
        Path copy = scratch.fetch(files, file, bytes -> {}).orElseThrow();
        String sha256 = Sha256.of("content");
        assertThat(copy).hasContent("content");
        Files.writeString(copy, "damaged");
        assertThat(open(100).local(files, file, sha256)).contains(copy);
        assertThat(copy).hasContent("content");
        Files.writeString(folder.resolve("file"), "another");
        assertThat(scratch.local(files, file, sha256)).contains(copy);
        assertThat(scratch.local(files, file, "0".repeat(64))).isEmpty();
    }

    @Test
    void whatAKilledProcessLeftGoes() throws Exception {
        Path left = Files.createDirectories(folder.resolve("scratch/files/ab")).resolve(".flowcut-left.tmp");
        Files.writeString(left, "half");
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minusSeconds(100_000)));
        open(100);
        assertThat(left).doesNotExist();
    }
}
