package io.flowcut.activities.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.workflows.video.Box;
import org.junit.jupiter.api.Test;

class VariationalFlowTest {
    /** Says that everything moves to the right, and is wrong by a pixel in each cell of eight. */
    private record Rough(float shift) implements FlowEstimator {
        @Override
        public FlowField estimate(RgbImage from, RgbImage to) {
            float[] vectors = new float[2 * from.width() * from.height()];
            for (int i = 0; i < vectors.length; i += 2) {
                vectors[i] = shift + (i / 2 % from.width() / 8 % 2 == 0 ? 1 : -1);
            }
            return new FlowField(from.width(), from.height(), vectors);
        }

        @Override
        public String identity() {
            return toString();
        }

        @Override
        public void close() {}
    }

    @Test
    void aLargeMotionStaysAndItsLocalErrorsGo() {
        RgbImage scene = new Texture(1200, 480).part(0, 0, 1200, 480, false).resized(300, 120);
        try (FlowEstimator refined = new VariationalFlow(new Rough(20))) {
            FlowField flow = refined.estimate(scene.cut(new Box(20, 0, 216, 120)), scene.cut(new Box(0, 0, 216, 120)));

            assertThat(flow.vectors()[2 * (60 * 216 + 100)]).isCloseTo(20, within(0.2f));
        }
    }
}
