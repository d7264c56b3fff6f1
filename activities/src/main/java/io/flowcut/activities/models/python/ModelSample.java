package io.flowcut.activities.models.python;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.video.Box;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * One image with what a model in Python found in it, and the files outside its digest that it had read by then.
 *
 * @param files the SHA-256 of each, by its path
 * @param masks whether the objects have masks, and not only boxes
 */
record ModelSample(
        List<String> words,
        String device,
        Map<String, String> files,
        RgbImage image,
        List<Found> objects,
        boolean masks) {
    /** By how much a score may differ between two runs on a GPU. An edge of a box may differ by a pixel. */
    private static final double SCORE_NOISE = 0.01;

    /** Another device may compute in another precision, so it may differ by this many times as much. */
    private static final int OTHER_DEVICE = 5;

    record Found(String category, double score, Box box, long area) {
        static Found of(FrameObject object) {
            return new Found(
                    String.valueOf(object.category()),
                    object.score(),
                    object.mask().box(),
                    object.mask().area());
        }

        boolean matches(Found other, int slack) {
            return category.equals(other.category)
                    && Math.abs(score - other.score) <= slack * SCORE_NOISE
                    && holds(box.grown(slack, slack), other.box)
                    && holds(other.box.grown(slack, slack), box)
                    && Math.abs(area - other.area) <= (long) slack * (box.width() + box.height());
        }

        private static boolean holds(Box outer, Box inner) {
            return inner.within(outer).equals(inner);
        }
    }

    /** Takes the image of a batch that has the most confident object. */
    static ModelSample of(PythonDetector model, List<RgbImage> images, List<List<FrameObject>> results) {
        List<List<Found>> found = results.stream().map(ModelSample::summarise).toList();
        int best = IntStream.range(0, images.size())
                .reduce((one, other) -> bestScore(found.get(other)) > bestScore(found.get(one)) ? other : one)
                .orElseThrow();
        Map<String, String> files = new TreeMap<>();
        model.outsideFiles().forEach(file -> digest(file).ifPresent(digest -> files.put(file, digest)));
        boolean masks = results.get(best).stream().noneMatch(FrameObject::boxOnly);
        return new ModelSample(model.words(), model.device(), files, images.get(best), found.get(best), masks);
    }

    private static List<Found> summarise(List<FrameObject> objects) {
        return objects.stream().map(Found::of).toList();
    }

    private static double bestScore(List<Found> objects) {
        return objects.stream().mapToDouble(Found::score).max().orElse(0);
    }

    /** Empty for a file that this machine lacks, as when the model has run on another one. */
    private static Optional<String> digest(String file) {
        try {
            return new File(file).isFile() ? Optional.of(Sha256.of(Path.of(file))) : Optional.empty();
        } catch (IOException e) {
            LoggerFactory.getLogger(ModelSample.class).info("{} is not compared: {}", file, e.toString());
            return Optional.empty();
        }
    }

    /** One of the files whose content is another one now. */
    Optional<String> changedFile() {
        return files.keySet().stream()
                .filter(file ->
                        digest(file).filter(now -> !now.equals(files.get(file))).isPresent())
                .findFirst();
    }

    /** Runs a model on the image, and tells whether it finds the same, apart from the last digits. */
    boolean isRepeatedBy(PythonDetector model) {
        List<Found> now = summarise(model.detectAll(List.of(image)).get(0));
        int slack = model.device().replaceAll(":.*", "").equals(device.replaceAll(":.*", "")) ? 1 : OTHER_DEVICE;
        return areAmong(objects, now, slack) && areAmong(now, objects, slack);
    }

    /** The weaker objects are left out, since the last digits decide which of them pass a model's threshold and its suppression. */
    private static boolean areAmong(List<Found> some, List<Found> others, int slack) {
        double weak = bestScore(some) / 2;
        return some.stream()
                .filter(one -> one.score() >= weak)
                .allMatch(one -> others.stream().anyMatch(other -> one.matches(other, slack)));
    }
}
