package io.flowcut.activities.models.detector;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ModelCard;
import java.util.List;
import java.util.Optional;

/** How a family of exported detectors takes an image, and what its outputs mean. */
interface Layout {
    /** The family, for people. */
    String name();

    /** Where an image goes in the input. */
    Framing frame(RgbImage image, ModelCard.Input input, int side);

    /**
     * The detections of one image from {@link Detector#FLOOR} on, best first.
     *
     * @param classes the number of names in the card
     * @throws Mismatch when the outputs are not those of this family with so many classes
     */
    List<Detection> decode(List<Tensor> outputs, Framing framing, int classes);

    /** Whether {@link #decode} gives masks. */
    default boolean masks() {
        return false;
    }

    /** A clause about what had to be assumed of a graph with so many class names, and how to decide it. */
    default Optional<String> assumption(OnnxSignature graph, int classes) {
        return Optional.empty();
    }

    /** The family that a graph belongs to by the names of its inputs and outputs, and by its metadata. */
    static Optional<Layout> of(OnnxSignature graph) {
        return QueryLayout.of(graph).or(() -> DeployedLayout.of(graph)).or(() -> YoloLayout.of(graph));
    }

    /** Says, in words that follow the name of the model, why a graph cannot be used as a detector. */
    final class Mismatch extends RuntimeException {
        Mismatch(String cause) {
            super(cause);
        }
    }
}
