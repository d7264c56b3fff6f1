package io.flowcut.activities.dataset.labels;

import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Label files as paths of this machine, which readers need: where they lie, or copies of those in S3. */
public final class LocalLabels {
    private final Location root;
    private final Path local;

    /**
     * @param labels a file or a folder; data.yaml stands for its folder
     * @param copies takes the files that lie in S3, below the names of the folders above them, which may name their video
     * @param wanted the names of the files of a folder that are copied
     */
    public LocalLabels(FileSystem files, Location labels, Path copies, Pattern wanted) {
        root = labels.name().matches("(?is).*\\.ya?ml") ? labels.parent() : labels;
        if (files.stat(labels).isEmpty()) {
            throw FlowCutException.badInput(labels.toString(), "no such file or folder");
        }
        if (root.path().isPresent()) {
            local = root.path().get();
            return;
        }
        List<String> names = root.names();
        Location copy = Location.of(copies)
                .below(String.join("/", names.subList(Math.max(0, names.size() - 3), names.size())))
                .orElseThrow(() -> FlowCutException.badInput(root.toString(), "this key leads out of its folder"));
        local = copy.path().orElseThrow();
        if (files.stat(root).filter(FileSystem.Entry::folder).isEmpty()) {
            files.copy(root, copy);
            return;
        }
        files.walk(root, entry -> {
            if (wanted.matcher(entry.location().name()).matches()) {
                copy.below(entry.location().in(root)).ifPresent(target -> files.copy(entry.location(), target));
            }
        });
    }

    /** The user's file or folder. */
    public Location root() {
        return root;
    }

    public Path path() {
        return local;
    }

    /** The user's file that a path stands for. */
    public Location original(Path file) {
        return root.path().isPresent()
                ? Location.of(file)
                : file.equals(local)
                        ? root
                        : root.resolve(local.relativize(file).toString());
    }

    /** A failure that names the user's files in place of their copies. */
    public FlowCutException ofOriginals(FlowCutException failure) {
        return new FlowCutException(
                failure.type(),
                String.valueOf(failure.getMessage()).replace(local.toString(), root.toString()),
                failure);
    }
}
