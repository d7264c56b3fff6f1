package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Result of labelling one video: references and counts, never pixels.
 *
 * @param shots the first frame of each shot, where shots were looked for
 * @param naming empty where tracks were not named
 * @param plan how it was labelled; empty where a release without plans has labelled it, or has stored this result
 * @param origin empty until it is assembled into an output, and where a release up to 0.6.0 has done that
 * @param detections present where a detector has labelled it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoResult(
        VideoInfo info,
        ArtifactRef chunks,
        ArtifactRef tracks,
        ArtifactRef segments,
        int maskCount,
        int trackCount,
        int segmentCount,
        List<StepStats> stats,
        List<Integer> shots,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Naming> naming,
        @Added Optional<VideoPlan> plan,
        @Added Optional<VideoOrigin> origin,
        @Added Optional<DetectionCounts> detections) {
    public VideoResult {
        stats = List.copyOf(stats);
        shots = List.copyOf(shots);
        naming = naming == null ? Optional.empty() : naming;
        plan = plan == null ? Optional.empty() : plan;
        origin = origin == null ? Optional.empty() : origin;
        detections = detections == null ? Optional.empty() : detections;
    }

    /** A result that no detector has made. */
    public VideoResult(
            VideoInfo info,
            ArtifactRef chunks,
            ArtifactRef tracks,
            ArtifactRef segments,
            int maskCount,
            int trackCount,
            int segmentCount,
            List<StepStats> stats,
            List<Integer> shots,
            Optional<Naming> naming,
            Optional<VideoPlan> plan,
            Optional<VideoOrigin> origin) {
        this(
                info,
                chunks,
                tracks,
                segments,
                maskCount,
                trackCount,
                segmentCount,
                stats,
                shots,
                naming,
                plan,
                origin,
                Optional.empty());
    }

    public String videoId() {
        return info.source().videoId();
    }

    /** This result for a video that lies elsewhere now. */
    public VideoResult at(String uri) {
        return with(info.at(uri));
    }

    /** This result with another description of its frames. */
    public VideoResult with(VideoInfo video) {
        return new VideoResult(
                video,
                chunks,
                tracks,
                segments,
                maskCount,
                trackCount,
                segmentCount,
                stats,
                shots,
                naming,
                plan,
                origin,
                detections);
    }

    /** This result with other tracks, and the segments that these make. */
    public VideoResult with(
            ArtifactRef newTracks, ArtifactRef pairs, int masks, int count, int pairCount, Optional<Naming> named) {
        return new VideoResult(
                info, chunks, newTracks, pairs, masks, count, pairCount, stats, shots, named, plan, origin, detections);
    }

    public VideoResult withDoubts(List<Doubt> doubts) {
        return with(info.withDoubts(doubts));
    }

    public VideoResult with(VideoOrigin known) {
        return new VideoResult(
                info,
                chunks,
                tracks,
                segments,
                maskCount,
                trackCount,
                segmentCount,
                stats,
                shots,
                naming,
                plan,
                Optional.of(known),
                detections);
    }

    /** Present where an output has kept it from an earlier job. */
    public Optional<VideoOrigin.Kept> kept() {
        return origin.flatMap(VideoOrigin::kept);
    }

    /** This result after one more step. */
    public VideoResult after(StepStats step) {
        List<StepStats> all = Stream.concat(stats.stream(), Stream.of(step)).toList();
        return new VideoResult(
                info,
                chunks,
                tracks,
                segments,
                maskCount,
                trackCount,
                segmentCount,
                all,
                shots,
                naming,
                plan,
                origin,
                detections);
    }

    /** The result as it leaves its workflow: workers of any version may export and assemble it. */
    VideoResult labelledBy(Optional<VideoPlan> followed) {
        VideoInfo free = info.from(info.source().withPlanVersion(0).withListOnly(false));
        return new VideoResult(
                free,
                chunks,
                tracks,
                segments,
                maskCount,
                trackCount,
                segmentCount,
                stats,
                shots,
                naming,
                followed,
                origin,
                detections);
    }
}
