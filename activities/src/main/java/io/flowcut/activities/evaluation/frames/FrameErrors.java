package io.flowcut.activities.evaluation.frames;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a model has got right and wrong in one frame, at an IoU of 0.5. An object in the right place with the wrong class is only among the confused ones.
 *
 * @param found the predictions that match a labelled object
 * @param missed the labelled objects without a prediction
 * @param invented the predictions without a labelled object
 * @param unjudged the predictions in a crowd, in an ignored region, or in a frame that is not completely labelled
 */
public record FrameErrors(
        List<FrameInstance> found,
        List<FrameInstance> missed,
        List<FrameInstance> invented,
        List<Confusion> confused,
        List<FrameInstance> unjudged) {
    public record Confusion(FrameInstance labelled, FrameInstance predicted) {}

    FrameErrors() {
        this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /** Pairs the missed objects with the predictions of other classes in their places. */
    void pairConfusions(boolean byMasks) {
        for (FrameInstance object : List.copyOf(missed)) {
            Stream.concat(invented.stream(), unjudged.stream())
                    .filter(one -> one.overlap(object, /* crowd= */ false, byMasks) >= ClassTally.SAME)
                    .findFirst()
                    .ifPresent(predicted -> {
                        confused.add(new Confusion(object, predicted));
                        missed.remove(object);
                        invented.remove(predicted);
                        unjudged.remove(predicted);
                    });
        }
    }
}
