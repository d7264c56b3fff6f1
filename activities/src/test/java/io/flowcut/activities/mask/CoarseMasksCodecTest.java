package io.flowcut.activities.mask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoarseMasksCodecTest {
    @ParameterizedTest
    @CsvSource({"1, 1, 1", "3, 5, 0", "7, 9, 3", "60, 60, 2"})
    void readsWhatItWrote(int rows, int columns, int count) {
        CoarseMasks frame = frame(rows, columns, count);
        CoarseMasks back = CoarseMasksCodec.decode(CoarseMasksCodec.encode(frame));
        assertThat(back).usingRecursiveComparison().isEqualTo(frame);
    }

    @ParameterizedTest
    @CsvSource({"0", "3", "11", "40"})
    void refusesEveryCutOffRecord(int length) {
        byte[] bytes = CoarseMasksCodec.encode(frame(7, 9, 2));
        assertThatThrownBy(() -> CoarseMasksCodec.decode(Arrays.copyOf(bytes, length)))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith("token masks: ");
    }

    private static CoarseMasks frame(int rows, int columns, int count) {
        Random random = new Random(9);
        List<CoarseMask> masks = new ArrayList<>();
        for (int m = 0; m < count; m++) {
            byte[] tokens = new byte[rows * columns];
            for (int i = 0; i < tokens.length; i++) {
                tokens[i] = (byte) random.nextInt(2);
            }
            masks.add(new CoarseMask(
                    rows, columns, tokens, random.nextDouble(), rows == 60 ? new Identity(240, m, false) : null));
        }
        return new CoarseMasks(rows, columns, masks);
    }
}
