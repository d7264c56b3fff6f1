package io.flowcut.activities.models.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.models.detector.FaultyResult;
import io.flowcut.activities.models.python.PythonDetector.Loaded;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Makes objects of the results that {@code flowcut_results.py} has encoded, and checks that their masks are in their boxes. Good for one batch. */
final class ModelResults {
    /** Only detections with this confidence are expected to have their masks inside their boxes. */
    private static final double CONFIDENT = 0.5;

    /** A mask is misplaced if more than this share of it is further outside its box than the margin. */
    private static final double OUTSIDE_SHARE = 0.15;

    /** The margin is this many pixels, and this share of a coordinate, to which bfloat16 rounds it. */
    private static final int MARGIN = 2;

    private static final double ROUNDING = 1 / 128.0;

    /** Good models misplace a mask now and then. A batch is faulty if most of its masks are misplaced, and at least so many. */
    private static final int MISPLACED_MASKS = 4;

    private static final String MISPLACED =
            "masks lie partly outside their boxes; do the masks still have the padding of the network's input,"
                    + " or is xyxy not left, top, right and bottom in pixels of the image?";

    private final Loaded model;
    private final FrameSize size;
    private int compared;

    /** The image of each misplaced mask. */
    private final List<Integer> misplaced = new ArrayList<>();

    ModelResults(Loaded model, FrameSize size) {
        this.model = model;
        this.size = size;
    }

    /**
     * The objects of each image, the best first.
     *
     * @throws FaultyResult when most masks are misplaced
     */
    List<List<FrameObject>> process(JsonNode results, Consumer<String> warn) {
        List<List<FrameObject>> all = new ArrayList<>();
        results.forEach(result -> all.add(objects(result, all.size())));
        if (2 * misplaced.size() > compared) {
            if (misplaced.size() >= MISPLACED_MASKS) {
                throw new FaultyResult(model.place() + ": " + MISPLACED, misplaced.getFirst());
            }
            warn.accept(MISPLACED);
        }
        return all;
    }

    private List<FrameObject> objects(JsonNode result, int image) {
        List<FrameObject> objects = new ArrayList<>();
        for (JsonNode found : result.path("objects")) {
            String name = model.classes().get(found.path("classId").asInt());
            Optional<FrameObject> object = result.path("masks").asBoolean() ? mask(found, image) : box(found);
            Identity identity = found.has("trackerId")
                    ? new Identity(0, found.path("trackerId").asInt(), /* whole= */ true)
                    : null;
            object.filter(any -> !name.equals(DetectorCard.UNUSED))
                    .ifPresent(one -> objects.add(one.with(identity, name, null)));
        }
        objects.sort(Comparator.comparingDouble(object -> -object.score()));
        return objects;
    }

    private Optional<FrameObject> mask(JsonNode found, int image) {
        IntBuffer encoded = ByteBuffer.wrap(
                        Base64.getDecoder().decode(found.path("edges").asText()))
                .order(ByteOrder.nativeOrder())
                .asIntBuffer();
        int[] edges = new int[encoded.remaining()];
        encoded.get(edges);
        Rle mask = Rle.ofEdges(size.width(), size.height(), edges);
        double score = found.path("score").asDouble();
        if (score >= CONFIDENT && !isInFractions(found.path("box"))) {
            compared++;
            if (isOutside(mask, pixels(found.path("box"), /* withMargin= */ true))) {
                misplaced.add(image);
            }
        }
        return mask.area() > 0 ? Optional.of(new FrameObject(mask, score)) : Optional.empty();
    }

    private static boolean isInFractions(JsonNode box) {
        return box.valueStream().allMatch(edge -> Math.abs(edge.asDouble() - 0.5) < 1);
    }

    private static boolean isOutside(Rle mask, Box box) {
        if (mask.area() == 0 || mask.box().within(box).equals(mask.box())) {
            return false;
        }
        long inside = box.area() > 0 ? Rle.intersection(mask, Rle.ofBox(box, mask.width(), mask.height())) : 0;
        return inside < (1 - OUTSIDE_SHARE) * mask.area();
    }

    private Optional<FrameObject> box(JsonNode found) {
        return Optional.of(pixels(found.path("box"), /* withMargin= */ false))
                .filter(box -> box.area() > 0)
                .map(box -> FrameObject.ofBox(
                        box, size.width(), size.height(), found.path("score").asDouble()));
    }

    /** The part of a box that is in the image. */
    private Box pixels(JsonNode box, boolean withMargin) {
        int[] sides = new int[4];
        for (int side = 0; side < sides.length; side++) {
            double edge = box.path(side).asDouble();
            double margin = withMargin ? MARGIN + ROUNDING * Math.abs(edge) : 0;
            int length = side % 2 == 0 ? size.width() : size.height();
            sides[side] = (int) Math.rint(Math.clamp(side < 2 ? edge - margin : edge + margin, 0, length));
        }
        return Box.between(sides[0], sides[1], sides[2], sides[3]);
    }
}
