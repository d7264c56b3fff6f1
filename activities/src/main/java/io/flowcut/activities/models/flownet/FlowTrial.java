package io.flowcut.activities.models.flownet;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.architecture.Normalisation;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * Whether a network gives flow: a textured image is moved by known amounts, and the vectors are held against them, just as
 * {@code label} would get them. Where they are wrong, the usual mistakes are tried: vectors of another scale, order or
 * direction, and images of another normalisation or order of channels.
 */
record FlowTrial(Model<Graph> model, FlowConfig config) {
    /** Pixels that vectors may be off on average. */
    private static final double TOLERANCE = 0.5;
    /** Pixels at the border whose counterparts may be out of sight. */
    private static final int MARGIN = 32;
    /** Longer side at least: on smaller images a movement of 20 pixels leaves too little. */
    private static final int SMALLEST_SIDE = 256;

    /** Two shapes of images, since a graph that was traced at one size may compute nonsense at another. */
    private static final List<Movement> MOVEMENTS = List.of(
            new Movement(0, 0, false),
            new Movement(3, -8, true),
            new Movement(-8, 20, false),
            new Movement(-20, -3, true));

    static Finding run(Architecture.Trial<Graph> trial) {
        int side = Math.max(SMALLEST_SIDE, trial.flow().maxSide());
        return new FlowTrial(trial.model(), new FlowConfig(trial.model().card().name(), 1, side)).run();
    }

    /** A movement of the image's content in pixels; a tall image is as tall as others are wide. */
    private record Movement(int x, int y, boolean tall) {}

    /**
     * The flow that a network gave for a movement.
     *
     * @param x median of the vectors
     * @param error mean distance of the vectors from the movement
     */
    private record Estimate(Movement movement, double x, double y, double error) {
        boolean isRight() {
            return error <= TOLERANCE;
        }
    }

    /** Of random weights, nothing more can be asked than that they run. */
    private Finding run() {
        ModelCard.Input input = model.card().input();
        boolean random = model.use().randomWeights();
        List<Estimate> estimates = new ArrayList<>();
        for (Movement movement : random ? MOVEMENTS.subList(0, 2) : MOVEMENTS) {
            estimates.add(estimate(movement, input, false));
        }
        Estimate worst = Collections.max(estimates, Comparator.comparingDouble(Estimate::error));
        Movement movement = worst.movement();
        if (!Double.isFinite(worst.error())) {
            return Finding.wrong("gives numbers that are not finite on images of " + size(movement.tall()));
        }
        if (random) {
            return Finding.right("random weights; runs on images of " + size(false) + " and " + size(true));
        }
        if (worst.isRight()) {
            String within = String.format(Locale.ROOT, "%.2f", Math.max(0.01, worst.error()));
            return Finding.right("flow right within " + within + " pixels on images of " + size(false));
        }
        String off = String.format(Locale.ROOT, "its flow is off by %.1f pixels", worst.error()) + " where an image of "
                + size(movement.tall()) + " moved by (" + movement.x() + ", " + movement.y() + ")";
        Optional<String> mistake = otherConvention(estimates, /* exchanged= */ false)
                .or(() -> otherConvention(estimates, /* exchanged= */ true))
                .or(() -> otherSize(estimates));
        if (mistake.isPresent()) {
            return Finding.wrong(off + ": " + mistake.get());
        }
        for (Normalisation other : Normalisation.besides(input)) {
            if (isRight(movement, other.of(input), false)) {
                return other.remedy(off + ": it is right with ", input);
            }
        }
        String blueFirst = ": it expects BGR; swap the channels in its module (image.flip(1))";
        return Finding.wrong(isRight(movement, input, true) ? off + blueFirst : off);
    }

    private int width(boolean tall) {
        return tall ? config.maxSide() * 9 / 16 : config.maxSide();
    }

    private String size(boolean tall) {
        return width(tall) + "x" + width(!tall);
    }

    private Estimate estimate(Movement movement, ModelCard.Input input, boolean blueFirst) {
        int width = width(movement.tall());
        int height = width(!movement.tall());
        Texture texture = new Texture(width + 2 * MARGIN, height + 2 * MARGIN);
        RgbImage from = texture.part(MARGIN, MARGIN, width, height, blueFirst);
        RgbImage to = texture.part(MARGIN - movement.x(), MARGIN - movement.y(), width, height, blueFirst);
        float[] vectors =
                new NetworkFlow(config, model, input).estimate(from, to).vectors();
        int inside = (width - 2 * MARGIN) * (height - 2 * MARGIN);
        double[] x = new double[inside];
        double[] y = new double[inside];
        double sum = 0;
        for (int row = MARGIN, i = 0; row < height - MARGIN; row++) {
            for (int column = MARGIN; column < width - MARGIN; column++, i++) {
                int at = 2 * (row * width + column);
                x[i] = vectors[at];
                y[i] = vectors[at + 1];
                sum += Math.hypot(x[i] - movement.x(), y[i] - movement.y());
            }
        }
        return new Estimate(movement, Median.of(x), Median.of(y), sum / inside);
    }

    /** Whether the vectors would be right with another direction or scale, and perhaps with their axes exchanged. */
    private static Optional<String> otherConvention(List<Estimate> estimates, boolean exchanged) {
        double scaleX = scale(estimates, exchanged ? Estimate::y : Estimate::x, Movement::x);
        double scaleY = scale(estimates, exchanged ? Estimate::x : Estimate::y, Movement::y);
        if (Double.isNaN(scaleX) || Double.isNaN(scaleY)) {
            return Optional.empty();
        }
        List<String> mistakes = new ArrayList<>();
        if (exchanged) {
            mistakes.add("it gives y before x");
        }
        if (scaleX < 0 && scaleY < 0) {
            mistakes.add("it leads from the second image to the first");
        }
        if (Math.abs(Math.abs(scaleX) - 1) > 0.1 || Math.abs(Math.abs(scaleY) - 1) > 0.1) {
            String times = String.format(Locale.ROOT, "%.3g (x) and %.3g (y)", Math.abs(scaleX), Math.abs(scaleY));
            mistakes.add("its vectors are not in pixels but " + times + " times as long");
        }
        return mistakes.isEmpty() ? Optional.empty() : Optional.of(String.join(", and ", mistakes));
    }

    /** How many times as long a component is as it should be, by least squares; NaN where that leaves an error of a pixel. */
    private static double scale(
            List<Estimate> estimates, ToDoubleFunction<Estimate> found, ToDoubleFunction<Movement> wanted) {
        double product = 0;
        double square = 0;
        for (Estimate one : estimates) {
            product += found.applyAsDouble(one) * wanted.applyAsDouble(one.movement);
            square += wanted.applyAsDouble(one.movement) * wanted.applyAsDouble(one.movement);
        }
        double scale = product / square;
        boolean fits = estimates.stream()
                .allMatch(one -> Math.abs(found.applyAsDouble(one) / scale - wanted.applyAsDouble(one.movement)) < 1);
        return fits ? scale : Double.NaN;
    }

    /** Whether the network is right on images of one shape alone. */
    private Optional<String> otherSize(List<Estimate> estimates) {
        for (boolean tall : new boolean[] {false, true}) {
            if (estimates.stream().allMatch(one -> one.isRight() == (one.movement.tall == tall))) {
                return Optional.of(
                        "it is right on images of " + size(tall) + " and not on others; " + Finding.ONE_SIZE);
            }
        }
        return Optional.empty();
    }

    private boolean isRight(Movement movement, ModelCard.Input input, boolean blueFirst) {
        try {
            return estimate(movement, input, blueFirst).isRight();
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_MODEL);
            return false;
        }
    }
}
