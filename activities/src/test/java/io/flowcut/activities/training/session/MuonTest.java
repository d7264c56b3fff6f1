package io.flowcut.activities.training.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import io.flowcut.activities.testing.Runtimes;
import org.junit.jupiter.api.Test;

class MuonTest {
    @Test
    void aWeakDirectionOfTheGradientGetsAboutAsLargeAnUpdateAsAStrongOne() {
        try (NDManager manager = Runtimes.pyTorch().newManager()) {
            NDArray gradient = manager.create(new float[][] {{100, 0}, {0, -1}, {0, 0}});

            assertThat(Muon.orthogonalised(gradient).toFloatArray())
                    .containsExactly(new float[] {1, 0, 0, -1, 0, 0}, within(0.35f));
            assertThat(Muon.orthogonalised(gradient.zerosLike()).toFloatArray()).containsOnly(0);
        }
    }
}
