package io.flowcut.activities.base.step;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StoredJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists a folder in S3 that may have millions of entries, such as the frames of a day. Each full section of its pages is stored, and later attempts
 * of the same activity read these instead. Thread-safe, unlike a {@link Checkpoint}, since several folders are listed at a time.
 */
public record LongListing(FileSystem files, ArtifactStore store, StepProgress progress) {
    /** Those of a section. A page has 1,000 entries, and each thread holds one section in memory. */
    static final int PAGES = 10;

    private record Listed(String name, boolean folder, long size, String modified, String stamp) {
        static Listed of(FileSystem.Entry entry, Location parent) {
            return new Listed(
                    entry.location().in(parent),
                    entry.folder(),
                    entry.size(),
                    entry.modified().toString(),
                    entry.stamp());
        }

        FileSystem.Entry in(Location parent) {
            return new FileSystem.Entry(parent.resolve(name), folder, size, Instant.parse(modified), stamp);
        }
    }

    /** @param next the token of the page after it; empty after the last one */
    private record Section(List<Listed> entries, Optional<String> next) {}

    /** As {@link FileSystem#list}. */
    public void list(Location folder, Consumer<FileSystem.Entry> found) {
        if (folder.path().isPresent() || progress.task().isEmpty()) {
            files.list(folder, found);
            return;
        }
        StepProgress counted = progress.tally("sections of a folder listed");
        Optional<String> next = Optional.of("");
        while (next.isPresent()) {
            Section section = section(folder, next.get());
            section.entries().forEach(entry -> found.accept(entry.in(folder)));
            next = section.next();
            next.ifPresent(more -> counted.finished(0));
        }
    }

    private Section section(Location folder, String token) {
        String key = new Sha256()
                .text("listing")
                .text(progress.task())
                .text(folder.uri())
                .text(token)
                .hex();
        Optional<Section> stored =
                progress.attempt() > 1 ? StoredJson.find(store, key, Section.class) : Optional.empty();
        return stored.orElseGet(() -> {
            Section section = request(folder, token);
            if (section.next().isPresent()) {
                StoredJson.keep(store, key, section);
                progress.stored();
            }
            return section;
        });
    }

    private Section request(Location folder, String token) {
        List<Listed> entries = new ArrayList<>();
        Optional<String> next = Optional.of(token);
        for (int page = 0; page < PAGES && next.isPresent(); page++) {
            next = files.listPage(folder, next.get(), entry -> entries.add(Listed.of(entry, folder)));
        }
        return new Section(entries, next);
    }
}
