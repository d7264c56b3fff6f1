package io.flowcut.worker.demo;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.image.RgbImage;
import java.util.ArrayList;
import java.util.List;

/**
 * A generated recording with exact ground truth: mice that run, rest and touch in an arena, seen from above by a fixed
 * camera. All clips of one size show the same set-up, so a model of the scene fits them all.
 */
final class MiceClip {
    /** Lengths are pixels of a frame whose shorter side is this long, and speeds are such pixels a frame. */
    private static final double SHORTER_SIDE = 240;

    private static final double WALL = 16;
    /** No part of a mouse is further from its centre. */
    private static final double REACH = 20;
    /** Mice whose centres are nearer push each other away, so they touch but never hide each other. */
    private static final double NEAREST = 24;

    private static final double RADIANS_A_FRAME = 0.2;

    /** A disc of a mouse's body, measured from its centre. */
    private record Disc(double ahead, double aside, double radius) {}

    private static final List<Disc> BODY = List.of(
            new Disc(-8, 0, 9.5),
            new Disc(-3, 0, 9.5),
            new Disc(2, 0, 8),
            new Disc(10, 0, 5.5),
            new Disc(15, 0, 3),
            new Disc(9, -6, 3),
            new Disc(9, 6, 3));

    private record Pose(double x, double y, double heading) {}

    private final double zoom;
    private final double width;
    private final double height;
    private final FloatImage arena;
    private final SeededRandom random;
    private final List<List<Pose>> posesByFrame = new ArrayList<>();

    MiceClip(DemoClip.Options options) {
        zoom = Math.min(options.width(), options.height()) / SHORTER_SIDE;
        width = options.width() / zoom;
        height = options.height() / zoom;
        arena = new FloatImage(options.width(), options.height());
        random = new SeededRandom(options.seed());
        paintArena();
        List<Mouse> mice = new ArrayList<>();
        for (int k = 0; k < options.objects(); k++) {
            mice.add(new Mouse());
        }
        for (int t = 0; t < options.frames(); t++) {
            mice.forEach(mouse -> mouse.step(mice));
            posesByFrame.add(mice.stream().map(Mouse::pose).toList());
        }
    }

    /** Renders frame {@code t}, from 0. */
    DemoClip.Frame frame(int t) {
        FloatImage image =
                new FloatImage(arena.width(), arena.height(), arena.values().clone());
        byte[] labels = new byte[arena.width() * arena.height()];
        List<Pose> poses = posesByFrame.get(t);
        for (int k = 0; k < poses.size(); k++) {
            paintMouse(poses.get(k), k + 1, image, labels);
        }
        byte[] pixels = new byte[image.values().length];
        for (int at = 0; at < pixels.length; at++) {
            pixels[at] = (byte) Math.round(image.values()[at]);
        }
        return new DemoClip.Frame(new RgbImage(image.width(), image.height(), pixels), labels);
    }

    private void paintArena() {
        float[] floor = {205, 200, 190};
        // A plain wall would be cropped as bars.
        float[][] stripes = {{116, 120, 126}, {150, 154, 160}};
        for (int row = 0; row < arena.height(); row++) {
            for (int column = 0; column < arena.width(); column++) {
                double x = column / zoom;
                double y = row / zoom;
                boolean inside = x >= WALL && x < width - WALL && y >= WALL && y < height - WALL;
                arena.blend(column, row, 1, inside ? floor : stripes[(int) ((x + y) / WALL) % 2]);
            }
        }
    }

    private void paintMouse(Pose pose, int label, FloatImage image, byte[] labels) {
        float[] fur = {40 + 25 * (label % 3), 50, 45};
        double cos = StrictMath.cos(pose.heading());
        double sin = StrictMath.sin(pose.heading());
        for (int row = (int) ((pose.y() - REACH) * zoom); row <= (pose.y() + REACH) * zoom; row++) {
            for (int column = (int) ((pose.x() - REACH) * zoom); column <= (pose.x() + REACH) * zoom; column++) {
                double dx = column / zoom - pose.x();
                double dy = row / zoom - pose.y();
                double opacity = opacity(dx * cos + dy * sin, dy * cos - dx * sin);
                image.blend(column, row, opacity, fur);
                if (opacity >= 0.5) {
                    labels[row * image.width() + column] = (byte) label;
                }
            }
        }
    }

    private double opacity(double ahead, double aside) {
        double opacity = 0;
        for (Disc disc : BODY) {
            double depth = disc.radius() - StrictMath.hypot(ahead - disc.ahead(), aside - disc.aside());
            opacity = Math.max(opacity, 0.5 + depth * zoom);
        }
        return Math.min(1, opacity);
    }

    /** Runs to one random place after another, and rests a moment at each. */
    private final class Mouse {
        private double x = anywhere(width);
        private double y = anywhere(height);
        private double goalX = anywhere(width);
        private double goalY = anywhere(height);
        private double heading = StrictMath.atan2(goalY - y, goalX - x);
        private final double speed = random.uniform(3, 5);
        private int restingFrames;

        Pose pose() {
            return new Pose(x, y, heading);
        }

        void step(List<Mouse> all) {
            if (restingFrames > 0) {
                restingFrames--;
                return;
            }
            double turn = StrictMath.IEEEremainder(StrictMath.atan2(goalY - y, goalX - x) - heading, 2 * Math.PI);
            heading += Math.max(-RADIANS_A_FRAME, Math.min(RADIANS_A_FRAME, turn));
            x += speed * StrictMath.cos(heading);
            y += speed * StrictMath.sin(heading);
            all.forEach(this::giveWayTo);
            x = onFloor(x, width);
            y = onFloor(y, height);
            // It would circle for ever around a goal inside its tightest turn.
            if (StrictMath.hypot(goalX - x, goalY - y) <= speed / RADIANS_A_FRAME) {
                goalX = anywhere(width);
                goalY = anywhere(height);
                restingFrames = random.integer(8);
            }
        }

        private void giveWayTo(Mouse other) {
            double distance = StrictMath.hypot(x - other.x, y - other.y);
            if (distance > 0 && distance < NEAREST) {
                x = other.x + (x - other.x) * NEAREST / distance;
                y = other.y + (y - other.y) * NEAREST / distance;
            }
        }

        private double anywhere(double side) {
            return random.uniform(WALL + REACH, side - WALL - REACH);
        }

        private static double onFloor(double position, double side) {
            return Math.max(WALL + REACH, Math.min(side - WALL - REACH, position));
        }
    }
}
