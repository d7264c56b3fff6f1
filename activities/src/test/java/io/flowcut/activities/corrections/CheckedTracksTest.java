package io.flowcut.activities.corrections;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.video.Warning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckedTracksTest {
    @Test
    void aFileWithoutADigestIsKeptButNotApplied(@TempDir Path folder) throws IOException {
        Path out = folder.resolve("labels");
        Files.writeString(
                Files.createDirectories(out.resolve("checked")).resolve("cam.json"),
                "{\"video\": {\"uri\": \"cam.mp4\"}, \"tracks\": [], \"removed\": [], \"left\": []}");
        ArtifactStore store = new FileArtifactStore(folder.resolve("store"));
        ArtifactRef none = new Outcomes(store).append(new OutcomesRequest(Optional.empty(), List.of()));

        CheckedTracks checked = new CheckedTracks(DiskFiles.FAST, out.toUri().toString(), store, none);

        assertThat(checked.unapplied())
                .singleElement()
                .extracting(Warning::message)
                .asString()
                .startsWith("checked/cam.json: the corrections are kept but not applied");
    }
}
