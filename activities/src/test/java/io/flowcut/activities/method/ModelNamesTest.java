package io.flowcut.activities.method;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelNamesTest {
    @Test
    void aCopyFromTheRegistryIsNamedByItsModelAndVersion() {
        String copy = ModelNames.registryCopy("ab".repeat(32), "yard-cam-2", "13");
        assertThat(copy).isEqualTo("abababababababab-yard-cam-2-13");
        assertThat(ModelNames.of("s3://work/artifacts/models/" + copy)).isEqualTo("yard-cam-2 version 13");
    }

    @ParameterizedTest
    @CsvSource({
        "/home/me/out/mice/model, mice/model",
        "s3://bucket/loop/training/model/, training/model",
        "/models/mice-2, mice-2",
        "/out/cats and dogs/model, cats_and_dogs/model",
        "model, model"
    })
    void anotherFolderIsNamedByTheEndOfItsPath(String folder, String name) {
        assertThat(ModelNames.of(folder)).isEqualTo(name);
        assertThat(Provenance.of("model " + name).proposers())
                .extracting(ProposerTraits::source)
                .containsExactly(Provenance.Source.TRAINED_MODEL);
    }
}
