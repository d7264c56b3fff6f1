package io.flowcut.activities.models.store;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The models of a machine: one folder each, named as the model, below one root. Models come here by {@code flowcut
 * models add}, whole and with their digest checked, or not at all. Thread-safe.
 *
 * @param root need not exist yet
 * @param earlier another root, whose models are found as well; nothing is written there
 */
public record ModelCache(Path root, Path earlier) {

    public ModelCache(Path root) {
        this(root, root);
    }

    /** The folder of the model of this name, which need not exist. */
    public Path folder(String name) {
        return root.resolve(checked(name));
    }

    /** The name in the cache for a name on the hub, such as facebook/dinov2-base. Other names and paths stay as they are. */
    public static String withoutPublisher(String name) {
        boolean onHub = name.matches("[\\w-]+/[\\w.-]+") && !Files.exists(Path.of(name));
        return onHub ? name.substring(name.indexOf('/') + 1) : name;
    }

    private static String checked(String name) {
        if (!ModelCard.isName(name)) {
            throw missingModel("model " + name, "not a valid model name");
        }
        return name;
    }

    /** Where a file or folder of this name lies; below the root when it lies nowhere. */
    public Path locate(String name) {
        Path here = root.resolve(name);
        Path there = earlier.resolve(name);
        return !exists(here) && exists(there) ? there : here;
    }

    private static boolean exists(Path path) {
        return DiskFiles.FAST.stat(Location.of(path)).isPresent();
    }

    /**
     * The model of a name in this cache, or of a path (something with a slash) to a model folder elsewhere. Its digest is
     * not checked here.
     *
     * @throws FlowCutException of type MissingModel with one line that says what is there instead
     */
    public ModelFolder find(String nameOrPath) {
        return find(nameOrPath, List.of());
    }

    /** @param published what the names of known models on the hub begin with, such as facebook/sam2 */
    public ModelFolder find(String nameOrPath, List<String> published) {
        if (nameOrPath.contains("/")) {
            return ModelFolder.open(Path.of(nameOrPath));
        }
        Path folder = locate(checked(nameOrPath));
        if (!DiskFiles.FAST.isFolder(Location.of(folder))) {
            List<String> names = names();
            String held = names.isEmpty() ? "no model" : String.join(", ", names);
            String cause = "not in " + root + ", which holds " + held + " (" + remedy(nameOrPath, published) + ")";
            throw missingModel("model " + nameOrPath, cause);
        }
        return ModelFolder.open(folder);
    }

    /** The command that adds a model, in full where its name tells who publishes it on the hub. */
    private static String remedy(String name, List<String> published) {
        return published.stream()
                .map(start -> start.split("/", 2))
                .filter(start -> name.startsWith(start[1]))
                .map(start -> "run: flowcut models add " + start[0] + "/" + name)
                .findFirst()
                .orElse("add models with flowcut models add");
    }

    /** Names of the folders that look like models, sorted. */
    public List<String> names() {
        Set<String> names = new TreeSet<>();
        for (Path parent : Stream.of(root, earlier).filter(Files::isDirectory).toList()) {
            try (Stream<Path> folders = Files.list(parent)) {
                folders.filter(ModelFolder::isModelFolder)
                        .forEach(folder -> names.add(folder.getFileName().toString()));
            } catch (IOException e) {
                throw missingModel(parent, "cannot be listed: " + e.getMessage(), e);
            }
        }
        return names.stream().filter(ModelCard::isName).toList();
    }
}
