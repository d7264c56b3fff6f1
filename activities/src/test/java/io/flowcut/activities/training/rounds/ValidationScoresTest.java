package io.flowcut.activities.training.rounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.training.Validation;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValidationScoresTest {
    private static Track track(int row, String name) {
        Rle mask = Rle.encode(BinaryMask.where(8, 8, pixel -> pixel / 8 == row));
        return new Track(row, 1.0 / row, List.of(new TrackMask(0, mask, 1)), new TrackClass(name, null));
    }

    @Test
    void aRightMaskWithAWrongNameCountsOverallButNotForItsClass() {
        ValidationScores scores = new ValidationScores(List.of("cat", "dog", "absent"));
        scores.add(1, List.of(track(1, "cat"), track(2, "dog")), List.of(track(1, "cat"), track(2, "cat")));

        Validation result = scores.result(1);

        assertThat(result.ap50()).isCloseTo(1, within(1e-9));
        assertThat(result.classes()).containsOnlyKeys("cat", "dog").containsEntry("dog", 0.0);
        assertThat(result.classes().get("cat")).isCloseTo(1, within(1e-9));
    }
}
