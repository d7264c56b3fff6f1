package io.flowcut.activities.classes;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.workflows.ArtifactRef;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The classes of a job, as they were read when it was submitted. Every video is named by the same ones, and workers need not reach the files.
 *
 * @param classes in the order of their numbers
 * @param examples none where tracks are named by text
 * @param centres those of the clusters of the collection that the job adds to; null where it fits its own
 */
public record ClassDefinitions(
        List<Definition> classes,
        List<Example> examples,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ArtifactRef centres) {

    public ClassDefinitions(List<Definition> classes, List<Example> examples) {
        this(classes, examples, null);
    }

    /** @param phrases what describes it to a text encoder */
    public record Definition(String name, List<String> phrases) {
        /** A class that its name describes. */
        public static Definition of(String name) {
            return new Definition(name, List.of(name.replace('_', ' ')));
        }

        public static List<Definition> all(List<String> names) {
            return names.stream().map(Definition::of).toList();
        }

        public static List<String> names(List<Definition> classes) {
            return classes.stream().map(Definition::name).toList();
        }
    }

    /**
     * @param name what it shows; if that is none of the classes, tracks that are most like it have no class
     * @param crop as {@link CropFiles#encode} writes it
     */
    public record Example(String name, ArtifactRef crop) {}

    /** The names of clusters, the largest first. */
    public static ClassDefinitions clusters(int count) {
        List<String> names = new ComputedList<>(count, i -> "cluster-" + (i + 1));
        return new ClassDefinitions(Definition.all(names), List.of());
    }

    public static ClassDefinitions read(ArtifactStore store, ArtifactRef stored) {
        return StoredJson.read(store, stored, ClassDefinitions.class);
    }

    public ArtifactRef store(ArtifactStore store) {
        return StoredJson.write(store, this);
    }

    public List<String> names() {
        return Definition.names(classes);
    }
}
