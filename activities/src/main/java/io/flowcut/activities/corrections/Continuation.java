package io.flowcut.activities.corrections;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.corrections.CorrectionFile.Video;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A video of an output, and a file with another digest that has the same frames, and perhaps more at its end. */
public record Continuation(SourceVideo before, VideoInfo now) {

    /** Makes the files of corrections apply to the new digests. They still apply to the earlier ones, so a job that is killed now loses nothing. */
    public static void carryCorrections(List<Continuation> videos, FileSystem files, Location output) {
        ListMultimap<String, Continuation> byDigest = Multimaps.index(videos, video -> video.before.digest());
        List<Location> places = new ArrayList<>();
        files.list(
                output.resolve(OutputNames.CHECKED),
                entry -> CheckedTracks.name(entry).ifPresent(name -> places.add(entry.location())));
        for (Location place : places) {
            CorrectionFile stored = CorrectionFile.read(files, place).orElse(null);
            Video madeOn = stored == null ? null : stored.video();
            if (stored == null || madeOn == null) {
                continue;
            }
            Video video = madeOn;
            Set<Integer> edges = new HashSet<>(stored.corrections().edges());
            for (String digest : madeOn.digests()) {
                for (Continuation next : byDigest.get(digest)) {
                    video = next.extend(video);
                    // Nobody has seen the frames that were added.
                    if (next.now.frames() > next.before.frames()) {
                        edges.add(next.before.frames());
                    }
                }
            }
            if (!video.equals(madeOn)) {
                new CorrectionFile(video, stored.tracks(), stored.removed(), stored.left(), edges, stored.removals())
                        .write(files, place);
            }
        }
    }

    private Video extend(Video video) {
        if (video.digests().contains(now.digest())) {
            return video;
        }
        Map<String, Integer> versions = new HashMap<>(video.versions());
        versions.put(before.digest(), before.frames());
        versions.put(now.digest(), now.frames());
        return new Video(now.digest(), now.source().uri(), versions);
    }
}
