package io.flowcut.activities.base.step;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkTest {
    @ParameterizedTest
    @CsvSource({"1, 3, 1 of 3 videos listed", "4, 3, 4 videos listed", "2, 0, 2 videos listed", "1, 0, videos listed: 1"
    })
    void aCountReadsCorrectlyWithAndWithoutATotal(long done, long total, String expected) {
        assertThat(new Work("videos listed", done, total).inWords()).isEqualTo(expected);
    }
}
