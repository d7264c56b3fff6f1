package io.flowcut.activities.corrections;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Sha256;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The state of {@code checked/} in an output folder. Labels record the state that they were written with, so any process can tell which corrections they lack.
 *
 * @param files a digest of the content of each file, by its name
 */
public record CorrectionState(Map<String, String> files) {
    private static final int DIGITS = 16;

    public CorrectionState {
        files = Collections.unmodifiableMap(new TreeMap<>(files));
    }

    public static CorrectionState read(FileSystem files, Location output) {
        List<Location> listed = new ArrayList<>();
        files.list(output.resolve(OutputNames.CHECKED), entry -> {
            if (!entry.folder() && !entry.location().name().startsWith(".")) {
                listed.add(entry.location());
            }
        });
        Map<String, String> digests = new ConcurrentHashMap<>();
        Parallel.forEach(
                output,
                listed,
                file -> files.read(file).ifPresent(content -> digests.put(file.name(), digest(content))));
        return new CorrectionState(digests);
    }

    static String digest(byte[] content) {
        return Sha256.of(content).substring(0, DIGITS);
    }

    /** This state with the files that were given a newer format while labels were written. */
    public CorrectionState after(CheckedTracks checked) {
        Map<String, String> all = new HashMap<>(files);
        all.putAll(checked.written());
        return new CorrectionState(all);
    }

    /** The names of the files that are new or have changed. */
    public Set<String> changedSince(CorrectionState earlier) {
        return Maps.filterEntries(files, file -> !file.getValue().equals(earlier.files.get(file.getKey())))
                .keySet();
    }

    public boolean hasLostAFileSince(CorrectionState earlier) {
        return !files.keySet().containsAll(earlier.files.keySet());
    }
}
