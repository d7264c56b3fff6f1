package io.flowcut.activities.training.input;

import io.flowcut.activities.models.solo.SoloHead;
import io.flowcut.workflows.config.NetworkConfig;
import java.util.List;

/** Chooses the size at which a model sees frames, from the objects of its dataset. */
final class InputSize {
    /** The side, in pixels of the input, that three quarters of the objects should reach: two patches. */
    private static final double LEAST_SIDE = 32;

    /** The time of inference grows faster than the number of pixels; this takes four times as long. */
    private static final double LARGEST_ZOOM = 1.75;

    private static final int SAMPLES = 256;

    private InputSize() {}

    /** The network at its own size, or at a larger one if the objects are small. */
    static NetworkConfig of(NetworkConfig network, List<Example> examples) {
        double[] shares = Example.spread(examples, SAMPLES).stream()
                .flatMap(example -> example.objects().stream())
                .map(object -> object.masks().get(0))
                .mapToDouble(mask -> (double) mask.area() / mask.width() / mask.height())
                .sorted()
                .toArray();
        double side = Math.sqrt(shares[shares.length / 4] * network.width() * network.height());
        double zoom = Math.max(1, Math.min(LARGEST_ZOOM, LEAST_SIDE / side));
        return network.sized(patches(zoom * network.height()), patches(zoom * network.width()));
    }

    private static int patches(double pixels) {
        return (int) Math.round(pixels / SoloHead.PATCH) * SoloHead.PATCH;
    }
}
