package io.flowcut.worker.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabelAdviceTest {

    @ParameterizedTest
    @CsvSource({
        "0.95, 0.9, 1.0, predicted",
        "0.8, 0.9, 1.1, predicted",
        "0.8, 0.9, 1.0, labels",
        "0.95, 0.9, 0.9, labels",
        "0.95, 0.8, 1.1, labels",
        "0.5, 0.9, 1.1, labels",
        ", 0.9, 1.1, labels"
    })
    void theModelIsAdvisedOnlyWhereItLosesNothing(Double agreement, double steadiness, double growth, String use) {
        LabelAdvice advice = new LabelAdvice(Optional.ofNullable(agreement), steadiness, Optional.of(0.9));

        assertThat(advice.ofLabelled(growth, false).use()).isEqualTo(use);
        assertThat(advice.ofLabelled(growth, true).use()).isEqualTo("labels");
    }

    @ParameterizedTest
    @CsvSource({
        "0.9, false, true, predicted",
        "0.9, true, true, neither",
        "0.9, false, false, neither",
        "0, false, true, neither"
    })
    void outsideTheSampleItIsAdvisedForSteadyTracksInAKnownScene(
            double steadiness, boolean unlike, boolean passed, String use) {
        assertThat(new LabelAdvice(Optional.empty(), steadiness, Optional.empty())
                        .ofUnlabelled(unlike, passed)
                        .use())
                .isEqualTo(use);
    }
}
