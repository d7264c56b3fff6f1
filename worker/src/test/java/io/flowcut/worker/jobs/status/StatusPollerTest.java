package io.flowcut.worker.jobs.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatusPollerTest {
    private static long queriesOfADay(int queries, boolean large, Duration ofAQuery) {
        long sent = 0;
        for (Duration followed = Duration.ZERO;
                followed.compareTo(Duration.ofDays(1)) < 0;
                followed = followed.plus(StatusPoller.pause(queries, large, followed, ofAQuery))) {
            sent += queries;
        }
        return sent;
    }

    @Test
    void aShortJobIsAskedEverySecond() {
        assertThat(StatusPoller.pause(13, false, Duration.ofSeconds(50), StatusPoller.OF_A_COMMAND))
                .isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aLargeJobIsAskedAtItsFinalRateFromTheStart() {
        assertThat(queriesOfADay(1, true, StatusPoller.OF_A_COMMAND)).isEqualTo(5760);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 13})
    void theFirstDayOfASmallJobTakesAtMostTwiceAsManyQueries(int queries) {
        assertThat(queriesOfADay(queries, false, StatusPoller.OF_A_COMMAND)).isBetween(5760L, 2 * 5760L);
    }
}
