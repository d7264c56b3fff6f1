package io.flowcut.activities.models.solo;

import ai.djl.ndarray.NDManager;
import com.google.common.primitives.Floats;
import io.flowcut.activities.models.dinov2.Dinov2Network;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.workflows.config.NetworkConfig;
import java.util.Arrays;
import java.util.List;

/** The DINOv2 that a model is built on: the one that ships with FlowCut, or one from the hub. Training does not change it. */
public record FrozenBackbone(ModelCard card, String digest, Exporter exporter) {

    /** Adds a network to a graph: normalised images of so many patches to their tokens. */
    interface Exporter {
        Value export(Value images, int rows, int columns);
    }

    public static FrozenBackbone shipped() {
        ShippedModel model = ShippedModel.OBJECTNESS;
        Exporter exporter = (images, rows, columns) -> images.graph().include(model.read(), images);
        return new FrozenBackbone(model.card(), model.use().sha256(), exporter);
    }

    /** A DINOv2 that {@code flowcut models add} brought from the hub. */
    static FrozenBackbone of(ModelFolder folder, Engines engines) {

        return new FrozenBackbone(folder.card(), folder.digest(), (images, rows, columns) -> {
            folder.checkDigest();
            NDManager manager = engines.load(Engines.PYTORCH).newBaseManager(ComputeDevice.CPU.djl());
            try (Dinov2Network loaded = new Dinov2Network(manager, folder.modelFile(), 1)) {
                return loaded.export(images, rows, columns);
            }
        });
    }

    /** Numbers of a token. */
    public int width() {
        return card.dimension();
    }

    /**
     * Adds the backbone to a graph.
     *
     * @param images (B, 3, H, W) from 0 to 1
     * @return (B, patches, width), each token with mean 0 and variance 1
     */
    Value export(Value images, NetworkConfig config) {
        int rows = config.height() / SoloHead.PATCH;
        int columns = config.width() / SoloHead.PATCH;
        OnnxGraph graph = images.graph();
        Value normalised = images.resize(rows * card.patch(), columns * card.patch())
                .sub(graph.constant(perChannel(card.input().mean())))
                .div(graph.constant(perChannel(card.input().std())));
        float[] ones = new float[width()];
        Arrays.fill(ones, 1);
        return exporter.export(normalised, rows, columns)
                .apply("LayerNormalization", graph.constant(new Tensor(new long[] {width()}, ones)));
    }

    private static Tensor perChannel(List<Double> values) {
        return new Tensor(new long[] {values.size(), 1, 1}, Floats.toArray(values));
    }
}
