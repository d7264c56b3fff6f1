package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.track.Blob;

/**
 * A blob that differs from the background.
 *
 * @param contrast its mean difference, in grey levels
 * @param margin the same relative to the threshold of its place
 * @param outline the share of the edges along its outline that the frame has, and not the background. It is low where something has gone
 * @param thickness the radius of the largest disc in its region
 * @param cut whether it is nearer to the border of the frame than its thickness, and so may go on beyond it
 */
record Candidate(Blob blob, double contrast, double margin, double outline, double thickness, boolean cut) {
    /** Squared Mahalanobis distances from the centre of a blob: well inside it, and half its radius beyond its outline. */
    private static final double INSIDE = 2;

    private static final double ADJACENT = 9;

    /** Whether it is the ring that diffraction draws around another one, or a faint shadow that clings to it. */
    boolean isFringeOf(Candidate other) {
        double distance =
                other.blob.ellipse().distance(blob.ellipse().x(), blob.ellipse().y());
        return contrast < other.contrast && distance < (2 * contrast < other.contrast ? ADJACENT : INSIDE);
    }

    /** The sum of its differences. */
    double volume() {
        return contrast * blob.area();
    }

    Candidate with(Blob other) {
        return new Candidate(other, contrast, margin, outline, thickness, cut);
    }
}
