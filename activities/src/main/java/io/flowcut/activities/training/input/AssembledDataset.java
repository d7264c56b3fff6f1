package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.video.probe.MovedVideos;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What {@code flowcut dataset assemble} wrote, in a local folder or in S3, from where its lists are copied for as long
 * as this is open. Of every segment and object some 100 bytes are held.
 */
public final class AssembledDataset implements AutoCloseable {
    private final String uri;
    private final FileSystem files;
    private final Location folder;
    private final List<Path> copies = new ArrayList<>();
    private final Map<String, DatasetVideo> videos;
    private final JsonNode description;
    private final Supplier<EvidenceFile> evidence =
            Suppliers.memoize(() -> new EvidenceFile(file(VideoEvidence.FILE)))::get;

    private AssembledDataset(String uri, Storage storage) {
        this.uri = uri;
        files = storage.files();
        folder = Location.of(uri);
        description = readDescription(file("dataset.json"));
        videos = readVideos(file("videos.jsonl"));
    }

    /**
     * @param uri a path, a {@code file:} URI or {@code s3://bucket/prefix}
     * @throws FlowCutException of type BadInput when it is none
     */
    public static AssembledDataset open(String uri, Storage storage) {
        return new AssembledDataset(uri, storage);
    }

    /**
     * A file of the dataset, on a local disk for as long as this is open.
     *
     * @throws FlowCutException of type BadInput when it is not there
     */
    public Path file(String name) {
        Location file = folder.resolve(name);
        String absent = "no " + name + " there; expected the output folder of flowcut dataset assemble";
        try (InputStream in = files.open(file).orElseThrow(() -> badInput(uri, absent))) {
            if (file.path().isPresent()) {
                return file.path().get();
            }
            Path copy = Files.createTempFile("flowcut-", "-" + name);
            copies.add(copy);
            Files.copy(in, copy, StandardCopyOption.REPLACE_EXISTING);
            return copy;
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be copied: " + e.getMessage(), e);
        }
    }

    private static JsonNode readDescription(Path file) {
        try {
            JsonNode description = Json.COMPACT.readTree(file.toFile());
            if (!description.path("digest").isTextual()) {
                throw badInput(file, "it lacks digest");
            }
            return description;
        } catch (IOException e) {
            throw badInput(file, "not JSON: " + cause(e));
        }
    }

    private Map<String, DatasetVideo> readVideos(Path file) {
        MovedVideos places = new MovedVideos(folder, Optional.empty());
        Map<String, DatasetVideo> videos = new LinkedHashMap<>();
        int number = 0;
        try (var lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                number++;
                DatasetVideo video = Json.COMPACT.readValue(line, DatasetVideo.class);
                videos.put(video.name(), video.at(places.find(video.uri(), video.digest())));
            }
        } catch (IOException e) {
            throw badInput(file + ":" + Math.max(1, number), "not a video of a dataset: " + cause(e));
        }
        return Collections.unmodifiableMap(videos);
    }

    private static String cause(IOException e) {
        return e instanceof JsonProcessingException json ? json.getOriginalMessage() : String.valueOf(e.getMessage());
    }

    /** SHA-256 of the dataset, as {@code dataset.json} names it. */
    public String digest() {
        return description.path("digest").asText();
    }

    /** The URIs of the label outputs that it was made of. */
    public List<String> labels() {
        return description.path("labels").valueStream().map(JsonNode::asText).toList();
    }

    /** Whether its pseudo-labels were sorted into confirmed, doubtful and refuted ones. */
    public boolean hasEvidence() {
        return description.path("evidence").asBoolean();
    }

    public VideoEvidence evidence(DatasetVideo video) {
        return hasEvidence() ? evidence.get().of(video.name()) : VideoEvidence.NONE;
    }

    /** That of each frame of an example. */
    List<VideoEvidence.Frame> evidence(Example example) {
        VideoEvidence all = evidence(example.video());
        return example.frames().stream()
                .map(frame -> all.at(frame).orElseGet(() -> VideoEvidence.Frame.unknown(frame)))
                .toList();
    }

    public int heldBackWindows() {
        return description.path("heldBackWindows").asInt();
    }

    public boolean hasValidationVideos() {
        return videos.values().stream().anyMatch(video -> video.split().equals("val"));
    }

    /** The videos by name, in the order of the file. */
    public Map<String, DatasetVideo> videos() {
        return videos;
    }

    /** @throws FlowCutException of type BadInput when there are no segments to train on */
    public DatasetSide train() {
        DatasetSide train = new DatasetSide(VisFile.open(file("train.json")), videos);
        if (train.isEmpty()) {
            throw badInput(uri, "train.json has no segments with objects: nothing to train on");
        }
        return train;
    }

    /** @throws FlowCutException of type BadInput when no segments are kept for validation, or their file is malformed */
    public DatasetSide val() {
        if (!hasValidationVideos()) {
            throw badInput(uri, "no video is kept for validation; assemble it with assembly.valShare above 0");
        }
        return new DatasetSide(VisFile.open(file("val.json")), videos);
    }

    @Override
    public String toString() {
        return uri;
    }

    @Override
    public void close() {
        for (Path copy : copies) {
            try {
                Files.deleteIfExists(copy);
            } catch (IOException e) {
                throw FlowCutException.storage(copy, "cannot be removed: " + e.getMessage(), e);
            }
        }
    }

    /**
     * A video of an assembled dataset: a line of its {@code videos.jsonl}.
     *
     * @param uri where its frames lie now: a folder, a video file or an image, on a disk or in S3
     * @param split {@code train} or {@code val}
     * @param ignored the pixels that were not looked at, and are no background; null where there are none
     * @param annotated whether all its labels come from an annotated dataset
     * @param negatives masks of tracks that people deleted, by frame
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record DatasetVideo(
            @JsonProperty(value = "video_id", required = true)
            String name,

            @JsonProperty(required = true) String uri,
            @JsonProperty(required = true) String split,
            @JsonProperty(value = "sha256", required = true) String digest,
            @JsonProperty(value = "length", required = true) int frames,
            @JsonProperty(required = true) int width,
            @JsonProperty(required = true) int height,
            @Nullable Rle ignored,
            boolean annotated,
            List<FrameRange> complete,
            List<TrackMask> negatives) {

        public DatasetVideo {
            // JSON has them only where there are some.
            complete = complete == null ? List.of() : complete;
            negatives = negatives == null ? List.of() : negatives;
        }
        /** Whether a person says that no object is missing in some frames. */
        public boolean isComplete(List<Integer> indices) {
            return indices.stream().allMatch(frame -> FrameRanges.contain(complete, frame));
        }

        private DatasetVideo at(String place) {
            return new DatasetVideo(
                    name, place, split, digest, frames, width, height, ignored, annotated, complete, negatives);
        }
    }
}
