package io.flowcut.activities.models.solo;

import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.workflows.config.NetworkConfig;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Computes the tokens of training images with a frozen backbone, which is loaded when it is first needed. Thread-safe. */
public final class TokenEncoder implements AutoCloseable {
    private final NetworkConfig config;
    private final FrozenBackbone backbone;
    private final ModelRuntime runtime;
    private @Nullable Network<Graph> network;

    /** @param runtime closed with this */
    public TokenEncoder(NetworkConfig config, FrozenBackbone backbone, ModelRuntime runtime) {
        this.config = config;
        this.backbone = backbone;
        this.runtime = runtime;
    }

    public FrozenBackbone backbone() {
        return backbone;
    }

    /** The tokens (patches, width) of an image (H, W, 3) of the network's size. */
    public float[] encode(byte[] rgb) {
        return network()
                .run("a training image", graph -> graph.run(rgb, 1, config.height(), config.width(), 3))
                .get(0)
                .values();
    }

    private synchronized Network<Graph> network() {
        if (network == null) {
            try (WorkFolder folder = new WorkFolder()) {
                Path file = folder.path().resolve("backbone.onnx");
                SoloGraph.writeBackbone(file, config, backbone);
                network = runtime.network("the backbone", file);
            }
        }
        return network;
    }

    @Override
    public void close() {
        runtime.close();
    }
}
