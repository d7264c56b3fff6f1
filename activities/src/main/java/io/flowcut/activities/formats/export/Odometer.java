package io.flowcut.activities.formats.export;

/**
 * Adds up the distance that an object travels. The centroid of a mask jitters, and over a long rest these steps add up to more than the walk. So
 * where the centroid stays near one place for many steps, only the straight line from its arrival to its departure counts. A slow walk is a row of
 * such stays, and keeps its length; a smallest speed would lose it, and smoothing would cut the corners of a fast one.
 */
final class Odometer {
    /** A stay of fewer steps counts in full. A cell that wanders by a pixel a frame seldom stays so long. */
    private static final int REST_STEPS = 20;

    /** Near is within so many pixels of the mean position of a stay. */
    private static final double NEAR_PIXELS = 1.5;

    /** Or within this share of the root of the area, since large masks jitter more. */
    private static final double NEAR_SHARE = 0.05;

    private double beforeStay;
    private Position arrival;
    private Position now;
    private int steps;
    private double path;
    private double sumX;
    private double sumY;

    Odometer(Position first) {
        arrival = first;
        now = first;
        jumpTo(first);
    }

    /** Goes on from a position, without the way to it. */
    void jumpTo(Position position) {
        beforeStay = distance();
        arrival = position;
        now = position;
        steps = 0;
        path = 0;
        sumX = position.pixels().x();
        sumY = position.pixels().y();
    }

    void moveTo(Position position) {
        double x = position.pixels().x();
        double y = position.pixels().y();
        path += position.shape().apart(now.shape());
        now = position;
        steps++;
        double near = Math.max(
                NEAR_PIXELS, NEAR_SHARE * Math.sqrt((double) position.mask().area()));
        if (Math.hypot(x - sumX / steps, y - sumY / steps) > near) {
            jumpTo(position);
        } else {
            sumX += x;
            sumY += y;
        }
    }

    /** In the video's unit. */
    double distance() {
        return beforeStay + (steps < REST_STEPS ? path : now.shape().apart(arrival.shape()));
    }
}
