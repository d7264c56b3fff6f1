package io.flowcut.activities.models.siglip;

import com.google.common.collect.Lists;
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

    private final Model<Siglip> model;

    /** @param model closed with this */
    public SiglipEncoder(Model<Siglip> model) {
        this.model = model;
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
    public List<Embedding> embedEach(List<List<ObjectCrop>> objects) {
        Function<Siglip, List<List<float[]>>> embed = siglip -> siglip.embedImages(
                objects.stream().map(views -> images(views, siglip)).toList());
        return model.run(objects.size() + " objects", embed).stream()
                .map(vectors ->
                        Embedding.mean(vectors.stream().map(Embedding::of).toList()))
                .toList();
    }

    private Siglip.Images images(List<ObjectCrop> views, Siglip siglip) {
        List<RgbImage> faded = views.stream().map(ObjectCrop::faded).toList();
        return new Siglip.Images(
                new ImageTensor(model.card().input()).of(faded, siglip.side(), siglip.side()),
                patchWeights(views, siglip.grid()));
    }

    private static float[] patchWeights(List<ObjectCrop> views, int grid) {
        int patches = grid * grid;
        float[] weights = new float[views.size() * patches];
        for (int view = 0; view < views.size(); view++) {
            float[] covered = views.get(view).coverage(grid);
            for (int i = 0; i < patches; i++) {
                weights[view * patches + i] = covered[i] + OUTSIDE;
            }
        }
        return weights;
    }

    @Override
    public List<Embedding> embedPhrases(List<String> phrases) {
        List<Embedding> embeddings = new ArrayList<>();
        for (List<String> batch : Lists.partition(phrases, PHRASES)) {
            List<String> prompts =
                    batch.stream().map(phrase -> "a photo of a " + phrase + ".").toList();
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
