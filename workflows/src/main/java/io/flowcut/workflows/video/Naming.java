package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Optional;

/**
 * How the tracks of a video were named.
 *
 * @param model name of the network that embedded them
 * @param classes the definitions of the classes, in the order of their numbers
 * @param embeddings JSON lines: the embedding of each track, in the order of the tracks; none where a trained model named them
 * @param sources list of what the names were made from, which is to be kept with them
 * @param leftOut tracks that were none of the classes, and are not in the labels
 * @param searched present where the video was read back from its labels: {@code classes} are then those of the whole output, and these are its own
 * @param encoder identifies the weights that computed {@code embeddings}; empty where that was not recorded
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Naming(
        String model,
        ArtifactRef classes,
        ArtifactRef embeddings,
        ArtifactRef sources,
        int leftOut,
        @Added Optional<List<String>> searched,
        @Added String encoder) {
    public Naming {
        encoder = encoder == null ? "" : encoder;
        searched = searched == null ? Optional.empty() : searched;
    }

    public Naming(String model, ArtifactRef classes, ArtifactRef embeddings, ArtifactRef sources, int leftOut) {
        this(model, classes, embeddings, sources, leftOut, Optional.empty(), "");
    }
}
