package io.flowcut.activities.propose.motion;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoomingTest {
    private static final int WIDTH = 100;
    private static final int HEIGHT = 60;
    /** The point that the camera drives towards. */
    private static final double FOCUS_X = 50;

    private static final double FOCUS_Y = 20;
    private static final Box VEHICLE = new Box(36, 12, 16, 16);

    /** The flow of a scene in which the vehicle and all else grow about the focus, each at its own rate. */
    private static double departure(Box vehicle, double own, double ground) {
        float[] forward = new float[2 * WIDTH * HEIGHT];
        float[] backward = new float[forward.length];
        for (int y = 0, i = 0; y < HEIGHT; y++) {
            for (int x = 0; x < WIDTH; x++, i += 2) {
                double across = x - FOCUS_X;
                double down = y - FOCUS_Y;
                double there = isOn(vehicle, across, down) ? own : ground;
                double back = 1 / (1 + (isOn(vehicle, across / (1 + own), down / (1 + own)) ? own : ground)) - 1;
                forward[i] = (float) (there * across);
                forward[i + 1] = (float) (there * down);
                backward[i] = (float) (back * across);
                backward[i + 1] = (float) (back * down);
            }
        }
        FlowWindow window = FlowWindow.of(List.of(
                        new FlowPair(Optional.of(new FlowField(WIDTH, HEIGHT, forward)), Optional.empty()),
                        new FlowPair(Optional.empty(), Optional.of(new FlowField(WIDTH, HEIGHT, backward)))))
                .orElseThrow();
        Plane cells = new Plane(
                WIDTH, HEIGHT, Rle.ofBox(vehicle, WIDTH, HEIGHT).decode().pixels());
        return new Looming(window, cells).departure(cells, vehicle);
    }

    private static boolean isOn(Box vehicle, double across, double down) {
        return vehicle.meets(new Box((int) Math.round(FOCUS_X + across), (int) Math.round(FOCUS_Y + down), 1, 1));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "it approaches, 0.25, 0.12",
        "it leaves, -0.12, 0.12",
        "it follows a camera that looks back, 0.12, -0.12"
    })
    void aVehicleThatDrivesAlongTheCamerasDirectionDepartsFromTheScene(String what, double own, double ground) {
        assertThat(departure(VEHICLE, own, ground)).isGreaterThan(4);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"parked, 0.12, 0.12", "far behind the ground that is seen, 0.02, 0.12", "in a zoom out, -0.1, -0.1"})
    void aStillThingDoesNot(String what, double own, double ground) {
        assertThat(departure(VEHICLE, own, ground)).isLessThan(0.1);
    }

    @Test
    void nothingIsClaimedWhereNoGroundIsSeenBelowTheObject() {
        assertThat(departure(new Box(36, 12, 16, HEIGHT - 12), 0.25, 0.12)).isZero();
    }
}
