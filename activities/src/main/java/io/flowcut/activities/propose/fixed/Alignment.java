package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.global.opencv_video;
import org.bytedeco.opencv.opencv_core.Mat;

/** Finds the pose of frames towards a reference, for a camera that trembles or is knocked. Masks keep the coordinates of their own frame. Not thread-safe. */
final class Alignment {
    private static final int MOST_CORNERS = 60;

    /** Corners lie so far apart, relative to the longer side, that those of one object are too few to pass for the camera. */
    private static final double SPACING = 1 / 16.0;

    private static final int FEWEST_CORNERS = 10;

    /** Pixels by which the shift of a corner may differ from the camera's. */
    private static final double AGREEMENT = 0.7;

    /** A smaller shift, in pixels, changes less than the interpolation would. */
    private static final double LEAST_SHIFT = 0.3;

    /** The radius of the patch around a corner in which the last pose is checked. */
    private static final int PATCH = 4;

    private final Plane reference;
    private final float[] corners;

    /** That of the last frame. */
    private Pose pose = Pose.SAME;

    Alignment(PlanarImage image) {
        reference = image.green();
        try (Mat mat = reference.mat();
                Mat found = new Mat()) {
            double spacing = SPACING * Math.max(reference.width(), reference.height());
            opencv_imgproc.goodFeaturesToTrack(mat, found, MOST_CORNERS, 0.005, spacing);
            corners = found.empty() ? new float[0] : PlaneFilter.floats(found);
        }
    }

    /** The pose of the next frame. It stays that of the last one unless most corners agree on another. */
    Pose of(PlanarImage frame) {
        if (corners.length / 2 >= FEWEST_CORNERS) {
            double gain = Light.gain(frame.green(), reference);
            if (!holds(frame.green(), gain)) {
                pose = agreedOn(follow(frame.green().times(gain)))
                        .map(found -> found.apart(Pose.SAME, frame.size()) < LEAST_SHIFT ? Pose.SAME : found)
                        .filter(found -> found.apart(pose, frame.size()) > LEAST_SHIFT)
                        .orElse(pose);
            }
        }
        return pose;
    }

    /** Whether most corners are where the last pose has them. This spares nearly all frames the search. */
    private boolean holds(Plane frame, double gain) {
        int inPlace = 0;
        for (int i = 0; i < corners.length && inPlace <= corners.length / 4; i += 2) {
            inPlace += shiftAt((int) corners[i], (int) corners[i + 1], frame, gain) < LEAST_SHIFT ? 1 : 0;
        }
        return inPlace > corners.length / 4;
    }

    /** The length of one step of gradient descent, which is about the shift of a corner while that is small. */
    private double shiftAt(int column, int row, Plane frame, double gain) {
        Box patch = new Box(column, row, 1, 1)
                .grown(PATCH, PATCH)
                .within(reference.all().grown(-1, -1));
        int width = reference.width();
        double across = 0;
        double down = 0;
        double squares = 1;
        for (int y = patch.top(); y < patch.bottom(); y++) {
            for (int x = patch.left(), i = y * width + x; x < patch.right(); x++, i++) {
                double slopeX = (reference.at(i + 1) - reference.at(i - 1)) / 2.0;
                double slopeY = (reference.at(i + width) - reference.at(i - width)) / 2.0;
                double change = gain * frame.between(pose.x(x, y), pose.y(x, y)) - reference.at(i);
                across += change * slopeX;
                down += change * slopeY;
                squares += slopeX * slopeX + slopeY * slopeY;
            }
        }
        return 2 * Math.sqrt(across * across + down * down) / squares;
    }

    /** By the method of Lucas and Kanade. */
    private List<Pose.Match> follow(Plane frame) {
        try (Mat first = reference.mat();
                Mat second = frame.mat();
                Mat from = PlaneFilter.mat(corners, 1, corners.length / 2, 2);
                Mat to = new Mat();
                Mat status = new Mat();
                Mat errors = new Mat()) {
            opencv_video.calcOpticalFlowPyrLK(first, second, from, to, status, errors);
            float[] seen = PlaneFilter.floats(to);
            byte[] found = PlaneFilter.bytes(status);
            return IntStream.range(0, found.length)
                    .filter(i -> found[i] != 0)
                    .mapToObj(i -> new Pose.Match(corners[2 * i], corners[2 * i + 1], seen[2 * i], seen[2 * i + 1]))
                    .toList();
        }
    }

    /** RANSAC, with a fixed choice of pairs. */
    private static Optional<Pose> agreedOn(List<Pose.Match> matches) {
        List<Pose.Match> most = List.of();
        for (int i = 1; i < matches.size(); i++) {
            Pose guess = Pose.fittedTo(matches.subList(i - 1, i + 1));
            List<Pose.Match> agreeing = matches.stream()
                    .filter(match -> guess.miss(match) < AGREEMENT)
                    .toList();
            most = agreeing.size() > most.size() ? agreeing : most;
        }
        return most.size() >= Math.max(FEWEST_CORNERS, 0.4 * matches.size())
                ? Optional.of(Pose.fittedTo(most))
                : Optional.empty();
    }
}
