package io.flowcut.activities.models.objectness;

import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;

/**
 * Embeds an object as the mean of its DINOv2 tokens, which the objectness network that ships with FlowCut computes. It needs no download,
 * and saw no human annotation. Thread-safe.
 */
public final class ShippedEncoder implements Encoder {

    private static final ModelCard CARD = ShippedModel.OBJECTNESS.card();

    private final Network<Graph> network;

    public ShippedEncoder(ModelRuntime runtime) {
        network = runtime.network(ShippedModel.OBJECTNESS);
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
        Tensor image = new ImageTensor(CARD.input()).of(List.of(crop.faded()), ObjectCrop.SIDE, ObjectCrop.SIDE);
        float[] tokens = network.run(image.toString(), graph -> graph.run(List.of(image)))
                .get(0)
                .values();
        float[] weights = crop.coverage(ObjectCrop.SIDE / CARD.patch());
        float[] sum = new float[CARD.dimension()];
        for (int i = 0; i < tokens.length; i++) {
            sum[i % sum.length] += weights[i / sum.length] * tokens[i];
        }
        return Embedding.of(sum);
    }

    /** The network stays loaded for the next video. */
    @Override
    public void close() {}
}
