package io.flowcut.activities.models.siglip;

import ai.djl.ndarray.NDManager;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.TransformersConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * SigLIP 2 from the weights that its authors published. Embeddings are not normalised; the logit of a pair is the cosine of its embeddings
 * times {@link #logitScale}, plus a constant. Not thread-safe.
 */
public final class Siglip implements AutoCloseable {

    private static final String TOKENIZER = "tokenizer.json";

    public static final Architecture<Siglip> ARCHITECTURE = new Architecture<>(
            ModelCard.Kind.CLASSES,
            new Architecture.Hub(List.of("google/siglip"), List.of("siglip"), List.of(TOKENIZER)),
            (folder, placement) -> new Siglip(folder.modelFile(), placement),
            ClassesTrial::run,
            1);

    private final NDManager manager;
    private final Engines engines;
    private final Path weights;
    private final JsonNode vision;
    private final JsonNode text;

    /**
     * @param pixels (B, 3, side, side), normalised
     * @param patchWeights above 0, image by image and row by row: how much each patch counts when they are pooled. Equal weights give the
     *     authors' embedding
     */
    public record Images(Tensor pixels, float[] patchWeights) {}

    /**
     * Reads the configuration. Weights are read by each call, and none stay in memory.
     *
     * @param weights model.safetensors, with config.json and tokenizer.json beside it
     */
    public Siglip(Path weights, Placement placement) {
        this.weights = weights;
        JsonNode config = TransformersConfig.beside(weights);
        vision = config.path("vision_config");
        text = config.path("text_config");
        engines = placement.engines();
        manager = placement.newManager();
    }

    /** Height and width of its images, in pixels. */
    public int side() {
        return ImageTower.side(vision);
    }

    /** Patches along a side of an image. */
    public int grid() {
        return side() / ImageTower.patch(vision);
    }

    public double logitScale() {
        return Math.exp(WeightsFile.rows(weights, "logit_scale", new long[1]).values()[0]);
    }

    /** The embedding of each image, or of a part of it. The result for a batch does not depend on the other batches. */
    public List<List<float[]>> embedImages(List<Images> batches) {
        return Pass.infer(manager, pass -> new ImageTower(vision).embed(pass, weights, batches));
    }

    /** The embedding of each phrase. A call reads the tokenizer, so give it many. */
    public List<float[]> embedPhrases(List<String> phrases) {
        TextTower tower = new TextTower(text);
        // It was trained on lower-case text.
        List<String> texts =
                phrases.stream().map(phrase -> phrase.toLowerCase(Locale.ROOT)).toList();
        byte[] tokenizer = TokenizerExcerpt.of(weights.resolveSibling(TOKENIZER), texts);
        List<long[]> tokens = engines.tokenize(tokenizer, texts, tower.length);
        return Pass.infer(manager, pass -> tower.embed(pass, weights, tokens));
    }

    @Override
    public void close() {
        manager.close();
    }
}
