package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.activities.video.probe.MovedVideos;
import io.flowcut.workflows.dataset.ClassCounts;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.Membership;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.Warning;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the readers of an output need from its run.json. It holds one {@link SourceVideo} of some 200 bytes for each video.
 *
 * @param formatVersion that of the file, before it was converted
 * @param labelledBy how the labels were made
 * @param startedAt when the last job started, ISO 8601 in UTC
 * @param busyCores null where the job has not measured its CPU time
 * @param appended null unless the last job has appended
 * @param classes null where tracks were not named
 * @param estimate from a review; null where there is none
 * @param promptsPath empty without prompts, or where the output does not record it
 * @param warningDetails the warnings as data
 */
public record StoredSummary(
        int formatVersion,
        String name,
        Provenance labelledBy,
        String startedAt,
        double seconds,
        @Nullable Double busyCores,
        @Nullable AppendedVideos appended,
        @Nullable ClassCounts classes,
        List<SearchedClasses> searchedClasses,
        String promptsPath,
        int duplicateRows,
        List<LeftOutFiles> leftOut,
        Digests digests,
        Config config,
        List<SourceVideo> videos,
        @Nullable Estimate estimate,
        List<String> warnings,
        List<Warning> warningDetails) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredSummary.class);

    public StoredSummary {
        require("labelledBy, digests, config or videos", labelledBy, digests, config, videos);
        // JSON omits most of these fields when they are empty.
        name = name == null ? "" : name;
        startedAt = startedAt == null ? "" : startedAt;
        searchedClasses = searchedClasses == null ? List.of() : searchedClasses;
        promptsPath = promptsPath == null ? "" : promptsPath;
        leftOut = leftOut == null ? List.of() : leftOut;
        warnings = warnings == null ? List.of() : warnings;
        warningDetails = warningDetails == null ? List.of() : warningDetails;
    }

    /** Jackson can only refuse all missing values or none. */
    private static void require(String names, @Nullable Object... values) {
        if (Arrays.asList(values).contains(null)) {
            throw new IllegalArgumentException(names + " is missing");
        }
    }

    /**
     * @param segments SHA-256 of segments.json
     * @param dataset SHA-256 of both label files together
     * @param annotations SHA-256 of annotations.json
     */
    public record Digests(
            String segments, String dataset, @Nullable String annotations) {
        public Digests {
            require("segments or dataset", segments, dataset);
        }
    }

    /** @param sections the settings of the last job: section, then key, then value */
    public record Config(JsonNode sections) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        public Config {
            if (!sections.at("/matching/maxGap").isNumber()
                    || !sections.at("/matching/minIou").isNumber()) {
                throw new IllegalArgumentException("matching.maxGap or matching.minIou is missing");
            }
        }

        public int maxGap() {
            return sections.at("/matching/maxGap").asInt();
        }

        public double minIou() {
            return sections.at("/matching/minIou").asDouble();
        }

        /** Empty for the whole frame. A list may have given a video another region. */
        public String region() {
            return sections.at("/footage/region").asText();
        }

        /** By their keys, such as {@code matching.maxGap}. */
        Map<String, Object> values() {
            Map<String, Object> values = new HashMap<>();
            for (Map.Entry<String, JsonNode> section : sections.properties()) {
                for (Map.Entry<String, JsonNode> key : section.getValue().properties()) {
                    values.put(
                            section.getKey() + "." + key.getKey(),
                            OutputFormat.MAPPER.convertValue(key.getValue(), Object.class));
                }
            }
            return values;
        }
    }

    /**
     * @param uri where it lies now
     * @param digest SHA-256 of its content
     * @param shots the first frame of each shot
     * @param ignored as in {@link Coverage}
     * @param complete the frames in which a person says that no object is missing
     * @param origin null where it was labelled as the run says
     */
    public record SourceVideo(
            String videoId,
            String uri,
            String digest,
            @JsonProperty(required = true) int frames,
            @JsonProperty(required = true) int width,
            @JsonProperty(required = true) int height,
            List<Integer> shots,
            Footage footage,
            @Nullable Rle ignored,
            List<FrameRange> complete,
            @Nullable RecordedOrigin origin,
            List<FrameRange> fixedCamera,
            List<Doubt> doubts,
            @Added String split,
            @Added String group) {
        public SourceVideo {
            // JSON has it only where there are some.
            complete = complete == null ? List.of() : complete;
            split = split == null ? "" : split;
            group = group == null ? "" : group;
            require(
                    "videoId, uri, digest, shots, footage, fixedCamera or doubts",
                    videoId,
                    uri,
                    digest,
                    shots,
                    footage,
                    fixedCamera,
                    doubts);
        }

        /** One that was labelled as its run says. */
        public SourceVideo(
                String videoId,
                String uri,
                String digest,
                int frames,
                int width,
                int height,
                List<Integer> shots,
                Footage footage,
                @Nullable Rle ignored,
                List<FrameRange> complete) {
            this(
                    videoId, uri, digest, frames, width, height, shots, footage, ignored, complete, null, List.of(),
                    List.of(), "", "");
        }

        public Membership membership() {
            return new Membership(split, group);
        }

        /** The frames and pixels that were labelled. */
        public Coverage coverage() {
            return new Coverage(footage.labelled(), ignored);
        }

        /** The mean number of frames that share their masks in slow motion; else 1. */
        public double stride() {
            return footage.stride();
        }

        private SourceVideo at(String place) {
            return new SourceVideo(
                    videoId,
                    place,
                    digest,
                    frames,
                    width,
                    height,
                    shots,
                    footage,
                    ignored,
                    complete,
                    origin,
                    fixedCamera,
                    doubts,
                    split,
                    group);
        }
    }

    /**
     * The run of an output folder of this machine; empty where it has no run.json.
     *
     * @throws FlowCutException of type BadInput when that is damaged
     */
    public static Optional<StoredSummary> in(Path folder) {
        return DiskFiles.FAST.isFile(Location.of(folder.resolve(OutputNames.SUMMARY)))
                ? Optional.of(read(new LabelFiles(DiskFiles.FAST), folder.toString()))
                : Optional.empty();
    }

    /** Whether a place may be an output folder, and is not the file of a dataset. Some S3 servers fail for keys below a file. */
    public static boolean mayBeIn(String uri) {
        return !uri.matches("(?is).*\\.(json|ya?ml)/?");
    }

    /** How one video was labelled. In a collection, {@link #labelledBy()} has the methods of all videos together. */
    public Provenance labelledBy(SourceVideo video) {
        return video.origin() == null
                ? labelledBy
                : Provenance.of(video.origin().labelledBy());
    }

    public Instant started() {
        return Instant.parse(startedAt);
    }

    /** The origin of all videos for which run.json records none of their own. */
    public RecordedOrigin usualOrigin() {
        return new RecordedOrigin(labelledBy.toString(), startedAt, VideoOrigin.changed(config.values()));
    }

    static StoredSummary parse(InputStream in, Object source) throws IOException {
        return OutputFormat.readSummary(in, source, StoredSummary.class, SourceVideo.class, Integer.MAX_VALUE);
    }

    public Map<String, SourceVideo> byId() {
        return videos.stream().collect(Collectors.toMap(SourceVideo::videoId, video -> video));
    }

    /** Finds the videos of an output folder where they lie now. */
    public static MovedVideos places(FileSystem files, Location folder) {
        Optional<Instant> written = folder.path()
                .flatMap(path -> OutputManifest.beside(files, folder)
                        .filter(run -> Location.of(run.output())
                                .path()
                                .equals(Optional.of(path.toAbsolutePath().normalize())))
                        .map(run -> Instant.parse(run.finished())));
        return new MovedVideos(folder, written);
    }

    /**
     * Like {@link #read}, with the videos where they were labelled; empty where the folder has no run.json of a labelling run.
     *
     * @throws FlowCutException of type BadInput when the format is newer than this program
     */
    public static Optional<StoredSummary> find(FileSystem files, Location folder) {
        Location file = folder.resolve(OutputNames.SUMMARY);
        return files.open(file).flatMap(opened -> {
            try (InputStream in = opened) {
                return Optional.of(parse(in, file));
            } catch (JsonProcessingException e) {
                LOG.warn("{} was not written by flowcut label, and says nothing about earlier videos", file);
                return Optional.empty();
            } catch (IOException e) {
                throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
            }
        });
    }

    /** @throws FlowCutException of type BadInput when the folder has no run.json, or that lacks something */
    public static StoredSummary read(LabelFiles files, String folder) {
        StoredSummary run = asRecorded(files, folder);
        MovedVideos moved = places(files.files(), Location.of(folder));
        List<SourceVideo> videos = run.videos.stream()
                .map(video -> video.at(moved.find(video.uri(), video.digest())))
                .toList();
        return new StoredSummary(
                run.formatVersion,
                run.name,
                run.labelledBy,
                run.startedAt,
                run.seconds,
                run.busyCores,
                run.appended,
                run.classes,
                run.searchedClasses,
                run.promptsPath,
                run.duplicateRows,
                run.leftOut,
                run.digests,
                run.config,
                videos,
                run.estimate,
                run.warnings,
                run.warningDetails);
    }

    /** Like {@link #read}, with the videos where they were labelled. */
    public static StoredSummary asRecorded(LabelFiles files, String folder) {
        try (InputStream in = files.open(folder, OutputNames.SUMMARY)) {
            return parse(in, Location.of(folder).resolve(OutputNames.SUMMARY));
        } catch (IOException e) {
            String cause = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            String first = String.valueOf(cause).lines().findFirst().orElse("");
            throw FlowCutException.badInput(folder, "run.json was not written by flowcut label: " + first);
        }
    }
}
