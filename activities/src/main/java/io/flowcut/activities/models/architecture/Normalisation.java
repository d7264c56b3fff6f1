package io.flowcut.activities.models.architecture;

import io.flowcut.activities.models.store.ModelCard;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The usual ways in which images go into networks; a network that was trained with one may fail with another. */
public enum Normalisation {
    SYMMETRIC("from -1 to 1", ModelCard.Input.SYMMETRIC, ModelCard.Input.SYMMETRIC),
    IMAGENET("with ImageNet's mean and deviation", ModelCard.Input.IMAGENET_MEAN, ModelCard.Input.IMAGENET_STD),
    UNIT("from 0 to 1", List.of(0.0, 0.0, 0.0), List.of(1.0, 1.0, 1.0)),
    LEVELS("from 0 to 255", List.of(0.0, 0.0, 0.0), List.of(1 / 255.0, 1 / 255.0, 1 / 255.0));

    private final String words;
    private final List<Double> mean;
    private final List<Double> std;

    Normalisation(String words, List<Double> mean, List<Double> std) {
        this.words = words;
        this.mean = mean;
        this.std = std;
    }

    /** Those that a card does not name. */
    public static List<Normalisation> besides(ModelCard.Input input) {
        return Arrays.stream(values())
                .filter(one -> !one.of(input).equals(input))
                .toList();
    }

    /** A copy of the input that is normalised in this way. */
    public ModelCard.Input of(ModelCard.Input input) {
        return input.normalised(mean, std);
    }

    /** The finding that a network is right with this and not with what its card says. */
    public Finding remedy(String before, ModelCard.Input input) {
        String text = before + "images " + words + ", so its card must say \"mean\": " + mean + ", \"std\": " + std;
        return new Finding(false, text, Optional.of(of(input)), false);
    }
}
