package io.flowcut.activities.models.scene;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.models.scene.SceneImage.Instance;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.FrameObject;
import java.util.List;
import java.util.stream.Collectors;

/**
 * How the network sees the frames of a scene.
 *
 * @param scale the factor by which they are resized
 * @param mean red, green and blue, which are subtracted
 * @param contrast the levels that they are then divided by
 * @param smallCells the area below which an instance loses score
 */
record SceneView(double scale, float[] mean, double contrast, double smallCells) {
    /** Frames are enlarged at most by this factor, and only up to so many pixels. */
    private static final double LARGEST_SCALE = 2;

    private static final double ENLARGED_PIXELS = 1 << 20;

    /** Long objects count as larger than their area, so that the network sees their centre from both ends. */
    private static final double LONGEST = 2.75;

    /** Nine objects in ten are seen at no more than this multiple of the chosen size. */
    private static final double LARGEST = 1.75;

    /** An instance is small below this share of the median area in the class with the smallest objects. */
    private static final double SMALL = 0.5;

    /** The scale at which the objects of some frames have a size, which is about the root of their area. */
    static double scale(List<WholeFrame> frames, int objectSize) {
        double[] sizes = frames.stream()
                .flatMapToDouble(frame -> frame.objects().stream()
                        .map(FrameObject::mask)
                        .mapToDouble(mask -> {
                            double length =
                                    Math.hypot(mask.box().width(), mask.box().height());
                            return Math.max(Math.sqrt((double) mask.area()), length / LONGEST)
                                    * frame.width()
                                    / mask.width();
                        }))
                .sorted()
                .toArray();
        double size = Math.max(sizes[sizes.length / 2], sizes[sizes.length * 9 / 10] / LARGEST);
        double room = Math.sqrt(
                ENLARGED_PIXELS / frames.get(0).width() / frames.get(0).height());
        return Math.min(objectSize / size, Math.max(1, Math.min(LARGEST_SCALE, room)));
    }

    /** The contrast is that of the whole images or that of their objects, whichever is higher. */
    static SceneView of(double scale, List<SceneImage> images) {
        double[] sums = new double[3];
        long count = 0;
        for (SceneImage image : images) {
            for (int i = 0; i < image.rgb().length; i++) {
                sums[i % 3] += image.rgb()[i] & 0xff;
            }
            count += image.owners().length;
        }
        float[] mean = {(float) (sums[0] / count), (float) (sums[1] / count), (float) (sums[2] / count)};
        double all = 0;
        double objects = 0;
        for (SceneImage image : images) {
            for (int i = 0; i < image.rgb().length; i++) {
                double difference = (image.rgb()[i] & 0xff) - mean[i % 3];
                all += difference * difference;
                objects += image.owners()[i / 3] > 0 ? difference * difference : 0;
            }
        }

        double contrast = Math.sqrt(Math.max(
                        all / count,
                        objects / Math.max(1, SceneImage.areas(images).getSum()))
                / 3);
        double usual = images.stream()
                .flatMap(image -> image.objects().stream())
                .collect(Collectors.groupingBy(Instance::category))
                .values()
                .stream()
                .mapToDouble(own -> Median.of(own.stream()
                        .mapToDouble(object -> (double) object.mask().area())
                        .toArray()))
                .min()
                .orElseThrow();
        return new SceneView(
                scale, mean, Math.max(1, contrast), SMALL * usual / SceneNetwork.STRIDE / SceneNetwork.STRIDE);
    }

    /** This view for frames that are resized already. */
    SceneView resized() {
        return new SceneView(1, mean, contrast, smallCells);
    }
}
