package io.flowcut.worker.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobFollowerTest {
    private static long queriesOfADay(int queries, boolean large, Duration ofAQuery) {
        long sent = 0;
        for (Duration followed = Duration.ZERO;
                followed.compareTo(Duration.ofDays(1)) < 0;
                followed = followed.plus(JobFollower.pause(queries, large, followed, ofAQuery))) {
            sent += queries;
        }
        return sent;
    }

    @Test
    void aShortJobIsAskedEverySecond() {
        assertThat(JobFollower.pause(13, false, Duration.ofSeconds(50), JobFollower.OF_A_COMMAND))
                .isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aLargeJobIsAskedAtItsFinalRateFromTheStart() {
        assertThat(queriesOfADay(1, true, JobFollower.OF_A_COMMAND)).isEqualTo(5760);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 13})
    void theFirstDayOfASmallJobTakesAtMostTwiceAsManyQueries(int queries) {
        assertThat(queriesOfADay(queries, false, JobFollower.OF_A_COMMAND)).isBetween(5760L, 2 * 5760L);
    }
}
