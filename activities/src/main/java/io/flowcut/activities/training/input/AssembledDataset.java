package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.video.probe.MovedVideos;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code flowcut dataset assemble} wrote, in a local folder or in S3. Its labels are read where they lie, and only the list of its videos is
 * in memory. Thread-safe.
 */
public final class AssembledDataset implements AutoCloseable {
    private final String uri;
    private final Storage storage;
    private final Location folder;
    private final DatasetFile videoList;
    private final Map<String, DatasetVideo> videos;
    private final JsonNode description;
    private final Supplier<EvidenceFile> evidence;

    private AssembledDataset(String uri, Storage storage) {
        this.uri = uri;
        this.storage = storage;
        folder = Location.of(uri);
        description = readDescription(file("dataset.json"));
        videoList = file("videos.jsonl");
        videos = readVideos(videoList);
        evidence = Suppliers.memoize(() -> new EvidenceFile(file(VideoEvidence.FILE), storage.artifacts()));
    }

    /**
     * @param uri a path, a {@code file:} URI or {@code s3://bucket/prefix}
     * @throws FlowCutException of type BadInput when it is none
     */
    public static AssembledDataset open(String uri, Storage storage) {
        return new AssembledDataset(uri, storage);
    }

    private DatasetFile file(String name) {
        String absent = "no " + name + " there; expected the output folder of flowcut dataset assemble";
        return storage.files()
                .stat(folder.resolve(name))
                .filter(entry -> !entry.folder())
                .map(entry -> new DatasetFile(storage.files(), entry))
                .orElseThrow(() -> badInput(uri, absent));
    }

    /**
     * Writes one of its files to a stream, which stays open.
     *
     * @throws FlowCutException of type BadInput when the file is not there
     */
    public void copy(String name, OutputStream out) throws IOException {
        try (InputStream in = file(name).open()) {
            in.transferTo(out);
        }
    }

    private static JsonNode readDescription(DatasetFile file) {
        try (InputStream in = file.open()) {
            JsonNode description = Json.COMPACT.readTree(in);
            if (!description.path("digest").isTextual()) {
                throw badInput(file, "it lacks digest");
            }
            return description;
        } catch (IOException e) {
            throw badInput(file, "not JSON: " + cause(e));
        }
    }

    private Map<String, DatasetVideo> readVideos(DatasetFile file) {
        MovedVideos places = new MovedVideos(folder, Optional.empty());
        Map<String, DatasetVideo> videos = new LinkedHashMap<>();
        int number = 0;
        try (var lines = new BufferedReader(new InputStreamReader(file.open(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                number++;
                for (DatasetVideo video : parts(line)) {
                    videos.put(video.name(), video.at(places.find(video.uri(), video.digest())));
                }
            }
        } catch (IOException e) {
            throw badInput(file + ":" + Math.max(1, number), "not a video of a dataset: " + cause(e));
        }
        return Collections.unmodifiableMap(videos);
    }

    /** A video that is split by time counts as two. Its key {@code validation} has what differs in the second. */
    private static List<DatasetVideo> parts(String line) throws IOException {
        DatasetVideo video = Json.COMPACT.readValue(line, DatasetVideo.class);
        if (line.contains("\"validation\"")
                && Json.COMPACT.readTree(line) instanceof ObjectNode keys
                && keys.get("validation") instanceof ObjectNode end) {
            keys.put("split", "val").setAll(end);
            return List.of(video, Json.COMPACT.treeToValue(keys, DatasetVideo.class));
        }
        return List.of(video);
    }

    private static String cause(IOException e) {
        return e instanceof JsonProcessingException json ? json.getOriginalMessage() : String.valueOf(e.getMessage());
    }

    /** What restricts the use of its labels. */
    public Optional<String> terms() {
        return Optional.ofNullable(description.path("terms").textValue());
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

    /** Those of one side, {@code train} or {@code val}. */
    public List<DatasetVideo> videos(String side) {
        return videos.values().stream()
                .filter(video -> video.split().equals(side))
                .toList();
    }

    /** Adds the frames that a model learns from to those that its parents have learned from. */
    public TrainingVideos trainingVideos(TrainingVideos ofParents) {
        TrainingVideos.Builder learned = new TrainingVideos.Builder(ofParents);
        videos(Split.TRAIN).forEach(video -> learned.add(video.digest(), video.frames(), video.range()));
        return learned.build();
    }

    /** @throws FlowCutException of type BadInput when there are no segments to train on */
    public DatasetSide train() {
        DatasetSide train = side("train.json");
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
        return side("val.json");
    }

    private DatasetSide side(String name) {
        return DatasetSide.open(file(name), videoList, videos, storage.artifacts());
    }

    /** Reads all of some examples, many at a time where the dataset lies in S3. */
    List<Example> load(List<Example> examples) {
        Example[] loaded = new Example[examples.size()];
        Parallel.forEach(folder, IntStream.range(0, loaded.length).boxed().toList(), i -> loaded[i] = examples.get(i));
        return List.of(loaded);
    }

    /** Whether its labels or some of its videos lie in S3. */
    boolean isDistant() {
        return folder.path().isEmpty()
                || videos.values().stream()
                        .anyMatch(video -> Location.of(video.uri()).path().isEmpty());
    }

    @Override
    public String toString() {
        return uri;
    }

    /** No file stays open between two reads. */
    @Override
    public void close() {}

    /**
     * A video of an assembled dataset: a line of its {@code videos.jsonl}.
     *
     * @param uri where its frames lie now: a folder, a video file or an image, on a disk or in S3
     * @param split {@code train} or {@code val}
     * @param group as its list has given it; may be empty
     * @param fingerprint recognises its frames in a file that was remuxed or has grown; may be empty
     * @param range the frames that are in this split; all unless the video was divided by time
     * @param ignored the pixels that were not looked at, and are no background; null where there are none
     * @param annotated whether all its labels come from an annotated dataset
     * @param clips whether at most half of it was labelled, so that decoding all of it would be a waste
     * @param negatives masks of tracks that people deleted, by frame
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record DatasetVideo(
            @JsonProperty(value = "video_id", required = true)
            String name,

            @JsonProperty(required = true) String uri,
            @JsonProperty(required = true) String split,
            String group,
            @JsonProperty(value = "sha256", required = true) String digest,
            String fingerprint,
            @JsonProperty(value = "length", required = true) int frames,
            @JsonProperty(required = true) int width,
            @JsonProperty(required = true) int height,
            FrameRange range,
            @Nullable Rle ignored,
            boolean annotated,
            boolean clips,
            List<FrameRange> complete,
            List<TrackMask> negatives) {

        public DatasetVideo {
            // JSON has them only where there are some.
            complete = complete == null ? List.of() : complete;
            fingerprint = fingerprint == null ? "" : fingerprint;
            group = group == null ? "" : group;
            negatives = negatives == null ? List.of() : negatives;
            range = range == null ? new FrameRange(0, Math.max(1, frames)) : range;
        }

        public boolean has(int frame) {
            return range.first() <= frame && frame < range.end();
        }
        /** Whether a person says that no object is missing in some frames. */
        public boolean isComplete(List<Integer> indices) {
            return indices.stream().allMatch(frame -> FrameRanges.contain(complete, frame));
        }

        private DatasetVideo at(String place) {
            return new DatasetVideo(
                    name,
                    place,
                    split,
                    group,
                    digest,
                    fingerprint,
                    frames,
                    width,
                    height,
                    range,
                    ignored,
                    annotated,
                    clips,
                    complete,
                    negatives);
        }
    }
}
