package io.flowcut.worker.output;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.doubts.Doubts;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.SearchedClasses;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.worker.report.DoubtRanking;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.Warning;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** What run.json says of the videos beyond their outcomes. That may take a request for each, so it is collected in one pass. */
final class VideoDetails {
    /** By the ids of the videos that have any. They are deflated, since each of 100,000 videos may have a region. */
    private final Map<String, byte[]> ignored = new HashMap<>();

    private final Map<String, List<FrameRange>> complete = new HashMap<>();

    private final Set<LeftOutFiles> leftOut = new LinkedHashSet<>();
    private final Sha256 contents = new Sha256();
    /** The names in each stored list of classes, by its digest. */
    private final Map<String, List<String>> classLists = new HashMap<>();

    private final Map<List<String>, List<String>> idsByClasses = new LinkedHashMap<>();
    private DoubtRanking doubts = DoubtRanking.NONE;
    private boolean prompts;
    private long newFrames;
    private long stillFrames;

    private VideoDetails() {}

    static VideoDetails of(
            ArtifactRef outcomes,
            BiFunction<VideoResult, Coverage, List<FrameRange>> completeFrames,
            ArtifactStore store,
            StepProgress progress) {
        Iterable<VideoResult> labelled = new Outcomes(store).labelled(outcomes);
        StepProgress described = progress.tally("videos described");
        VideoDetails all = new VideoDetails();
        for (VideoResult video : Outcomes.prefetched(store, labelled, VideoDetails::reads)) {
            Coverage seen = recorded(video).orElseGet(() -> Coverage.of(video.info(), store));
            all.add(video, seen.ignored(), completeFrames.apply(video, seen));
            all.addClasses(video, store);
            described.finished(0);
        }
        return all;
    }

    private static List<ArtifactRef> reads(VideoResult video) {
        return recordedPixels(video).isPresent() ? List.of() : Coverage.reads(video.info());
    }

    /** The coverage of a kept video with ignored pixels, which takes no request. */
    private static Optional<Coverage> recorded(VideoResult video) {
        VideoInfo info = video.info();
        return recordedPixels(video)
                .map(runs -> new Coverage(info.labelled(), Rle.parse(info.width(), info.height(), runs)));
    }

    private static Optional<String> recordedPixels(VideoResult video) {
        return video.kept().flatMap(VideoOrigin.Kept::ignored).filter(runs -> !runs.isEmpty());
    }

    private void add(VideoResult video, @Nullable Rle pixels, List<FrameRange> frames) {
        String id = video.videoId();
        VideoInfo info = video.info();
        contents.bytes(info.digest().getBytes(StandardCharsets.US_ASCII));
        LeftOutFiles.ofVideo(info.source().uri(), info.footage()).forEach(leftOut::add);
        prompts |= info.source().prompts().isPresent();
        newFrames += video.kept().isEmpty() ? info.labelled().count() : 0;
        stillFrames += info.warnsOf(Warning.NOTHING_MOVES)
                ? info.labelled().count()
                : info.footage().idleFrames();
        if (!info.doubts().isEmpty()) {
            doubts = doubts.with(id, Doubts.outside(info, frames));
        }
        if (pixels != null) {
            ignored.put(id, Deflated.encode(Deflated.FAST, out -> out.write(Json.bytes(pixels))));
        }
        if (!frames.isEmpty()) {
            complete.put(id, frames);
        }
    }

    private void addClasses(VideoResult video, ArtifactStore store) {
        Naming naming = video.naming().orElse(null);
        if (naming != null
                && video.origin()
                        .filter(origin -> SearchedClasses.applyTo(origin.labelledBy(), origin.settings()))
                        .isPresent()) {
            List<String> names = naming.searched()
                    .orElseGet(() -> classLists.computeIfAbsent(
                            naming.classes().sha256(),
                            key -> ClassDefinitions.read(store, naming.classes())
                                    .names()));
            idsByClasses.computeIfAbsent(names, key -> new ArrayList<>()).add(video.videoId());
        }
    }

    List<SearchedClasses> searchedClasses() {
        return idsByClasses.entrySet().stream()
                .map(group -> new SearchedClasses(group.getKey(), group.getValue(), /* uncertain= */ false))
                .filter(group -> !group.classes().isEmpty())
                .toList();
    }

    /** The digest over the contents of all videos; to be called once. */
    String inputs() {
        return contents.hex();
    }

    /** What the probes have left out. */
    Set<LeftOutFiles> leftOut() {
        return leftOut;
    }

    DoubtRanking doubts() {
        return doubts;
    }

    boolean hasPrompts() {
        return prompts;
    }

    /** Those that the last job has labelled. */
    long newFrames() {
        return newFrames;
    }

    /** Idle frames, and all frames of the videos in which only the camera moves. */
    long stillFrames() {
        return stillFrames;
    }

    /** As {@link Coverage#ignored}. */
    @Nullable
    Rle ignored(VideoResult video) {
        byte[] deflated = ignored.get(video.videoId());
        return deflated == null
                ? null
                : Deflated.decode("ignored pixels", deflated, in -> Json.own(in.readAllBytes(), Rle.class));
    }

    /** The frames in which no object is missing. */
    List<FrameRange> complete(VideoResult video) {
        return complete.getOrDefault(video.videoId(), List.of());
    }
}
