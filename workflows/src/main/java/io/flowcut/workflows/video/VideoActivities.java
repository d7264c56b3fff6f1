package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PythonModel;
import io.flowcut.workflows.upgrade.Added;
import io.temporal.activity.ActivityInterface;
import java.util.List;
import java.util.Optional;

/** The steps of a video that need no accelerator. */
@ActivityInterface
public interface VideoActivities {
    /**
     * Asks what is stored of some chunks.
     *
     * @param first the first of them, from 0
     * @param end index after the last
     * @param refined whether it is about masks at the size of the frame, and not about what is kept of the motion
     * @param parts whether it is about parts in place of chunks
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record ChunkSearch(
            VideoInfo video,
            PipelineConfig config,
            int first,
            int end,
            boolean refined,
            @Added boolean parts) {}

    /**
     * What a search did not find.
     *
     * @param chunks ascending
     * @param steps the steps of a chunk with their models, without frames
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record ChunksMissing(List<Integer> chunks, List<StepStats> steps) {
        public ChunksMissing {
            chunks = List.copyOf(chunks);
            steps = List.copyOf(steps);
        }
    }

    /**
     * @param chunks list of what the tracks were made from, which is to be kept with them
     * @param tracks tracks of the video with their masks: the input of the dataset step
     * @param segments two-frame or longer segments for training
     * @param naming present where a trained model gave the tracks classes
     * @param described the video, where labelling has found out more about it than the probe
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record MatchingResult(
            ArtifactRef chunks,
            ArtifactRef tracks,
            ArtifactRef segments,
            int maskCount,
            int trackCount,
            int segmentCount,
            StepStats stats,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Naming> naming,
            @Added Optional<VideoInfo> described,
            @Added Optional<DetectionCounts> detections) {
        public MatchingResult {
            naming = naming == null ? Optional.empty() : naming;
            detections = detections == null ? Optional.empty() : detections;
            described = described == null ? Optional.empty() : described;
        }

        /** The result of a video with these tracks. */
        public VideoResult of(VideoInfo video, List<StepStats> steps, List<Integer> shots) {
            VideoInfo info = described.orElse(video);
            return new VideoResult(
                    info,
                    chunks,
                    tracks,
                    segments,
                    maskCount,
                    trackCount,
                    segmentCount,
                    steps,
                    shots,
                    naming,
                    Optional.empty(),
                    Optional.empty(),
                    detections);
        }

        public MatchingResult with(VideoInfo video) {
            return new MatchingResult(
                    chunks,
                    tracks,
                    segments,
                    maskCount,
                    trackCount,
                    segmentCount,
                    stats,
                    naming,
                    Optional.of(video),
                    detections);
        }

        public MatchingResult with(StepStats other) {
            return new MatchingResult(
                    chunks,
                    tracks,
                    segments,
                    maskCount,
                    trackCount,
                    segmentCount,
                    other,
                    naming,
                    described,
                    detections);
        }

        public MatchingResult with(Naming named) {
            Optional<Naming> given = Optional.of(named);
            return new MatchingResult(
                    chunks, tracks, segments, maskCount, trackCount, segmentCount, stats, given, described, detections);
        }
    }

    /** Reads the whole video once: counts, sizes, digest. Fails with BadInput when there is nothing to label. */
    VideoInfo probe(VideoSource source);

    /** The number of parts of the probe that several workers can do ahead of it; 0 for all but long video files. */
    int divideProbe(VideoSource source);

    /** Stores one of these, from 0, for the probe to find. */
    StepStats probePart(VideoSource source, int part);

    /**
     * @param config the settings of the video, which say so where one proposer suits all of it
     * @param needsModelCheck whether {@link ChunkActivities#checkModel} has to complete these settings, for another plan
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Planned(
            VideoPlan plan,
            PipelineConfig config,
            @Added @JsonProperty("unchecked") boolean needsModelCheck) {
        public Planned(VideoPlan plan, PipelineConfig config) {
            this(plan, config, /* needsModelCheck= */ false);
        }

        /** Whether the detector is a model in Python that is known to return masks. */
        boolean givesMasks() {
            return config.detector().python().filter(PythonModel::masks).isPresent();
        }

        /** Whether this is a plan for boxes that the model's check has not confirmed. */
        boolean mayYetGiveMasks() {
            return needsModelCheck && !givesMasks();
        }
    }

    /**
     * Decides what is done to label a video.
     *
     * @param video all frames, repeats too
     */
    Planned planVideo(ChunkRequest video);

    ChunksMissing findMissing(ChunkSearch search);

    /**
     * What was found in a whole video.
     *
     * @param shots the first frame of each shot, ascending
     * @param stages the further stages of the whole video whose results are not stored; they may need a GPU, and this step does not
     * @param proposers those that have work in these shots
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record ObjectsFound(
            List<Integer> shots,
            StepStats stats,
            @Added List<DeclaredStage> stages,
            @Added List<VideoPlan.Proposer> proposers) {
        public ObjectsFound {
            shots = List.copyOf(shots);
            stages = stages == null ? List.of() : List.copyOf(stages);
            proposers = proposers == null ? List.of() : List.copyOf(proposers);
        }
    }

    /**
     * Finds the shots of a video, and without a network their objects: token masks for each frame.
     *
     * @param video all frames, repeats too
     */
    ObjectsFound findObjects(ChunkRequest video);

    /**
     * Stores the tracks from which SAM starts, window by window.
     *
     * @param video all frames, repeats too
     */
    StepStats findTracks(ChunkRequest video);

    /** Brings token masks to the size of the frame. */
    StepStats refineMasks(ChunkRequest chunk);

    /**
     * Matches the masks of the whole video into segments and tracks.
     *
     * @param video all frames, repeats too
     */
    MatchingResult matchMasks(ChunkRequest video);
}
