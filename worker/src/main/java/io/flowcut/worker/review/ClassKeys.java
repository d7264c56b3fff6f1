package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The classes on the keys 1 to 9. A class keeps its key for as long as the labels have it, also when the server starts again. Thread-safe. */
final class ClassKeys {
    static final int KEYS = 9;

    private final FileSystem files;
    private final Location file;
    private List<String> stored;

    /** @param file has a class on each line */
    ClassKeys(FileSystem files, Location file) {
        this.files = files;
        this.file = file;
        stored = files.read(file)
                .map(content -> new String(content, StandardCharsets.UTF_8)
                        .lines()
                        .limit(KEYS)
                        .toList())
                .orElse(List.of());
    }

    /** The class of each key; empty where a key is free. */
    synchronized List<String> of(List<String> classes) {
        List<String> keys = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            keys.add(key < stored.size() && classes.contains(stored.get(key)) ? stored.get(key) : "");
        }
        for (String name : classes) {
            if (!keys.contains(name) && keys.contains("")) {
                keys.set(keys.indexOf(""), name);
            }
        }
        return keys;
    }

    /** Stores the keys that these classes have now. */
    synchronized void keep(List<String> classes) {
        List<String> keys = of(classes);
        if (!classes.isEmpty() && !keys.equals(stored)) {
            files.write(file, out -> out.write((String.join("\n", keys) + "\n").getBytes(StandardCharsets.UTF_8)));
            stored = keys;
        }
    }
}
