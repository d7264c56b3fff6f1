package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.workflows.video.VideoInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What lies in {@code masks/} of an output folder, counted for each video. */
public final class WrittenMasks {
    private final Map<String, Folder> folders = new ConcurrentHashMap<>();

    private record Folder(int files, Instant oldest, Instant newest) {
        Folder plus(Folder other) {
            return new Folder(
                    files + other.files,
                    Collections.min(List.of(oldest, other.oldest)),
                    Collections.max(List.of(newest, other.newest)));
        }
    }

    public WrittenMasks(FileSystem files, Location output, StepProgress progress) {
        this(files, output, foldersIn(files, output.resolve(OutputNames.MASKS)), progress);
    }

    /** Counts only the masks of some videos, given by their ids. */
    public WrittenMasks(FileSystem files, Location output, List<String> videos, StepProgress progress) {
        Location masks = output.resolve(OutputNames.MASKS);
        StepProgress counted = progress.tally("masks counted");
        Parallel.forEach(
                masks,
                videos,
                video -> files.list(masks.resolve(video), file -> {
                    counted.finished(0);
                    if (!file.folder() && file.location().name().endsWith(".png")) {
                        folders.merge(video, new Folder(1, file.modified(), file.modified()), Folder::plus);
                    }
                }));
    }

    private static List<String> foldersIn(FileSystem files, Location masks) {
        List<String> names = new ArrayList<>();
        files.list(masks, entry -> {
            if (entry.folder()) {
                names.add(entry.location().name());
            }
        });
        return names;
    }

    /** How many frames of a video have their file. */
    public int count(VideoInfo video) {
        return folder(video).files();
    }

    /** Since when all masks of a video are there. */
    Instant oldest(VideoInfo video) {
        return folder(video).oldest();
    }

    /** Whether each labelled frame of a video has its file, and none has changed after some time. */
    boolean areWholeSince(VideoInfo video, Instant time) {
        return count(video) == video.labelled().count()
                && !folder(video).newest().isAfter(time);
    }

    private Folder folder(VideoInfo video) {
        return folders.getOrDefault(video.source().videoId(), new Folder(0, Instant.MIN, Instant.MIN));
    }

    /** The ids of all videos that have masks. */
    public Set<String> videos() {
        return Set.copyOf(folders.keySet());
    }
}
