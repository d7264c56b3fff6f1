package io.flowcut.activities.models.objectness;

import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;

/**
 * Embeds an object as the mean of its DINOv2 tokens, which the objectness network that ships with FlowCut computes. It needs no download,
 * and saw no human annotation. Thread-safe.
 */
public final class ShippedEncoder implements Encoder {

    private static final int PATCHES =
            ObjectCrop.SIDE / ShippedModel.OBJECTNESS.card().patch();

    private final ObjectnessNetwork network;

    public ShippedEncoder(ModelRuntime runtime) {
        network = new ObjectnessNetwork(runtime);
    }

    @Override
    public String identity() {
        return model().sha256();
    }

    @Override
    public ModelUse model() {
        return ShippedModel.OBJECTNESS.use();
    }

    @Override
    public List<Embedding> embedEach(List<List<ObjectCrop>> objects) {
        return objects.stream()
                .map(views -> Embedding.mean(views.stream().map(this::embed).toList()))
                .toList();
    }

    private Embedding embed(ObjectCrop crop) {
        float[] tokens = network.tokens(List.of(crop.faded()), PATCHES, PATCHES).values();
        float[] weights = crop.coverage(PATCHES);
        float[] sum = new float[tokens.length / weights.length];
        for (int i = 0; i < tokens.length; i++) {
            sum[i % sum.length] += weights[i / sum.length] * tokens[i];
        }
        return Embedding.of(sum);
    }

    /** The network stays loaded for the next video. */
    @Override
    public void close() {}
}
