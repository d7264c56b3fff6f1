package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.objects.Ellipse;

/**
 * What is known of an object at the moment at which it was last seen.
 *
 * @param whole its ellipse when it was last alone
 * @param area its recent area when alone
 * @param colour its mean colour when alone
 * @param variance that of its colours
 * @param speedX pixels a frame
 */
record Body(
        Ellipse ellipse, Ellipse whole, double area, double[] colour, double variance, double speedX, double speedY) {
    /** The variance of colours that light alone causes. */
    private static final double LEAST_VARIANCE = 100;

    /** The shares of the last speed and of the last step in the next speed. Their sum is below 1, since animals stop suddenly. */
    private static final double INERTIA = 0.4;

    private static final double STEP = 0.55;

    static Body of(Blob blob) {
        double[] colour = blob.meanColour();
        double variance = 0;
        for (int i = 0; i < blob.area(); i++) {
            variance += blob.colourDistance(i, colour) / blob.area();
        }
        return new Body(blob.ellipse(), blob.ellipse(), blob.area(), colour, variance + LEAST_VARIANCE, 0, 0);
    }

    /** Where it should be in the next frame. */
    Ellipse expected() {
        return ellipse.moved(speedX, speedY);
    }

    /** The body after it was seen again, so many frames later. */
    Body seen(BlobDivision.Part part, boolean alone, int frames) {
        Blob blob = part.pixels();
        Ellipse now = part.ellipse();
        double across = INERTIA * speedX + STEP * (now.x() - ellipse.x()) / frames;
        double down = INERTIA * speedY + STEP * (now.y() - ellipse.y()) / frames;
        if (alone) {
            Body fresh = of(blob);
            return new Body(now, now, 0.8 * area + 0.2 * blob.area(), fresh.colour, fresh.variance, across, down);
        }
        return new Body(now.shapedLike(blob.ellipse()).shapedLike(whole), whole, area, colour, variance, across, down);
    }

    /** The same, expected as one of the parts that a blob turns out to have. */
    Body expectedAs(Body part) {
        Ellipse before = part.ellipse.moved(-speedX, -speedY);
        return new Body(before, part.whole, Math.min(area, part.area), part.colour, part.variance, speedX, speedY);
    }

    Body stopped() {
        return new Body(ellipse, whole, area, colour, variance, 0, 0);
    }
}
