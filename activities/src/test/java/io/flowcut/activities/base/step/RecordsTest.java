package io.flowcut.activities.base.step;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RecordsTest {
    private static final List<byte[]> RECORDS = List.of("first".getBytes(UTF_8), new byte[0], "third".getBytes(UTF_8));

    private final AtomicInteger removed = new AtomicInteger();

    private void readAll(byte[] file) {
        try (Records records = new Records("chunk", new ByteArrayInputStream(file), removed::incrementAndGet)) {
            for (byte[] record : RECORDS) {
                assertThat(records.next()).isEqualTo(record);
            }
        }
    }

    @Test
    void comeBackInOrder() {
        readAll(StepRecords.file(RECORDS));
    }

    @Test
    void refusesDamagedFilesByName() {
        byte[] sound = StepRecords.file(RECORDS);
        for (int length = 0; length < sound.length; length++) {
            assertRefused(Arrays.copyOf(sound, length));
        }
        for (int i = 0; i < sound.length; i++) {
            byte[] flipped = sound.clone();
            flipped[i] ^= 0x40;
            assertRefused(flipped);
        }
    }

    private void assertRefused(byte[] file) {
        removed.set(0);
        assertThatThrownBy(() -> readAll(file))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith("chunk: ")
                .extracting(e -> ((FlowCutException) e).type())
                .isEqualTo(ErrorType.LOST_ARTIFACT);
        assertThat(removed).hasValue(1);
    }
}
