package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;

/**
 * How a dataset of many videos is run.
 *
 * @param pageSize videos read from the manifest at a time
 * @param append whether the output keeps its other videos. It is no setting, but lies among them, so that a worker which would replace the output
 *     leaves the job to a newer one
 */
@Section("dataset")
public record DatasetConfig(
        @Setting(
                value =
                        "videos of one job that are processed at the same time; values above 200 count as 200. On a Temporal service, both this and chunk.parallelism grow with the workers unless one of them differs from its default",
                min = 1,
                max = 1000)
        int parallelism,

        int pageSize,

        @Setting(value = "videos that may fail before the run fails", min = 0, max = 1e9)
        int maxFailedVideos,

        @Added
        @Setting(
                value =
                        "how the output is written: as JSON with a PNG for each frame (files), or as a few large Parquet files (packed); empty = files",
                form = Settings.Form.LAYOUT)
        String layout,

        @Added boolean append)
        implements Strict {
    public static final DatasetConfig DEFAULT = new DatasetConfig(2, 50, 1_000_000_000, "", /* append= */ false);

    public DatasetConfig {
        // Both spellings of the default are the same job.
        layout = layout == null || layout.equals("files") ? "" : layout;
    }

    public boolean packed() {
        return layout.equals("packed");
    }
}
