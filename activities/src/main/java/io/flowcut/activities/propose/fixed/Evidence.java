package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.track.Blob;
import java.util.List;

/**
 * What subtraction finds in one frame of a sample, in the numbers that {@link FixedCamera} judges.
 *
 * @param changed the pixels that differ from the background
 * @param explained those of them in or beside a blob
 * @param residue the difference that 2% of the other pixels exceed
 * @param differences their sum over the blobs
 * @param coherent the pixels of the blobs, each weighted by how much its blob differs from the ground in one direction of colour
 */
record Evidence(List<Blob> blobs, int changed, int explained, int residue, double differences, double coherent) {
    /** Pixels beside a blob that count as explained by it. */
    private static final int BESIDE = 3;

    static Evidence of(Subtraction.Found found, Levels levels) {
        Plane difference = found.difference();
        Plane objects = Plane.empty(difference.width(), difference.height());
        double differences = 0;
        double coherent = 0;
        for (Blob blob : found.blobs()) {
            blob.paint(objects, 1);
            differences += blob.sum(difference);
            coherent += blob.area() * coherence(blob, found.background());
        }
        Plane near = objects.dilated(BESIDE);
        Plane faint = difference.above(levels.faint());
        int changed = 0;
        int explained = 0;
        for (int i = 0; i < near.values().length; i++) {
            changed += faint.at(i);
            explained += faint.at(i) & near.at(i);
        }
        int residue = difference.quantile(0.98, near.inverted().above(254));
        return new Evidence(found.blobs(), changed, explained, residue, differences, coherent);
    }

    /** The length of a blob's mean difference from the background, relative to the mean length of its differences. */
    private static double coherence(Blob blob, PlanarImage background) {
        int width = background.size().width();
        double lengths = 0;
        for (int i = 0; i < blob.area(); i++) {
            int squares = 0;
            for (int channel = 0; channel < PlanarImage.CHANNELS; channel++) {
                int difference =
                        blob.colour(i, channel) - background.plane(channel).at(blob.y(i) * width + blob.x(i));
                squares += difference * difference;
            }
            lengths += Math.sqrt(squares);
        }
        return PlanarImage.length(background.offset(blob)) * blob.area() / Math.max(1, lengths);
    }

    double pixels() {
        return blobs.stream().mapToDouble(Blob::area).sum();
    }
}
