package io.flowcut.activities.collection;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.output.RecordedOrigin;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoOrigin;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.lang3.ObjectUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fields of a run.json by which its videos are kept, and restored where the store has lost them.
 *
 * @param config section, then key, then value
 */
record RecordedRun(
        String labelledBy,
        @Nullable String startedAt,
        LabelRun.Digests digests,
        @Nullable Classes classes,
        List<Video> videos,
        Map<String, Map<String, Object>> config) {

    private static final Logger LOG = LoggerFactory.getLogger(RecordedRun.class);

    record Classes(String namedBy) {}

    /** Earlier releases lack what may be null. */
    record Video(
            String videoId,
            String uri,
            String digest,
            int frames,
            int width,
            int height,
            List<Integer> shots,
            @Nullable List<FrameRange> fixedCamera,
            @Nullable Footage footage,
            @Nullable Rle ignored,
            @Nullable List<Doubt> doubts,
            @Nullable RecordedOrigin origin) {}

    /** Empty where the folder has no run.json of a labelling. */
    static Optional<RecordedRun> find(FileSystem files, Location folder) {
        Location file = folder.resolve(OutputNames.SUMMARY);
        return files.open(file).flatMap(opened -> {
            try (InputStream in = opened) {
                RecordedRun run = Json.COMPACT
                        .readerFor(RecordedRun.class)
                        .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .readValue(in);
                return Optional.ofNullable(run).filter(RecordedRun::isWhole);
            } catch (JsonProcessingException e) {
                LOG.warn("{} is not that of flowcut label, and says nothing about earlier videos", file);
                return Optional.empty();
            } catch (IOException e) {
                throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
            }
        });
    }

    private boolean isWhole() {
        return ObjectUtils.allNotNull(labelledBy, digests, videos, config);
    }

    /** That of all videos which have none of their own. */
    RecordedOrigin origin() {
        Map<String, Object> values = new HashMap<>();
        config.forEach((section, keys) -> keys.forEach((name, value) -> values.put(section + "." + name, value)));
        return new RecordedOrigin(labelledBy, Objects.requireNonNullElse(startedAt, ""), VideoOrigin.changed(values));
    }
}
