package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Json;
import java.io.IOException;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The demo is a newcomer's first result. In each of these seeds, objects that pass each other once became one track. */
@Tag("slow")
class DemoScoreTest extends CommandTest {
    @Test
    void objectsThatMoveApartGetTheirOwnTracks() throws IOException {
        DoubleSummaryStatistics scores = new DoubleSummaryStatistics();
        for (int seed : List.of(1, 12, 13, 25, 32, 45)) {
            succeed("demo", "--seed=" + seed, "--json", "--out", path("demo"));
            double score = Json.COMPACT
                    .readTree(out.toString().lines().toList().getLast())
                    .get("meanJ")
                    .asDouble();
            assertThat(score).as("seed %d", seed).isGreaterThan(0.55);
            scores.accept(score);
        }

        assertThat(scores.getAverage()).isGreaterThan(0.8);
        assertThat(folder.resolve("demo/set-aside")).doesNotExist();
    }
}
