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
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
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

    /**
     * How surely each pixel of a frame is an object, from 0 to 1.
     *
     * @param window the part of the frame that the network sees; outside it, the result is 0
     */
    public float[] process(List<float[]> cues, int width, Box window) {
        int height = cues.get(0).length / width;
        // The strides then meet the same pixels as in the whole frame, so outlines do not jitter as the window moves.
        Box aligned = Box.between(
                roundDown(window.left()),
                roundDown(window.top()),
                roundDown(window.right() + MULTIPLE - 1),
                roundDown(window.bottom() + MULTIPLE - 1));
        float[] planes = Floats.concat(
                cues.stream().map(cue -> cut(cue, width, height, aligned)).toArray(float[][]::new));
        Tensor input = new Tensor(new long[] {1, cues.size(), aligned.height(), aligned.width()}, planes);
        float[] inside = TensorNetwork.outputs(network, List.of(input)).get(0).values();
        float[] objects = new float[width * height];
        for (int y = window.top(); y < window.bottom(); y++) {
            int from = (y - aligned.top()) * aligned.width() + window.left() - aligned.left();
            System.arraycopy(inside, from, objects, y * width + window.left(), window.width());
        }
        return objects;
    }

    private static int roundDown(int pixels) {
        return pixels / MULTIPLE * MULTIPLE;
    }

    /** A part of a plane, whose last row and column are repeated where the part goes beyond them. */
    private static float[] cut(float[] plane, int width, int height, Box box) {
        float[] part = new float[box.width() * box.height()];
        int inside = Math.min(box.right(), width) - box.left();
        for (int y = box.top(), to = 0; y < box.bottom(); y++, to += box.width()) {
            System.arraycopy(plane, Math.min(y, height - 1) * width + box.left(), part, to, inside);
            Arrays.fill(part, to + inside, to + box.width(), part[to + inside - 1]);
        }
        return part;
    }
}
