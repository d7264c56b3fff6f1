package io.flowcut.activities.video.input;

import io.flowcut.workflows.video.VideoSource;
import java.util.List;

/**
 * The rows of a job's lists that give no video.
 *
 * @param faulty a stand-in for each faulty row, which the job skips with its reason
 * @param duplicates how many rows say the same as an earlier one
 */
public record UnusedRows(List<VideoSource> faulty, int duplicates) {
    public static final UnusedRows NONE = new UnusedRows(List.of(), 0);
}
