package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.track.Blob;
import java.util.Comparator;
import java.util.List;

/**
 * What subtraction finds in one frame of a sample, in the numbers that a {@link Verdict} judges.
 *
 * @param changed the pixels that differ from the background
 * @param explained those of them in or beside a blob
 * @param residue the difference that 2% of the other pixels exceed
 * @param coherent the volumes of the blobs, each weighted by how much it differs from the ground in one direction of colour
 */
record Evidence(List<Candidate> candidates, int changed, int explained, int residue, double coherent) {
    /** Pixels beside a blob that count as explained by it, or the thickness of the blobs if that is more. Their shadows and limbs lie there. */
    private static final int BESIDE = 3;

    /** Of the frames of a sample, but for one in twelve, which a hand or a flash may disturb. */
    static List<Evidence> of(Sample sample, Background background, Levels levels) {
        Subtraction subtraction = new Subtraction(background, levels, Examples.NONE);
        return sample.frames().stream()
                .map(subtraction::compare)
                .map(compared -> of(compared, subtraction.candidates(compared), levels))
                .sorted(Comparator.comparingInt(Evidence::changed))
                .limit(sample.frames().size() - sample.frames().size() / 12)
                .toList();
    }

    private static Evidence of(Subtraction.Compared compared, List<Candidate> candidates, Levels levels) {
        Plane difference = compared.frame().smoothDifference(compared.background());
        Plane objects = Plane.empty(difference.width(), difference.height());
        double coherent = 0;
        for (Candidate one : candidates) {
            one.blob().paint(objects, 1);
            coherent += one.volume() * coherence(one.blob(), compared.background());
        }
        double volume = candidates.stream().mapToDouble(Candidate::volume).sum();
        double thickness = candidates.stream()
                .mapToDouble(one -> one.thickness() * one.volume() / volume)
                .sum();
        Plane near = objects.dilated(Math.max(BESIDE, (int) (thickness * 0.7)));
        Plane faint = difference
                .above(levels.faint())
                .and(compared.frame().difference(compared.background()).above(levels.faint()));
        int residue = difference.quantile(0.98, near.outside());
        return new Evidence(candidates, (int) faint.sum(faint), (int) faint.sum(near), residue, coherent);
    }

    /** The length of a blob's mean difference from the background, relative to the mean length of its differences. */
    private static double coherence(Blob blob, PlanarImage background) {
        int width = background.size().width();
        double lengths = 0;
        for (int i = 0; i < blob.area(); i++) {
            int squares = 0;
            for (int channel = 0; channel < background.channels(); channel++) {
                int difference =
                        blob.colour(i, channel) - background.plane(channel).at(blob.y(i) * width + blob.x(i));
                squares += difference * difference;
            }
            lengths += Math.sqrt((double) squares / background.channels());
        }
        return PlanarImage.length(background.offset(blob)) * blob.area() / Math.max(1, lengths);
    }

    double pixels() {
        return candidates.stream().mapToDouble(one -> one.blob().area()).sum();
    }
}
