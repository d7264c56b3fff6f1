package io.flowcut.activities.models.architecture;

import io.flowcut.activities.models.store.ModelCard;
import java.util.Optional;

/**
 * What came of a trial.
 *
 * @param text what is right or wrong, in one line without the name of the model
 * @param remedy the input with which it would be right, where that is known
 * @param alike whether to the network all tokens are much alike, see {@link ModelCard#alike}
 */
public record Finding(boolean isRight, String text, Optional<ModelCard.Input> remedy, boolean alike) {
    /** What helps a network whose graph is bound to a size. */
    public static final String ONE_SIZE =
            "if it accepts only one image size, its card must say so (\"fixedSize\": [height, width])";

    public static Finding right(String text) {
        return new Finding(true, text, Optional.empty(), false);
    }

    public static Finding wrong(String text) {
        return new Finding(false, text, Optional.empty(), false);
    }
}
