package io.flowcut.activities.models.siglip;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The text transformer. Its vocabulary is half of the model's file, and only the rows that the phrases use are read. */
final class TextTower extends Tower {
    /** Phrases that go through a block together; each needs 4 MB. */
    private static final int BATCH = 8;

    /** Tokens of every phrase, with its padding. */
    final int length = config.path("max_position_embeddings").asInt(64);

    private final Parameter positions = pretrained("text_model.embeddings.position_embedding.weight", length, width);
    private final LayerNormalization last = part("text_model.final_layer_norm", normalization());
    private final Dense head = part(
            "text_model.head", new Dense(width, config.path("projection_size").asInt(width)));

    TextTower(JsonNode config) {
        super(config);
    }

    /**
     * The embedding of each phrase. To be called once.
     *
     * @param pass owns the weights
     * @param phrases the token ids of each
     */
    List<float[]> embed(Pass pass, Path weights, List<long[]> phrases) {
        allocate(pass.manager());
        WeightsFile.load(weights, arrays());
        List<NDArray> batches = new ArrayList<>();
        for (List<long[]> batch : Lists.partition(phrases, BATCH)) {
            long[] ids = batch.stream().flatMapToLong(Arrays::stream).toArray();
            Tensor rows = WeightsFile.rows(weights, "text_model.embeddings.token_embedding.weight", ids);
            batches.add(pass.constant(rows).reshape(-1, length, width).addi(pass.exact(positions)));
        }
        encode(pass, weights, "text_model", batches);
        List<float[]> embeddings = new ArrayList<>();
        for (NDArray tokens : batches) {
            // The last token stands for the phrase, even though it is padding.
            embeddings.addAll(vectors(head.apply(pass, last.apply(pass, tokens.get(":, -1")))));
        }
        return embeddings;
    }
}
