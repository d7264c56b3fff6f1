package io.flowcut.activities.models.solo;

import ai.djl.ndarray.NDManager;
import com.google.common.primitives.Floats;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flowcut.activities.base.storage.Sha256;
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
import io.flowcut.workflows.error.FlowCutException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** The DINOv2 that a model is built on: the one that ships with FlowCut, that of an earlier model, or one from the hub. Training does not change it. */
public record FrozenBackbone(ModelCard card, String digest, Exporter exporter) {

    /** Adds a network to a graph: normalised images of so many patches to their tokens. */
    interface Exporter {
        Value export(Value images, int rows, int columns);
    }

    public static FrozenBackbone shipped() {
        ShippedModel model = ShippedModel.OBJECTNESS;
        return inGraph(model.card().name(), model.use().sha256(), model::read);
    }

    /** The backbone inside the ONNX file of a model, which some release of FlowCut shipped. */
    static FrozenBackbone of(String model, byte[] graph) {
        return inGraph("network.weights: " + model, Sha256.of(graph), () -> graph);
    }

    /** The shipped backbones of all releases have the same input, patch size and width, and their values keep their names inside a model. */
    private static FrozenBackbone inGraph(String name, String digest, Supplier<byte[]> file) {
        return new FrozenBackbone(ShippedModel.OBJECTNESS.card(), digest, (images, rows, columns) -> {
            try {
                return images.graph().include(file.get(), "image", "tokens", images);
            } catch (InvalidProtocolBufferException e) {
                throw FlowCutException.missingModel(name, "its ONNX file is damaged, or has no backbone", e);
            }
        });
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
