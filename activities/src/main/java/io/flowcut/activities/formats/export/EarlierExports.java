package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.video.input.FolderListing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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

    static void clear(Export export) {
        Set<String> written = export.written();
        if (written.isEmpty()) {
            return;
        }
        FileSystem files = export.files();
        Location root = export.target();
        Location list = root.resolve(OutputNames.EXPORTED_FILES);
        Set<String> recorded = files.read(list).stream()
                .flatMap(bytes -> new String(bytes, StandardCharsets.UTF_8).lines())
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> folders = written.stream()
                .filter(path -> path.contains("/"))
                .map(path -> StringUtils.substringBefore(path, "/"))
                .collect(Collectors.toSet());
        Set<String> endings = written.stream().map(EarlierExports::ending).collect(Collectors.toSet());
        List<String> others = new ArrayList<>();
        List<Location> outdated = new ArrayList<>();
        Consumer<String> judge = path -> {
            if (!written.contains(path) && endings.contains(ending(path))) {
                if (recorded.remove(path)) {
                    outdated.add(root.resolve(path));
                } else {
                    others.add(path);
                }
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
        files.delete(outdated);
        if (!folders.isEmpty()) {
            written.stream().filter(path -> path.contains("/")).forEach(recorded::add);
            files.write(list, out -> out.write(String.join("\n", recorded).getBytes(StandardCharsets.UTF_8)));
        }
        if (!others.isEmpty()) {
            Collections.sort(others);
            export.note(root + " also holds earlier files, which are not of this export: "
                    + FolderListing.some(others, NAMED));
        }
    }

    private static String ending(String path) {
        return StringUtils.substringAfterLast(path, ".");
    }
}
