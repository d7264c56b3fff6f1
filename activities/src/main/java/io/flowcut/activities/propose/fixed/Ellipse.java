package io.flowcut.activities.propose.fixed;

/**
 * The place and shape of some pixels: their mean, and their covariance by its axes.
 *
 * @param major the variance along the longer axis
 * @param minor the variance across it
 * @param cos with {@code sin} the direction of the longer axis
 */
record Ellipse(double x, double y, double major, double minor, double cos, double sin) {
    /** Sums over weighted pixels. */
    static final class Moments {
        private double weight;
        private double sumX;
        private double sumY;
        private double sumXx;
        private double sumXy;
        private double sumYy;

        void add(double x, double y, double share) {
            weight += share;
            sumX += share * x;
            sumY += share * y;
            sumXx += share * x * x;
            sumXy += share * x * y;
            sumYy += share * y * y;
        }

        double weight() {
            return weight;
        }

        /** A pixel is added to both variances, so that a line has a width. */
        Ellipse ellipse() {
            double x = sumX / weight;
            double y = sumY / weight;
            return of(x, y, sumXx / weight - x * x + 1, sumXy / weight - x * y, sumYy / weight - y * y + 1);
        }
    }

    private static Ellipse of(double x, double y, double xx, double xy, double yy) {
        double angle = Math.atan2(2 * xy, xx - yy) / 2;
        double spread = Math.hypot((xx - yy) / 2, xy);
        return new Ellipse(x, y, (xx + yy) / 2 + spread, (xx + yy) / 2 - spread, Math.cos(angle), Math.sin(angle));
    }

    /** The square of the Mahalanobis distance of a point; about 4 on the outline. */
    double distance(double pointX, double pointY) {
        double along = (pointX - x) * cos + (pointY - y) * sin;
        double across = (pointY - y) * cos - (pointX - x) * sin;
        return along * along / major + across * across / minor;
    }

    /** The distance between the centres, in pixels. */
    double apart(Ellipse other) {
        return Math.hypot(x - other.x, y - other.y);
    }

    Ellipse moved(double across, double down) {
        return new Ellipse(x + across, y + down, major, minor, cos, sin);
    }

    /** The same shape at the place of another one, and turned half way to it. */
    Ellipse following(Ellipse other) {
        Ellipse both = of(other.x, other.y, xx() + other.xx(), xy() + other.xy(), yy() + other.yy());
        return new Ellipse(other.x, other.y, major, minor, both.cos, both.sin);
    }

    /** The same with axes half way to those of another one. */
    Ellipse shapedLike(Ellipse other) {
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
