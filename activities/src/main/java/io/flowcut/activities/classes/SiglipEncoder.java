package io.flowcut.activities.classes;

import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.siglip.Siglip;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.workflows.video.ModelUse;
import java.util.ArrayList;
import java.util.List;

/** Embeds objects and phrases with SigLIP 2. */
public final class SiglipEncoder implements TextEncoder {

    /**
     * How much a patch outside the mask counts when patches are pooled. All patches still see each other in the transformer; pooling
     * within the mask keeps a rider from getting the name of the mount.
     */
    private static final float OUTSIDE = 0.02f;

    /** Phrases whose tokens are in memory together, 200 KB each. */
    private static final int PHRASES = 256;

    private final Model<Siglip> model;

    /** @param name in the model cache, or the path of a model folder */
    public SiglipEncoder(ModelRuntime runtime, String name) {
        model = runtime.open(name, ModelCard.Kind.CLASSES, Siglip::load);
    }

    @Override
    public String identity() {
        return model.identity();
    }

    @Override
    public ModelUse model() {
        return model.use();
    }

    @Override
    public Embedding embed(ObjectCrop crop) {
        List<RgbImage> image = List.of(crop.faded());
        ImageTensor tensors = new ImageTensor(model.card().input());
        return Embedding.of(model.run("an image", siglip -> {
            int grid = siglip.grid();
            float[] weights = crop.coverage(grid).orElseGet(() -> new float[grid * grid]);
            for (int i = 0; i < weights.length; i++) {
                weights[i] += OUTSIDE;
            }
            return siglip.embedImage(tensors.of(image, siglip.side(), siglip.side()), weights);
        }));
    }

    @Override
    public List<Embedding> embed(List<String> phrases) {
        List<Embedding> embeddings = new ArrayList<>();
        for (int first = 0; first < phrases.size(); first += PHRASES) {
            List<String> prompts = phrases.stream()
                    .skip(first)
                    .limit(PHRASES)
                    .map(phrase -> "a photo of a " + phrase + ".")
                    .toList();
            model.run("phrases", siglip -> siglip.embedPhrases(prompts))
                    .forEach(vector -> embeddings.add(Embedding.of(vector)));
        }
        return embeddings;
    }

    @Override
    public double logitScale() {
        return model.run("nothing", Siglip::logitScale);
    }

    @Override
    public void close() {
        model.close();
    }
}
