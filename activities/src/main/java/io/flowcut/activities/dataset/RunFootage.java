package io.flowcut.activities.dataset;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What run.json says was labelled of each video. Outputs of earlier releases, and other datasets, say nothing: they are labelled whole. */
public final class RunFootage {
    private RunFootage() {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Run(@Nullable List<Video> videos) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Video(String videoId, @Nullable Footage footage) {}

    /**
     * By the id of the video.
     *
     * @throws FlowCutException of type BadInput when run.json is damaged
     */
    public static Map<String, Footage> read(Path folder) {
        Path file = folder.resolve(OutputNames.SUMMARY);
        Map<String, Footage> found = new HashMap<>();
        if (Files.isRegularFile(file)) {
            try {
                for (Video video : Objects.requireNonNullElse(
                        Json.COMPACT.readValue(file.toFile(), Run.class).videos(), List.<Video>of())) {
                    if (video.footage() != null) {
                        found.put(video.videoId(), video.footage());
                    }
                }
            } catch (IOException e) {
                throw new FlowCutException(ErrorType.BAD_INPUT, file + ": not the run.json of flowcut label", e);
            }
        }
        return found;
    }
}
