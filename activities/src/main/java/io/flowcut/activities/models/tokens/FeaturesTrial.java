package io.flowcut.activities.models.tokens;

import com.google.common.collect.Maps;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.architecture.Normalisation;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.objects.Embedding;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Whether a network describes tokens: on a textured image, as {@code label} would give it, neighbours must be more alike
 * than tokens that lie far apart.
 */
public final class FeaturesTrial {
    /** Difference of the mean cosines of neighbours and of strangers. */
    private static final double LEAST_CONTRAST = 0.1;

    /** Mean cosine of strangers from which on a cut would join nearly all tokens. DINO's are below {@code ncut.tau}. */
    private static final double ALIKE = 0.5;

    private static final int WIDTH = 854;
    private static final int HEIGHT = 480;

    private FeaturesTrial() {}

    /**
     * How a network described the image.
     *
     * @param near mean cosine of tokens beside each other
     * @param far mean cosine of tokens half an image apart
     */
    private record Likeness(int rows, int columns, double near, double far) {
        double contrast() {
            return near - far;
        }
    }

    /** Of random weights, nothing more can be asked than that they run. */
    public static Finding run(Architecture.Trial<TensorNetwork> trial) {
        ModelCard.Input input = trial.model().card().input();
        Likeness found = likeness(trial, input);
        String tokens = found.rows() + "x" + found.columns() + " tokens";
        String cosines = String.format(Locale.ROOT, "%.2f and %.2f", found.near(), found.far());
        if (!Double.isFinite(found.contrast())) {
            return Finding.wrong("gives numbers that are not finite for " + tokens);
        }
        if (trial.model().use().randomWeights()) {
            return Finding.right("random weights; gives " + tokens);
        }
        if (found.contrast() >= LEAST_CONTRAST) {
            String text = tokens + ", neighbouring tokens are more similar than distant ones: cosines of " + cosines
                    + "; its input normalisation cannot be tested";
            return new Finding(true, text, Optional.empty(), found.far() > ALIKE);
        }
        Map<Normalisation, Double> contrasts = Maps.toMap(
                Normalisation.besides(input),
                other -> likeness(trial, other.of(input)).contrast());
        Map.Entry<Normalisation, Double> best = Collections.max(contrasts.entrySet(), Map.Entry.comparingByValue());
        String alike = "neighbouring tokens are hardly more alike than distant ones: cosines of " + cosines;
        return best.getValue() >= 2 * LEAST_CONTRAST
                ? best.getKey().remedy(alike + "; they are with ", input)
                : Finding.wrong(alike);
    }

    private static Likeness likeness(Architecture.Trial<TensorNetwork> trial, ModelCard.Input input) {
        RgbImage frame = new Texture(WIDTH, HEIGHT).part(0, 0, WIDTH, HEIGHT, false);
        TokenNetwork network = TokenNetwork.atAnySize(trial.features(), trial.model(), input);
        int rows = network.grid().rows(frame);
        int columns = network.grid().columns(frame);
        float[] features = network.run(List.of(frame)).get(0);
        if (trial.model().card().alike()) {
            features = Distinction.ofAppearance(features, rows * columns);
        }
        int dimension = features.length / (rows * columns);
        Embedding[] tokens = new Embedding[rows * columns];
        for (int i = 0; i < tokens.length; i++) {
            tokens[i] = Embedding.of(Arrays.copyOfRange(features, i * dimension, (i + 1) * dimension));
        }
        double near = 0;
        double far = 0;
        for (int row = 0; row < rows; row++) {
            for (int column = 0; column < columns; column++) {
                Embedding token = tokens[row * columns + column];
                near += token.similarity(tokens[row * columns + (column + 1) % columns]);
                far += token.similarity(tokens[(row + rows / 2) % rows * columns + (column + columns / 2) % columns]);
            }
        }
        return new Likeness(rows, columns, near / tokens.length, far / tokens.length);
    }
}
