package io.flowcut.activities.models.siglip;

import com.google.common.collect.Lists;
import com.google.common.primitives.Floats;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.models.encoder.TextEncoder;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.workflows.video.ModelUse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Embeds objects and phrases with SigLIP 2. */
public final class SiglipEncoder implements TextEncoder {
    /**
     * How much a patch outside the mask counts when patches are pooled. All patches still see each other in the transformer; pooling
     * within the mask keeps a rider from getting the name of the mount.
     */
    private static final float OUTSIDE = 0.02f;

    /** Phrases whose tokens are in memory together, 200 KB each. */
    private static final int PHRASES = 256;

    private final Model<Siglip> siglip;

    /** @param siglip closed with this */
    public SiglipEncoder(Model<Siglip> siglip) {
        this.siglip = siglip;
    }

    @Override
    public String identity() {
        return siglip.identity();
    }

    @Override
    public ModelUse model() {
        return siglip.use();
    }

    @Override
    public List<Embedding> embedEach(List<List<ObjectCrop>> objects) {
        Function<Siglip, List<List<float[]>>> embed = network -> network.embedImages(
                objects.stream().map(views -> images(views, network)).toList());
        return siglip.run(objects.size() + " objects", embed).stream()
                .map(vectors ->
                        Embedding.mean(vectors.stream().map(Embedding::of).toList()))
                .toList();
    }

    private Siglip.Images images(List<ObjectCrop> views, Siglip network) {
        float[] weights = Floats.concat(
                views.stream().map(view -> view.coverage(network.grid())).toArray(float[][]::new));
        for (int i = 0; i < weights.length; i++) {
            weights[i] += OUTSIDE;
        }
        List<RgbImage> faded = views.stream().map(ObjectCrop::faded).toList();
        int side = network.side();
        return new Siglip.Images(new ImageTensor(siglip.card().input()).of(faded, side, side), weights);
    }

    @Override
    public List<Embedding> embedPhrases(List<String> phrases) {
        List<Embedding> embeddings = new ArrayList<>();
        for (List<String> batch : Lists.partition(phrases, PHRASES)) {
            List<String> prompts = Lists.transform(batch, phrase -> "a photo of a " + phrase + ".");
            for (float[] vector : siglip.run("phrases", network -> network.embedPhrases(prompts))) {
                embeddings.add(Embedding.of(vector));
            }
        }
        return embeddings;
    }

    @Override
    public double logitScale() {
        return siglip.run("nothing", Siglip::logitScale);
    }

    @Override
    public void close() {
        siglip.close();
    }
}
