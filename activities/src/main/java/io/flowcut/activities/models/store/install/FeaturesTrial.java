package io.flowcut.activities.models.store.install;

import io.flowcut.activities.features.FrameContext;
import io.flowcut.activities.features.FrameFeatures;
import io.flowcut.activities.features.NetworkFeatures;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.install.ModelTrial.Finding;
import io.flowcut.workflows.config.FeaturesConfig;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Whether a network describes tokens: on a textured image, as {@code label} would give it, neighbours must be more alike
 * than tokens that lie far apart.
 */
final class FeaturesTrial {
    /** Difference of the mean cosines of neighbours and of strangers. */
    private static final double LEAST_CONTRAST = 0.1;

    /** Mean cosine of strangers from which on a cut would join nearly all tokens. DINO's are below {@code ncut.tau}. */
    private static final double ALIKE = 0.5;

    private static final int WIDTH = 854;
    private static final int HEIGHT = 480;

    private final ModelRuntime runtime;
    private final String model;
    private final FeaturesConfig config;
    private final FrameContext frame =
            new FrameContext(new Texture(WIDTH, HEIGHT).part(0, 0, WIDTH, HEIGHT, false), FlowPair.NONE);

    /**
     * @param model path of its folder
     * @param size {@code features.size}
     */
    FeaturesTrial(ModelRuntime runtime, String model, String size) {
        this.runtime = runtime;
        this.model = model;
        config = new FeaturesConfig(model, size);
    }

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

    /**
     * Tries a network.
     *
     * @param input how its card says that images go in
     * @param random whether its weights are random, so that nothing more can be asked than that it runs
     */
    Finding run(ModelCard.Input input, boolean random) {
        Likeness found = likeness(input);
        String tokens = found.rows() + "x" + found.columns() + " tokens";
        String cosines = String.format(Locale.ROOT, "%.2f and %.2f", found.near(), found.far());
        if (!Double.isFinite(found.contrast())) {
            return Finding.wrong("gives numbers that are not finite for " + tokens);
        }
        if (random) {
            return Finding.right("random weights; gives " + tokens);
        }
        if (found.contrast() >= LEAST_CONTRAST) {
            return new Finding(
                    true,
                    tokens + ", neighbours more alike than strangers: cosines of " + cosines
                            + "; whether images go in as in its training cannot be tried",
                    Optional.empty(),
                    found.far() > ALIKE);
        }
        Map<Normalisation, Double> contrasts = new EnumMap<>(Normalisation.class);
        for (Normalisation other : Normalisation.besides(input)) {
            contrasts.put(other, likeness(other.of(input)).contrast());
        }
        Map.Entry<Normalisation, Double> best = Collections.max(contrasts.entrySet(), Map.Entry.comparingByValue());
        String alike = "neighbouring tokens are hardly more alike than distant ones: cosines of " + cosines;
        return best.getValue() >= 2 * LEAST_CONTRAST
                ? best.getKey().remedy(alike + "; they are with ", input)
                : Finding.wrong(alike);
    }

    private Likeness likeness(ModelCard.Input input) {
        FrameFeatures features;
        try (NetworkFeatures network = new NetworkFeatures(
                config, runtime.open(model, ModelCard.Kind.FEATURES, NetworkFeatures::load), input)) {
            features = network.extract(frame);
        }
        int rows = features.rows();
        int columns = features.columns();
        double near = 0;
        double far = 0;
        for (int row = 0; row < rows; row++) {
            for (int column = 0; column < columns; column++) {
                near += cosine(features, row, column, row, (column + 1) % columns);
                far += cosine(features, row, column, (row + rows / 2) % rows, (column + columns / 2) % columns);
            }
        }
        return new Likeness(rows, columns, near / (rows * columns), far / (rows * columns));
    }

    private static double cosine(FrameFeatures features, int row, int column, int otherRow, int otherColumn) {
        int dimension = features.rgb().length / features.tokens();
        int a = (row * features.columns() + column) * dimension;
        int b = (otherRow * features.columns() + otherColumn) * dimension;
        double product = 0;
        double lengthA = 0;
        double lengthB = 0;
        for (int i = 0; i < dimension; i++) {
            double x = features.rgb()[a + i];
            double y = features.rgb()[b + i];
            product += x * y;
            lengthA += x * x;
            lengthB += y * y;
        }
        return product / Math.sqrt(lengthA * lengthB);
    }
}
