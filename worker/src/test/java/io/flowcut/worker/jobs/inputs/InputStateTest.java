package io.flowcut.worker.jobs.inputs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.training.TrainingRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputStateTest {
    @TempDir
    Path folder;

    private Map<String, String> state(Object request) {
        StorageOptions options = new StorageOptions(
                folder.resolve("store").toString(), "", "", false, "", 0, folder.resolve("scratch"), 0, Set.of());
        try (Storage storage = new Storage(options)) {
            return InputState.of(request, storage);
        }
    }

    private TrainingRequest training(String model) {
        return new TrainingRequest(
                "t",
                folder.toUri().toString(),
                "file:/out/",
                TrainingConfig.DEFAULT,
                Optional.of(model),
                false,
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void anAssemblyIsAnotherOneWhenItsLabelsWereWrittenAgain() throws IOException {
        AssemblyRequest request =
                new AssemblyRequest("a", List.of(folder.toUri().toString()), AssemblyConfig.DEFAULT, "file:/out/");
        Files.writeString(folder.resolve("segments.json"), "monday");
        Map<String, String> before = state(request);
        Files.writeString(folder.resolve("report.html"), "no input");
        assertThat(state(request)).isEqualTo(before);

        Files.writeString(folder.resolve("segments.json"), "tuesday");
        assertThat(state(request)).isNotEqualTo(before);
    }

    @Test
    void aTrainingIsAnotherOneWithAnotherDatasetAtTheSamePlaceOrAnotherRegisteredName() throws IOException {
        Files.writeString(folder.resolve("dataset.json"), "monday");
        Map<String, String> before = state(training("one"));
        assertThat(state(training("one"))).isEqualTo(before);
        assertThat(state(training("two"))).isNotEqualTo(before);

        Files.writeString(folder.resolve("dataset.json"), "tuesday");
        assertThat(state(training("one"))).isNotEqualTo(before);
    }
}
