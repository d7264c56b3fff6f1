package io.flowcut.activities.propose.prompts;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PromptsConfig;
import java.util.List;
import java.util.Map;

/**
 * The labels of one video in the store. Nothing in it depends on the labels of other videos, or on where the files lay.
 *
 * @param labels JSON lines of {@link Label}, whose images are named without folders and endings
 * @param classes in the order of their numbers
 * @param firstFrame the number of the first frame as the user gave it; -1 for none
 * @param usualFirstFrame the same as the format defines it
 * @param size as the setting {@code prompts.size}
 * @param marksOutside as in {@link LabelReader}
 * @param parents by identity, the object that one divided from
 */
public record StoredPrompts(
        ArtifactRef labels,
        List<String> classes,
        int firstFrame,
        int usualFirstFrame,
        String size,
        boolean marksOutside,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Long, Long> parents) {

    public StoredPrompts {
        parents = parents == null ? Map.of() : parents;
    }

    public static StoredPrompts read(ArtifactStore store, PromptsConfig.Labels labels) {
        return StoredJson.read(store, labels.stored(), StoredPrompts.class);
    }
}
