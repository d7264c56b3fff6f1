package io.flowcut.activities.models.fusion;

import com.google.common.primitives.Floats;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ShippedModel;
import java.util.List;

/**
 * Decides of each pixel whether it is an object, by all cues around it. The network is a small U-Net (Ronneberger, Fischer and
 * Brox, MICCAI 2015) that learned from clips which were put together of FlowCut's pseudo-labels, with shadows, reflections, dust and things
 * in front. Thread-safe.
 */
public record FusionNetwork(Network<Graph> network) {
    public static final Architecture<Graph> ARCHITECTURE = new Architecture<>(
            ModelCard.Kind.FUSION,
            Architecture.Hub.NONE,
            Graph::load,
            trial -> Finding.wrong("it is a fusion network, and FlowCut uses only the one that it ships"),
            1);

    private static final int MULTIPLE = ShippedModel.FUSION.card().input().multiple();

    public FusionNetwork(ModelRuntime runtime) {
        this(runtime.network(ShippedModel.FUSION));
    }

    /** How surely each pixel of a frame is an object, from 0 to 1. */
    public float[] process(List<float[]> cues, int width, int height) {
        int across = (width + MULTIPLE - 1) / MULTIPLE * MULTIPLE;
        int down = (height + MULTIPLE - 1) / MULTIPLE * MULTIPLE;
        float[] planes = Floats.concat(cues.stream()
                .map(cue -> fitted(cue, width, height, across, down))
                .toArray(float[][]::new));
        Tensor input = new Tensor(new long[] {1, cues.size(), down, across}, planes);
        Tensor objects = TensorNetwork.outputs(network, List.of(input)).get(0);
        return fitted(objects.values(), across, down, width, height);
    }

    /** The upper left part of a plane, or the plane with its last row and column repeated. */
    private static float[] fitted(float[] plane, int width, int height, int newWidth, int newHeight) {
        if (width == newWidth && height == newHeight) {
            return plane;
        }
        float[] fitted = new float[newWidth * newHeight];
        for (int y = 0, i = 0; y < newHeight; y++) {
            for (int x = 0; x < newWidth; x++) {
                fitted[i++] = plane[Math.min(y, height - 1) * width + Math.min(x, width - 1)];
            }
        }
        return fitted;
    }
}
