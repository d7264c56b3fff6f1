package io.flowcut.worker.jobs.inputs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatasetStateTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"set, set/labels/train/a.txt", "set/data.yaml, set/labels/train/a.txt", "set/coco.json, set/coco.json"})
    void anAssemblyIsNotDoneOnceTheLabelsOfItsDatasetHaveChanged(String named, String changed) throws IOException {
        Files.createDirectories(folder.resolve("set/labels/train"));
        Files.writeString(folder.resolve(changed), "before");
        AssemblyRequest request = new AssemblyRequest(
                "set", List.of(folder.resolve(named).toUri().toString()), AssemblyConfig.DEFAULT, "out");
        try (Storage storage = new LocalStorage(new FileArtifactStore(folder.resolve("store")))) {
            Map<String, String> before = InputState.of(request, storage);
            assertThat(InputState.of(request, storage)).isEqualTo(before);

            Files.writeString(folder.resolve(changed), "afterwards");
            assertThat(InputState.of(request, storage)).isNotEqualTo(before);
        }
    }
}
