package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.probe.MovedVideos;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What later steps need to know of a labelling run: the fields of its run.json that are read. Of every video one {@link
 * SourceVideo} is held, some 200 bytes.
 *
 * @param labelledBy how the labels were made
 * @param estimate from a review; null where there is none
 */
public record LabelRun(
        Provenance labelledBy,
        Digests digests,
        Config config,
        List<SourceVideo> videos,
        @Nullable Estimate estimate) {
    private static final Logger LOG = LoggerFactory.getLogger(LabelRun.class);
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    public LabelRun {
        require("labelledBy, digests, config or videos", labelledBy, digests, config, videos);
    }

    /** Jackson could refuse all missing values, but later formats have added some. */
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

    /** @param footage null in formats 1 and 2 */
    public record Config(Matching matching, @Nullable Part footage) {
        public Config {
            require("matching", matching);
        }
    }

    /** The settings {@code footage.*} of the run. A manifest may give a video others. */
    public record Part(String region) {
        public Part {
            region = region == null ? "" : region;
        }
    }

    /** The settings {@code matching.*} of the run. */
    public record Matching(
            @JsonProperty(required = true) int maxGap,
            @JsonProperty(required = true) double minIou) {}

    /**
     * @param uri where it lies now
     * @param digest SHA-256 of its content
     * @param shots the first frame of each shot
     * @param footage null in formats 1 and 2, whose videos were labelled whole
     * @param ignored as in {@link Coverage}; format 3 has none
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
            @Nullable Footage footage,
            @Nullable Rle ignored,
            List<FrameRange> complete,
            @Nullable RecordedOrigin origin) {
        public SourceVideo {
            // JSON has it only where there are some.
            complete = complete == null ? List.of() : complete;
            require("videoId, uri, digest or shots", videoId, uri, digest, shots);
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
                @Nullable Footage footage,
                @Nullable Rle ignored,
                List<FrameRange> complete) {
            this(videoId, uri, digest, frames, width, height, shots, footage, ignored, complete, null);
        }

        /** What was looked at. Format 3 tells only the rectangle around a region, and not whether bars made it. */
        public Coverage coverage() {
            if (footage == null) {
                return Coverage.all(frames);
            }
            Box region = footage.region();
            boolean cropped = ignored == null && !footage.bars() && region.area() < (long) width * height;
            Rle unseen = cropped ? Rle.ofBox(region, width, height).inverted() : ignored;
            return new Coverage(footage.labelled(), unseen);
        }

        /** The mean number of frames that share their masks in slow motion; else 1. */
        public double stride() {
            return footage == null ? 1 : footage.stride();
        }

        private SourceVideo at(String place) {
            return new SourceVideo(
                    videoId, place, digest, frames, width, height, shots, footage, ignored, complete, origin);
        }
    }

    /**
     * The run of an output folder of this machine; empty where it has no run.json.
     *
     * @throws FlowCutException of type BadInput when that is damaged
     */
    public static Optional<LabelRun> in(Path folder) {
        return Files.isRegularFile(folder.resolve(OutputNames.SUMMARY))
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

    public Map<String, SourceVideo> byId() {
        return videos.stream().collect(Collectors.toMap(SourceVideo::videoId, video -> video));
    }

    /** Finds the videos of an output folder where they lie now. */
    public static MovedVideos places(FileSystem files, Location folder) {
        Optional<Instant> written = folder.path()
                .flatMap(path -> RunManifest.beside(files, folder)
                        .filter(run -> Location.of(run.output())
                                .path()
                                .equals(Optional.of(path.toAbsolutePath().normalize())))
                        .map(run -> Instant.parse(run.finished())));
        return new MovedVideos(folder, written);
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
                throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
            }
        });
    }

    /** @throws FlowCutException of type BadInput when the folder has no run.json, or that lacks something */
    public static LabelRun read(LabelFiles files, String folder) {
        try (InputStream in = files.open(folder, OutputNames.SUMMARY)) {
            LabelRun run = MAPPER.readValue(in, LabelRun.class);
            MovedVideos moved = places(files.files(), Location.of(folder));
            List<SourceVideo> videos = run.videos.stream()
                    .map(video -> video.at(moved.find(video.uri(), video.digest())))
                    .toList();
            return new LabelRun(run.labelledBy, run.digests, run.config, videos, run.estimate);
        } catch (IOException e) {
            String cause = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            String first = String.valueOf(cause).lines().findFirst().orElse("");
            throw FlowCutException.badInput(folder, "run.json is not that of flowcut label: " + first);
        }
    }
}
