package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.video.VideoActivities.Planned;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * State that VideoWorkflow carries over continue-as-new.
 *
 * @param nextChunk index of the first chunk that may need work before the objects are found, or after it
 * @param startedMillis workflow time of the first run's start, moved on by the length of every pause, in milliseconds
 *     since 1970
 * @param shots the first frame of each shot; empty until objects were found in the whole video, after which masks are
 *     refined
 * @param planned empty until the plan is made
 * @param inParts whether the stages by parts are still to be finished; {@code nextChunk} then counts parts
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoCheckpoint(
        VideoInfo info,
        int nextChunk,
        List<StepStats> stats,
        long startedMillis,
        List<Integer> shots,
        @Added Optional<Planned> planned,
        @Added boolean inParts) {
    public VideoCheckpoint {
        stats = List.copyOf(stats);
        shots = List.copyOf(shots);
        planned = planned == null ? Optional.empty() : planned;
    }

    /** The state of a video that was just probed. */
    public static VideoCheckpoint start(VideoInfo info, long startedMillis) {
        List<StepStats> stats =
                info.probeSeconds() > 0 ? List.of(StepStats.timed("probe", info.probeSeconds())) : List.of();
        return new VideoCheckpoint(
                info.probedIn(0), 0, stats, startedMillis, List.of(), Optional.empty(), /* inParts= */ false);
    }

    VideoCheckpoint with(Planned made) {
        return new VideoCheckpoint(info, nextChunk, stats, startedMillis, shots, Optional.of(made), inParts);
    }

    VideoCheckpoint after(StepStats step) {
        List<StepStats> all = Stream.concat(stats.stream(), Stream.of(step)).toList();
        return new VideoCheckpoint(info, nextChunk, all, startedMillis, shots, planned, inParts);
    }

    VideoCheckpoint afterParts() {
        return new VideoCheckpoint(info, 0, stats, startedMillis, shots, planned, /* inParts= */ false);
    }

    VideoPlan plan() {
        return planned.orElseThrow().plan();
    }

    PipelineConfig config() {
        return planned.orElseThrow().config();
    }
}
