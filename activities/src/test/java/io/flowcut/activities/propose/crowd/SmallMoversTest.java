package io.flowcut.activities.propose.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.crowd.SmallMovers.Neighbour;
import io.flowcut.workflows.video.Box;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SmallMoversTest {
    private static final int PAN = 8;
    private static final Box OBJECT = new Box(300, 200, 16, 16);

    /** A chequered background before a camera that pans, with an object that falls. */
    private static RgbImage frame(int width, int time) {
        Plane grey = Plane.empty(width, width * 9 / 16);
        for (int i = 0; i < grey.values().length; i++) {
            grey.values()[i] = (byte) (120 + 60 * (((i % width + PAN * (time + 1)) / 24 + i / width / 24) % 2));
        }
        Rle.ofBox(OBJECT.moved(0, 20 * time), width, grey.height()).paint(grey.values(), (byte) 40);
        return RgbImage.ofGrey(grey);
    }

    private static Neighbour neighbour(int width, int time) {
        float[] vectors = new float[2 * 107 * 60];
        for (int i = 0; i < vectors.length; i += 2) {
            vectors[i] = -time * PAN * 107f / width;
        }
        return new Neighbour(frame(width, time), new FlowField(107, 60, vectors));
    }

    @ParameterizedTest
    @ValueSource(ints = {640, 3840})
    void anObjectThatTheFlowMissesIsFoundWithoutItsGhosts(int width) {
        NativeLibraries.load();

        List<FrameObject> movers =
                SmallMovers.find(frame(width, 0), List.of(neighbour(width, -1), neighbour(width, 1)));

        assertThat(movers).hasSize(1);
        Box box = movers.get(0).mask().box();
        assertThat(OBJECT.within(box)).isEqualTo(OBJECT);
        assertThat(box.within(OBJECT.grown(12, 12))).isEqualTo(box);
    }
}
