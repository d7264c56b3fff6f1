package io.flowcut.activities.label;

import com.google.common.collect.Lists;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.LongListing;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.workflows.video.VideoInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What lies in {@code masks/} of an output folder, counted for each video. Another attempt goes on with the next videos. */
public final class WrittenMasks {
    private final Map<String, Folder> folders;

    private record Folder(int files, Instant oldest) {
        Folder plus(Folder other) {
            return new Folder(files + other.files, Collections.min(List.of(oldest, other.oldest)));
        }
    }

    public WrittenMasks(FileSystem files, Location output, ArtifactStore store, StepProgress progress) {
        Location masks = output.resolve(OutputNames.MASKS);
        LongListing listing = new LongListing(files, store, progress);
        folders = Checkpoint.onceInTask(store, "masks in " + output.uri(), progress, checkpoint -> {
            List<String> videos = checkpoint.once(() -> foldersIn(listing, masks));
            StepProgress counted = progress.tally("masks counted");
            return checkpoint.loop(
                    "groups of folders counted",
                    Lists.partition(videos, Parallel.REQUESTS),
                    HashMap::new,
                    (all, next) -> all.putAll(countFiles(listing, masks, next, counted)));
        });
    }

    private static Map<String, Folder> countFiles(
            LongListing listing, Location masks, List<String> videos, StepProgress counted) {
        Map<String, Folder> found = new ConcurrentHashMap<>();
        Parallel.forEach(
                masks,
                videos,
                video -> listing.list(masks.resolve(video), file -> {
                    counted.finished(0);
                    if (!file.folder() && file.location().name().endsWith(".png")) {
                        found.merge(video, new Folder(1, file.modified()), Folder::plus);
                    }
                }));
        return found;
    }

    private static List<String> foldersIn(LongListing listing, Location masks) {
        List<String> names = new ArrayList<>();
        listing.list(masks, entry -> {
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

    private Folder folder(VideoInfo video) {
        return folders.getOrDefault(video.source().videoId(), new Folder(0, Instant.MIN));
    }

    /** The ids of all videos that have masks. */
    Set<String> videos() {
        return Set.copyOf(folders.keySet());
    }
}
