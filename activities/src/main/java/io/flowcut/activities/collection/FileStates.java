package io.flowcut.activities.collection;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.commons.lang3.StringUtils;

/** The present sizes and times of change of files, as {@link VideoOrigin#file} records them. Each file is looked at once. Thread-safe. */
final class FileStates {
    /** From so many files on, listing their folder is quicker than asking for each. */
    private static final int LISTED = 8;

    private final FileSystem files;
    private final Map<Location, String> states = new ConcurrentHashMap<>();
    private final Set<Location> asked = new HashSet<>();
    private final Set<Location> listed = new HashSet<>();

    FileStates(FileSystem files) {
        this.files = files;
    }

    /** Looks at many files at once. */
    synchronized void fetch(Collection<String> uris) {
        Map<Location, List<Location>> byFolder =
                uris.stream().map(Location::of).filter(asked::add).collect(Collectors.groupingBy(Location::parent));
        List<Runnable> requests = new ArrayList<>();
        byFolder.forEach((folder, places) -> {
            if (places.size() >= LISTED && listed.add(folder)) {
                requests.add(() -> files.list(folder, this::note));
            } else if (!listed.contains(folder)) {
                places.forEach(place -> requests.add(() -> files.stat(place).ifPresent(this::note)));
            }
        });
        byFolder.keySet().stream().findAny().ifPresent(place -> Parallel.forEach(place, requests, FileStates::attempt));
    }

    /** Empty for a folder, and where nothing lies. */
    String of(String uri) {
        fetch(List.of(uri));
        return states.getOrDefault(Location.of(uri), "");
    }

    /** The part of a state that a copy keeps. */
    static String size(String state) {
        return StringUtils.substringBefore(state, " ");
    }

    private void note(FileSystem.Entry entry) {
        if (!entry.folder()) {
            states.put(entry.location(), VideoOrigins.state(entry));
        }
    }

    private static void attempt(Runnable request) {
        try {
            request.run();
        } catch (FlowCutException e) {
            // Such videos go to the workers, which report what is wrong with them.
            if (!FileSystem.isDenied(e) && e.type() != ErrorType.BAD_INPUT) {
                throw e;
            }
        }
    }
}
