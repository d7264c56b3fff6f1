package io.flowcut.activities.collection;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.corrections.CompleteFrames;
import io.flowcut.activities.corrections.Continuation;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameChecksums.Match;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the videos of a job that have the frames of a published video under another digest, because the file was remuxed or has grown. What people have
 * stored for a video is keyed by its digest, so it has to be carried over. No video file is read. Not thread-safe.
 */
public final class ContinuedVideos {
    private static final Logger LOG = LoggerFactory.getLogger(ContinuedVideos.class);

    private final ArtifactStore store;
    private final Map<String, SourceVideo> byId = new HashMap<>();
    private final ListMultimap<String, SourceVideo> byFingerprint = ArrayListMultimap.create();
    private final List<Continuation> found = new ArrayList<>();

    ContinuedVideos(OutputSnapshot published, ArtifactStore store) {
        this.store = store;
        for (SourceVideo video :
                published.findSummary().map(StoredSummary::videos).orElse(List.of())) {
            if (!video.footage().fingerprint().isEmpty()) {
                byId.put(video.videoId(), video);
                byFingerprint.put(video.footage().fingerprint(), video);
            }
        }
    }

    /** Compares the frames of a video with those of the published video of an id. */
    Match match(String id, VideoInfo video) {
        SourceVideo before = byId.get(id);
        if (before == null || before.width() != video.width() || before.height() != video.height()) {
            return Match.OTHER;
        }
        String earlier = before.footage().fingerprint();
        String now = video.footage().fingerprint();
        if (video.frames() < before.frames() || !FrameChecksums.start(earlier).equals(FrameChecksums.start(now))) {
            return Match.OTHER;
        }
        return earlier.equals(now) && video.frames() == before.frames()
                ? Match.SAME
                : FrameChecksums.of(video, store).match(earlier);
    }

    /** Notes a video of the job. It continues the published video of its id, or else is a remuxed copy of others. */
    void add(VideoInfo video) {
        String id = video.source().videoId();
        List<SourceVideo> earlier = match(id, video) == Match.OTHER
                ? byFingerprint.get(video.footage().fingerprint())
                : Optional.ofNullable(byId.get(id)).stream().toList();
        earlier.stream()
                .filter(before -> !before.digest().equals(video.digest()))
                .filter(before -> match(before.videoId(), video) != Match.OTHER)
                .forEach(before -> found.add(new Continuation(before, video)));
    }

    /** Whether {@link #carryOver} may change the output folder. */
    public boolean mayCarryOver(FileSystem files, Location output) {
        return !found.isEmpty()
                && (files.isFolder(output.resolve(OutputNames.CHECKED))
                        || files.isFile(output.resolve(OutputNames.ARENA)));
    }

    /**
     * Makes the corrections, the complete frames and the arenas of the published videos hold for those that continue them. The caller must have the turn to
     * write to the output. It can be repeated.
     */
    public void carryOver(FileSystem files, Location output) {
        if (found.isEmpty()) {
            return;
        }
        Continuation.carryCorrections(found, files, output);
        CompleteFrames complete = new CompleteFrames(files, output, store);
        found.forEach(complete::carryOver);
        try {
            carryArenas(files, output.resolve(OutputNames.ARENA));
        } catch (FlowCutException e) {
            // A mistake in a file that people edit must not fail the job.
            e.rethrowUnless(ErrorType.BAD_INPUT);
            LOG.warn("the arenas of remuxed or grown videos are not updated: {}", e.getMessage());
        }
    }

    private void carryArenas(FileSystem files, Location file) {
        ArenaFile before = ArenaFile.find(files, file).orElse(ArenaFile.EMPTY);
        Map<String, SourceVideo> staying = new HashMap<>(byId);
        found.forEach(video -> staying.remove(video.now().source().videoId()));
        ArenaFile after = before;
        for (Continuation video : found) {
            String id = video.now().source().videoId();
            String digest = video.before().digest();
            Optional<ArenaFile.OfVideo> own = before.own(video.before().videoId(), digest);
            if (own.isPresent() && after.own(id, video.now().digest()).isEmpty()) {
                if (staying.values().stream().noneMatch(other -> other.digest().equals(digest))) {
                    after = after.withOwn(id, digest, Optional.empty());
                }
                after = after.withOwn(id, video.now().digest(), own.map(ArenaFile.OfVideo::arena));
            }
        }
        if (!after.equals(before)) {
            after.write(files, file);
        }
    }
}
