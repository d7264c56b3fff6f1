package io.flowcut.activities.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.natives.NativeLibraries;
import io.flowcut.activities.video.PlaneFilter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A square that moves was found together with a wake below it. The look was asked in the middle frame alone. */
class CarriedLookTest {
    private static final PannedShot SHOT = new PannedShot(2, 60, 70, 80, 90, 100);
    private static final int ROWS = 30;
    private static final int COLUMNS = 54;

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    private static float[] plane(int frame, float square, float wake) {
        float[] values = new float[ROWS * COLUMNS];
        for (int i = 0; i < values.length; i++) {
            double x = (i % COLUMNS + 0.5) / COLUMNS;
            double y = (i / COLUMNS + 0.5) / ROWS;
            values[i] = SHOT.covers(frame, x, y) ? square : SHOT.covers(frame, x, y - 0.2) ? wake : 0;
        }
        return values;
    }

    private static float[][] corrected(float lookOfSquare) {
        List<FrameTokens> tokens = new ArrayList<>();
        float[][] objects = new float[SHOT.frames()][];
        float[] none = new float[0];
        for (int t = 0; t < objects.length; t++) {
            tokens.add(new FrameTokens(ROWS, COLUMNS, none, none, t == 2 ? plane(t, lookOfSquare, 0) : none, none));
            objects[t] = plane(t, 0.9f, 0.9f);
        }
        try (PlaneFilter filter = new PlaneFilter()) {
            new CarriedLook(SHOT.cells(), tokens, filter).process(objects, COLUMNS, ROWS);
        }
        return objects;
    }

    @Test
    void theWakeOfWhatLooksLikeAnObjectGoesInAllFrames() {
        float[][] objects = corrected(1);
        for (int t = 0; t < objects.length; t++) {
            float[] square = plane(t, 1, 0);
            int wrong = 0;
            for (int i = 0; i < square.length; i++) {
                wrong += Math.round(objects[t][i]) == Math.round(square[i]) ? 0 : 1;
            }
            assertThat(wrong).as("frame %d, whose wake has 60 tokens", t).isLessThan(6);
        }
    }

    @Test
    void whatMovesAndIsUnknownToTheLookStays() {
        assertThat(corrected(0)[3]).containsExactly(plane(3, 0.9f, 0.9f));
    }
}
