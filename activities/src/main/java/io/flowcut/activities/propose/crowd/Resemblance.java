package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Lets motion say which of the network's instances are wanted. The network also finds lamps and parked cars. Its instances that motion
 * confirms are the examples of a scene, and any other one is worth as much as it resembles them.
 */
final class Resemblance {
    /** The score from which a confirmed instance is an example. */
    private static final double EXAMPLE = 0.5;

    /** Share of the examples, the most similar ones, that an instance is compared with. A few of them are mistakes. */
    private static final double NEAREST = 0.1;

    /** More of them would let the usual objects of a scene outvote a rarer kind, such as people who are far away. */
    private static final int MOST_NEAREST = 5;

    /** The cosine similarities at which an instance keeps none and all of its score. */
    private static final double UNLIKE = 0.35;

    private static final double ALIKE = 0.65;

    /** Resemblance is evidence too, so an instance that has all of it gets this power of its score. */
    private static final double POWER = 0.8;

    private final List<Embedding> examples = new ArrayList<>();

    void confirm(FrameObject instance) {
        if (instance.score() >= EXAMPLE) {
            examples.add(Objects.requireNonNull(instance.embedding()));
        }
    }

    /** The instance with its final score, and without its embedding. */
    FrameObject rate(FrameObject instance) {
        Embedding own = Objects.requireNonNull(instance.embedding());
        int nearest = Math.min(MOST_NEAREST, (int) Math.ceil(NEAREST * examples.size()));
        double similarity = examples.stream()
                .mapToDouble(own::similarity)
                .sorted()
                .skip((long) examples.size() - nearest)
                .average()
                .orElse(0);
        double share = Math.clamp((similarity - UNLIKE) / (ALIKE - UNLIKE), 0, 1);
        return new FrameObject(instance.mask(), share * Math.pow(instance.score(), POWER));
    }
}
