package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Random;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SparseDeflaterTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "100, 5", "16384, 0", "16385, 1", "300000, 12", "50000, 100000", "5000000, 1"})
    void zlibGivesTheBytesBack(int length, int specks) throws IOException {
        byte[] bytes = new byte[length];
        Random random = new Random(1);
        for (int i = 0; i < specks; i++) {
            bytes[random.nextInt(length)] = (byte) random.nextInt();
        }

        try (InputStream inflated = new InflaterInputStream(new ByteArrayInputStream(SparseDeflater.deflate(bytes)))) {
            assertThat(inflated.readAllBytes()).isEqualTo(bytes);
        }
    }

    @Test
    void theBackgroundTakesHardlyAnyRoom() {
        assertThat(SparseDeflater.deflate(new byte[1921 * 1080])).hasSizeLessThan(2500);
    }
}
