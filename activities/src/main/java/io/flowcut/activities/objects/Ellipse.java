package io.flowcut.activities.objects;

/**
 * The place and shape of some pixels: their mean, and their covariance by its axes.
 *
 * @param major the variance along the longer axis
 * @param minor the variance across it
 * @param cos with {@code sin} the direction of the longer axis
 */
public record Ellipse(double x, double y, double major, double minor, double cos, double sin) {
    /** Sums over weighted pixels. */
    public static final class Moments {
        private double weight;
        private double sumX;
        private double sumY;
        private double sumXx;
        private double sumXy;
        private double sumYy;

        public void add(double x, double y, double share) {
            weight += share;
            sumX += share * x;
            sumY += share * y;
            sumXx += share * x * x;
            sumXy += share * x * y;
            sumYy += share * y * y;
        }

        public double weight() {
            return weight;
        }

        /** A pixel is added to both variances, so that a line has a width. */
        public Ellipse ellipse() {
            return ellipse(1);
        }

        private Ellipse ellipse(double added) {
            double x = sumX / weight;
            double y = sumY / weight;
            return of(x, y, sumXx / weight - x * x + added, sumXy / weight - x * y, sumYy / weight - y * y + added);
        }
    }

    /** Of a mask that is not empty, whose pixels are squares: the first one has its centre at (0.5, 0.5). */
    public static Ellipse of(Rle mask) {
        return mask.ellipse();
    }

    static Ellipse fitted(Rle mask) {
        Moments sums = new Moments();
        mask.forEachColumnRun((x, top, length) -> {
            sums.add(x + 0.5, top + length / 2.0, length);
            sums.sumXx += length / 12.0;
            sums.sumYy += (double) length * length * length / 12;
        });
        return sums.ellipse(0);
    }

    private static Ellipse of(double x, double y, double xx, double xy, double yy) {
        double angle = Math.atan2(2 * xy, xx - yy) / 2;
        double spread = Math.hypot((xx - yy) / 2, xy);
        return new Ellipse(x, y, (xx + yy) / 2 + spread, (xx + yy) / 2 - spread, Math.cos(angle), Math.sin(angle));
    }

    /** The square of the Mahalanobis distance of a point; about 4 on the outline. */
    public double distance(double pointX, double pointY) {
        double along = (pointX - x) * cos + (pointY - y) * sin;
        double across = (pointY - y) * cos - (pointX - x) * sin;
        return along * along / major + across * across / minor;
    }

    /** The distance between the centres, in pixels. */
    public double apart(Ellipse other) {
        return Math.hypot(x - other.x, y - other.y);
    }

    /** The square of the Mahalanobis distance between the centres, by the mean of both shapes; about 16 where the outlines touch. */
    public double separation(Ellipse other) {
        double across = other.x - x;
        double down = other.y - y;
        double xx = (xx() + other.xx()) / 2;
        double xy = (xy() + other.xy()) / 2;
        double yy = (yy() + other.yy()) / 2;
        return (yy * across * across - 2 * xy * across * down + xx * down * down) / (xx * yy - xy * xy);
    }

    public Ellipse moved(double across, double down) {
        return new Ellipse(x + across, y + down, major, minor, cos, sin);
    }

    public Ellipse scaled(double across, double down) {
        return across == down
                ? new Ellipse(x * down, y * down, major * down * down, minor * down * down, cos, sin)
                : of(x * across, y * down, xx() * across * across, xy() * across * down, yy() * down * down);
    }

    /** The direction of the longer axis, from -90 to 90: clockwise from the horizontal, since y goes down. NaN for a circle. */
    public double degrees() {
        return major - minor < 1e-6 * major ? Double.NaN : Math.rint(100 * Math.toDegrees(Math.atan2(sin, cos))) / 100;
    }

    /** This ellipse at the place of another one, and turned half way to it. */
    public Ellipse following(Ellipse other) {
        Ellipse both = of(other.x, other.y, xx() + other.xx(), xy() + other.xy(), yy() + other.yy());
        return new Ellipse(other.x, other.y, major, minor, both.cos, both.sin);
    }

    /** This ellipse with axes half way to those of another one. */
    public Ellipse shapedLike(Ellipse other) {
        return new Ellipse(x, y, (major + other.major) / 2, (minor + other.minor) / 2, cos, sin);
    }

    private double xx() {
        return major * cos * cos + minor * sin * sin;
    }

    private double xy() {
        return (major - minor) * cos * sin;
    }

    private double yy() {
        return major * sin * sin + minor * cos * cos;
    }
}
