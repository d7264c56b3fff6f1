package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.video.input.FolderListing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.commons.lang3.StringUtils;

/**
 * Keeps what earlier exports left in a folder from passing for a part of a new one. Their files go from the folder of each video that is exported again. Everything else
 * stays, since people collect several exports in one folder, and a note names it.
 */
final class EarlierExports {
    private static final int NAMED = 3;

    private EarlierExports() {}

    /** @param recorded the paths of the files that earlier exports wrote at the paths of this one */
    static void clear(Export export, Set<String> recorded) {
        Set<String> written = export.written();
        if (written.isEmpty()) {
            return;
        }
        FileSystem files = export.files();
        Location root = export.target();

        Set<String> folders = written.stream()
                .filter(path -> path.contains("/"))
                .map(path -> StringUtils.substringBefore(path, "/"))
                .collect(Collectors.toSet());
        Set<String> endings = written.stream().map(EarlierExports::ending).collect(Collectors.toSet());
        List<String> others = new ArrayList<>();
        files.delete(recorded.stream()
                .filter(path -> path.contains("/") && !written.contains(path))
                .map(root::resolve)
                .toList());
        Consumer<String> judge = path -> {
            if (!written.contains(path) && endings.contains(ending(path))) {
                others.add(path);
            }
        };
        files.list(root, entry -> {
            String name = entry.location().name();
            if (folders.contains(name)) {
                files.walk(
                        entry.location(),
                        file -> judge.accept(name + "/" + file.location().in(entry.location())));
            } else if (!entry.folder()) {
                judge.accept(name);
            } else if (!folders.isEmpty() && !name.startsWith(".")) {
                others.add(name + "/");
            }
        });

        if (!others.isEmpty()) {
            Collections.sort(others);
            export.note(root + " also contains earlier files that are not part of this export: "
                    + FolderListing.some(others, NAMED));
        }
    }

    private static String ending(String path) {
        return StringUtils.substringAfterLast(path, ".");
    }
}
