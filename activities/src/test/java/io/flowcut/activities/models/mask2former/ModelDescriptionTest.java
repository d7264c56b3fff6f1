package io.flowcut.activities.models.mask2former;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.training.input.Configs;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModelDescriptionTest {
    @TempDir
    Path folder;

    @Test
    void readsWhatItWrote() {
        ModelDescription description = Mask2Former.describe(Configs.TINY, 2, 1800, 7);
        description.write(folder);
        assertThat(ModelDescription.read(folder)).isEqualTo(description);
    }

    @Test
    void refusesAnotherFormat() throws IOException {
        assertRefused("\"format\" : \\d+", "\"format\" : 99", "format 99 is not known");
    }

    private void assertRefused(String written, String instead, String message) throws IOException {
        Mask2Former.describe(Configs.TINY, 2, 1800, 7).write(folder);
        Path file = folder.resolve(ModelDescription.FILE);
        Files.writeString(file, Files.readString(file).replaceFirst(written, instead));
        assertThatThrownBy(() -> DjlVideoMaskModel.load(folder, Runtimes.pyTorch()))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining(message)
                .hasMessageNotContaining("\n");
    }
}
