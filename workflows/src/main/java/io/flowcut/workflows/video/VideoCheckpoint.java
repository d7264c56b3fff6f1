package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;

/**
 * State that VideoWorkflow carries over continue-as-new.
 *
 * @param nextChunk index of the first chunk that may need work before the objects are found, or after it
 * @param startedMillis workflow time of the first run's start, moved on by the length of every pause, in milliseconds
 *     since 1970
 * @param shots the first frame of each shot; empty until objects were found in the whole video, after which masks are
 *     refined
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoCheckpoint(
        VideoInfo info, int nextChunk, List<StepStats> stats, long startedMillis, List<Integer> shots) {
    public VideoCheckpoint {
        stats = List.copyOf(stats);
        shots = List.copyOf(shots);
    }

    /** The state of a video that was just probed. */
    public static VideoCheckpoint start(VideoInfo info, long startedMillis) {
        // Workers of earlier releases do not tell the time.
        List<StepStats> stats =
                info.probeSeconds() > 0 ? List.of(StepStats.timed("probe", info.probeSeconds())) : List.of();
        return new VideoCheckpoint(info.probedIn(0), 0, stats, startedMillis, List.of());
    }
}
