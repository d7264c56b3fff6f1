package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.workflows.video.VideoInfo;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What lies in {@code masks/} of an output folder, counted for each video in one listing. */
public final class WrittenMasks {
    private final Map<String, Folder> folders = new HashMap<>();

    private record Folder(int files, Instant oldest) {}

    public WrittenMasks(FileSystem files, Location output, StepProgress progress) {
        StepProgress counted = progress.tally("masks counted");
        Location masks = output.resolve(OutputNames.MASKS);
        files.walk(masks, file -> {
            counted.finished(0);
            String path = file.location().in(masks);
            if (path.endsWith(".png") && path.contains("/")) {
                folders.merge(
                        path.substring(0, path.indexOf('/')),
                        new Folder(1, file.modified()),
                        (some, one) ->
                                new Folder(some.files() + 1, Collections.min(List.of(some.oldest(), one.oldest()))));
            }
        });
    }

    /** How many frames of a video have their file. */
    public int count(VideoInfo video) {
        return folder(video).files();
    }

    /** Since when all masks of a video are there. */
    Instant oldest(VideoInfo video) {
        return folder(video).oldest();
    }

    private Folder folder(VideoInfo video) {
        return folders.getOrDefault(video.source().videoId(), new Folder(0, Instant.MIN));
    }

    /** The ids of all videos that have masks. */
    Set<String> videos() {
        return Set.copyOf(folders.keySet());
    }
}
