package io.flowcut.activities.models.scene;

import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.scene.SceneImage.Place;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Labels frames with an earlier state of the network, for the steps that follow (self-training). Its confident instances become objects where nobody has
 * labelled. Where it sees objects in the background, or nearly does, lie hard negatives. Among pseudo-labels, the objects that it misses are
 * hard positives: these are many, and a rare kind would seldom be in a crop.
 */
final class SceneTeacher {
    /** The score from which an instance is taught. */
    private static final double CONFIDENT = 0.62;

    /** The score below which it is not even a mistake. */
    private static final double SPECK = 0.1;

    /** Without a complete frame, nothing would correct a false object. It then needs this share of the score of the labelled ones. */
    private static final double ALIKE = 0.9;

    /** The areas of instances that are taught, relative to the smallest and the largest labelled object. */
    private static final double SMALLEST = 0.4;

    private static final double LARGEST = 1.6;

    /** The logit below which a pixel is surely background. */
    private static final float EMPTY = -3;

    /** The IoU from which an instance is the same mistake as one in a labelled frame of its video. */
    private static final double SAME = 0.4;

    /** Pixels along the side of the squares in which hard negatives are looked for, and how many places are drawn. */
    private static final int SQUARE = 16;

    private static final int HARD_PLACES = 256;

    private final Network<Graph> network;
    private final List<SceneImage> given;
    private final boolean complete;
    private final boolean pseudoLabels;
    private final List<Place> missed = new ArrayList<>();
    private final LongSummaryStatistics areas;
    private final Map<String, List<Rle>> mistakes = new HashMap<>();
    private final DoubleSummaryStatistics givenScores = new DoubleSummaryStatistics();

    /** The squares of background by the running sum of how hard they are. */
    private final NavigableMap<Double, Place> squares = new TreeMap<>();

    private record Seen(SceneImage image, List<Detection> instances, Tensor logits) {
        float logit(int x, int y) {
            return logits.values()[y / SceneNetwork.STRIDE * logits.length(3) + x / SceneNetwork.STRIDE];
        }
    }

    private record Detection(Rle mask, double score, int category) {}

    /**
     * @param network a {@link SceneGraph} with the foreground, for frames that are resized already
     * @param complete whether one of the given frames is
     * @param pseudoLabels whether the given frames have labels that no person has checked
     */
    SceneTeacher(Network<Graph> network, List<SceneImage> given, boolean complete, boolean pseudoLabels) {
        this.pseudoLabels = pseudoLabels;
        this.network = network;
        this.given = given;
        this.complete = complete;
        areas = SceneImage.areas(given);
    }

    /** Called once. The images stay as they are. */
    SceneCrops.Lesson process(List<SceneImage> unlabelled) {
        List<Seen> labelled = given.stream().map(this::look).toList();
        labelled.forEach(this::compare);
        return new SceneCrops.Lesson(
                labelled.stream()
                        .map(seen -> label(seen, SceneImage.UNLABELLED))
                        .toList(),
                unlabelled.stream()
                        .map(this::look)
                        .map(seen -> label(seen, SceneImage.BACKGROUND))
                        .toList(),
                hardPlaces(),
                missed);
    }

    private Seen look(SceneImage image) {
        List<Tensor> outputs =
                network.run("a frame", graph -> graph.run(image.rgb(), 1, image.height(), image.width(), 3));
        Tensor classes = outputs.get(2);
        List<Detection> instances = new ArrayList<>();
        LabelMasks.of(outputs, 0, SPECK, image.width(), image.height()).forEach((index, object) -> {
            int category = Tensor.argmax(classes.values(), index * classes.length(2), classes.length(2));
            instances.add(new Detection(object.mask(), object.score(), category));
        });
        return new Seen(image.copy(), instances, outputs.get(3));
    }

    private void compare(Seen seen) {
        SceneImage image = seen.image();
        if (pseudoLabels) {
            image.places()
                    .filter(place -> seen.instances().stream()
                            .noneMatch(one -> one.score() >= CONFIDENT
                                    && isSame(one.mask(), place.object().mask())))
                    .forEach(missed::add);
        }
        for (Detection one : seen.instances()) {
            if (image.share(one.mask(), owner -> owner > 0) > 0.5) {
                givenScores.accept(one.score());
            } else if (image.share(one.mask(), owner -> owner == SceneImage.BACKGROUND) > 0.5) {
                mistakes.computeIfAbsent(image.video(), any -> new ArrayList<>())
                        .add(one.mask());
            }
        }
    }

    private static boolean isSame(Rle one, Rle other) {
        return one.mostIou(other) > SAME && one.iou(other) > SAME;
    }

    /** @param empty what unlabelled pixels become in which the teacher sees nothing, if a complete frame has taught it */
    private SceneImage label(Seen seen, short empty) {
        SceneImage image = seen.image();
        double least = complete ? CONFIDENT : Math.max(CONFIDENT, ALIKE * givenScores.getAverage());
        List<Detection> open = new ArrayList<>(seen.instances());
        open.removeIf(one ->
                image.share(one.mask(), owner -> owner == SceneImage.UNLABELLED || owner == SceneImage.DOUBTFUL) < 0.8);
        for (Detection one : open) {
            Rle mask = one.mask();
            if (mistakes.getOrDefault(image.video(), List.of()).stream().anyMatch(wrong -> isSame(wrong, mask))) {
                image.paint(mask, SceneImage.BACKGROUND);
            } else if (one.score() >= least
                    && mask.area() > SMALLEST * areas.getMin()
                    && mask.area() < LARGEST * areas.getMax()) {
                image.add(mask, one.category());
            }
        }
        for (int i = 0; complete && i < image.owners().length; i++) {
            if (image.owners()[i] == SceneImage.UNLABELLED) {
                boolean nothing = seen.logit(i % image.width(), i / image.width()) < EMPTY;
                image.owners()[i] = nothing ? empty : SceneImage.IGNORED;
            }
        }
        for (int top = 0; top < image.height(); top += SQUARE) {
            for (int left = 0; left < image.width(); left += SQUARE) {
                weigh(seen, new Box(left, top, SQUARE, SQUARE).within(new Box(0, 0, image.width(), image.height())));
            }
        }
        return image;
    }

    /** A square of background is as hard as the square of its highest probability of foreground. */
    private void weigh(Seen seen, Box square) {
        // Beside a pseudo-label, the teacher may be right.
        Box around = square.grown(SceneImage.VICINITY, SceneImage.VICINITY);
        if (pseudoLabels
                && seen.image().objects().stream()
                        .anyMatch(object -> object.mask().box().meets(around))) {
            return;
        }
        float highest = Float.NEGATIVE_INFINITY;
        for (int y = square.top(); y < square.bottom(); y++) {
            for (int x = square.left(); x < square.right(); x++) {
                int owner = seen.image().owner(x, y);
                if (owner > 0 || owner == SceneImage.IGNORED || owner == SceneImage.DOUBTFUL) {
                    return;
                }
                highest = Math.max(highest, seen.logit(x, y));
            }
        }
        double before = squares.isEmpty() ? 0 : squares.lastKey();
        squares.putIfAbsent(before + Math.pow(1 + Math.exp(-highest), -2), Place.of(seen.image(), square, 0));
    }

    private List<Place> hardPlaces() {
        return IntStream.range(0, squares.isEmpty() ? 0 : HARD_PLACES)
                .mapToObj(i -> squares.ceilingEntry(squares.lastKey() * (i + 0.5) / HARD_PLACES)
                        .getValue())
                .toList();
    }
}
