package io.flowcut.activities.models.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.testing.SmallDisk;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cache on a file system of one megabyte; skipped where this user may not mount one. */
class SmallDiskTest {
    @TempDir
    Path disk;

    @Test
    void aFileThatDoesNotFitIsNotEvenBegun() throws Exception {
        try (SmallDisk mounted = new SmallDisk(disk);
                FakeHub server = new FakeHub()) {
            server.put("model.safetensors", new byte[3_000_000]);
            HuggingFaceHub hub = new HuggingFaceHub(
                    HubOptions.of(Map.of("HF_HOME", disk.toString(), "HF_ENDPOINT", server.endpoint())));
            assertThatThrownBy(() -> hub.fetch(FakeHub.MODEL, "main", List.of("model.safetensors"), Progress.NONE))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageContaining("no space left on the disk: model.safetensors needs 3 MB more in " + disk);
            assertThat(server.asked("GET /model.safetensors")).isZero();
        }
    }
}
