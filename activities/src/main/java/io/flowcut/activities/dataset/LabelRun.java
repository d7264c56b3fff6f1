package io.flowcut.activities.dataset;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What later steps need to know of a labelling run: the fields of its run.json that are read. Of every video one {@link
 * SourceVideo} is held, some 200 bytes.
 *
 * @param labelledBy how the labels were made
 */
public record LabelRun(String labelledBy, Digests digests, Config config, List<SourceVideo> videos) {
    private static final Logger LOG = LoggerFactory.getLogger(LabelRun.class);
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .build();

    /**
     * @param segments SHA-256 of segments.json
     * @param dataset SHA-256 of both label files together
     */
    public record Digests(String segments, String dataset) {}

    public record Config(Matching matching) {}

    /** The settings {@code matching.*} of the run. */
    public record Matching(int maxGap, double minIou) {}

    /**
     * A labelled video.
     *
     * @param uri where it lies now
     * @param digest SHA-256 of its content
     * @param frames its length
     * @param shots the first frame of each shot
     */
    public record SourceVideo(
            String videoId, String uri, String digest, int frames, int width, int height, List<Integer> shots) {
        private SourceVideo at(String place) {
            return new SourceVideo(videoId, place, digest, frames, width, height, shots);
        }
    }

    /** Like {@link #read}, with the videos where they were labelled; empty where the folder has no run.json of a labelling run. */
    public static Optional<LabelRun> find(FileSystem files, Location folder) {
        Location file = folder.resolve(OutputNames.SUMMARY);
        return files.open(file).flatMap(opened -> {
            try (InputStream in = opened) {
                return Optional.of(MAPPER.readValue(in, LabelRun.class));
            } catch (JsonProcessingException e) {
                LOG.warn("{} is not that of flowcut label, and says nothing about earlier videos", file);
                return Optional.empty();
            } catch (IOException e) {
                throw FlowCutException.storage(file.toString(), "cannot be read: " + e.getMessage(), e);
            }
        });
    }

    /**
     * Reads run.json of an output folder.
     *
     * @throws FlowCutException of type BadInput when there is none or it lacks something
     */
    public static LabelRun read(LabelFiles files, String folder) {
        try (InputStream in = files.open(folder, OutputNames.SUMMARY)) {
            LabelRun run = MAPPER.readValue(in, LabelRun.class);
            List<SourceVideo> videos = run.videos.stream()
                    .map(video -> video.at(files.video(folder, video.uri())))
                    .toList();
            return new LabelRun(run.labelledBy, run.digests, run.config, videos);
        } catch (IOException e) {
            String cause = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            throw FlowCutException.badInput(
                    folder,
                    "run.json is not that of flowcut label: "
                            + String.valueOf(cause).lines().findFirst().orElse(""));
        }
    }
}
