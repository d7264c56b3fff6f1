package io.flowcut.activities.collection;

import com.google.common.collect.Streams;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.RecordedOrigin;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.video.probe.VideoContent;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The labels that an output folder holds, and what they were made from. The folder says which videos it has, and the store has their tracks. Where the
 * store has lost these, they are read back from the labels. Not thread-safe.
 */
public final class PublishedLabels {
    private static final RecordedOrigin UNKNOWN = new RecordedOrigin("", "", Map.of());

    private final FileSystem files;
    private final ArtifactStore store;
    private final Location root;
    private final Optional<RecordedRun> summary;
    private final Optional<RunManifest> run;
    private final RecordedOrigin usualOrigin;
    private final Map<String, RecordedRun.Video> recorded = new LinkedHashMap<>();

    /** The masks of the videos that were read back from the labels, as {@link #masksOf} tells them. */
    private final Set<String> restoredMasks = new HashSet<>();

    private boolean checksTheStore;

    /** A video of the labels. */
    public record Listed(String videoId, String uri, String digest) {
        /** Whether an input is this video: it lies in its place, or else has its content, for which it is read. */
        public boolean isAt(String input, Storage storage) {
            return input.equals(uri)
                    || VideoContent.among(storage, input, Set.of(digest)).isPresent();
        }
    }

    public PublishedLabels(FileSystem files, ArtifactStore store, Location root) {
        this.files = files;
        this.store = store;
        this.root = root;
        summary = RecordedRun.find(files, root);
        summary.ifPresent(one -> one.videos().forEach(video -> recorded.put(video.videoId(), video)));
        usualOrigin = summary.map(RecordedRun::origin).orElse(UNKNOWN);
        Optional<RunManifest> beside = RunManifest.beside(files, root);
        if (summary.isPresent()) {
            String digest = summary.get().digests().dataset();
            Predicate<RunManifest> wroteThem = one -> one.digest().equals(digest);
            run = beside.filter(wroteThem)
                    .or(() -> RunManifest.find(store, root.uri()).filter(wroteThem));
        } else {
            // A kill has come between two files. These are the last labels that were whole.
            run = beside.filter(any -> hasLabelFile());
        }
    }

    private boolean hasLabelFile() {
        return files.isFile(packed().labelFile());
    }

    private PackedFolder packed() {
        return new PackedFolder(files, root);
    }

    /** That of the labels, as run.json has it; empty without that file. */
    public String digest() {
        return summary.map(one -> one.digests().dataset()).orElse("");
    }

    public Optional<RunManifest> run() {
        return run;
    }

    public boolean isEmpty() {
        return summary.isEmpty() && run.isEmpty();
    }

    /** @throws FlowCutException of type BadInput where the folder has labels, and nothing tells which videos they are of */
    public void requireKnown() {
        if (isEmpty() && hasLabelFile()) {
            throw FlowCutException.badInput(
                    root,
                    "holds labels without a run.json, so nothing can be added to them; if a job has written them,"
                            + " flowcut result JOB writes that file");
        }
    }

    public boolean isPacked() {
        return packed().isPacked();
    }

    /** Its videos, in their order. */
    public List<Listed> videos() {
        List<Listed> videos = new ArrayList<>();
        if (summary.isPresent()) {
            recorded.values().forEach(video -> videos.add(new Listed(video.videoId(), video.uri(), video.digest())));
        } else {
            forEachStored(video -> videos.add(new Listed(
                    video.videoId(), video.info().source().uri(), video.info().digest())));
        }
        return videos;
    }

    /** Hands over the videos as far as the store has their outcomes, before any correction. */
    public void forEachStored(Consumer<VideoResult> action) {
        run.ifPresent(one -> forEachIn(store, one.found(), video -> action.accept(asKept(video))));
    }

    /** A store that has lost outcomes is no fault here: the callers then do without a short cut. */
    static void forEachIn(ArtifactStore store, ArtifactRef outcomes, Consumer<VideoResult> action) {
        try {
            new Outcomes(store).labelled(outcomes).forEach(action);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
        }
    }

    /** Makes {@link #keep} look for every stored object of a video, which takes several requests for each. */
    public void checkTheStore() {
        checksTheStore = true;
    }

    /**
     * Hands over some of the videos in their order, before any correction, and marked as kept.
     *
     * @throws FlowCutException of type LostArtifact where their outcomes are gone, unless {@link #checkTheStore} was called
     */
    void keep(Predicate<String> wanted, Consumer<VideoResult> action, StepProgress progress) {
        if (run.isPresent() && (!checksTheStore || summary.isEmpty())) {
            Streams.stream(new Outcomes(store).labelled(run.get().found()))
                    .filter(video -> wanted.test(video.videoId()))
                    .forEach(video -> action.accept(asKept(video)));
        } else if (summary.isPresent()) {
            restore(summary.get(), wanted, action, progress.tally("earlier videos checked"));
        }
    }

    private void restore(
            RecordedRun all, Predicate<String> wanted, Consumer<VideoResult> action, StepProgress progress) {
        Map<String, VideoResult> stored = new HashMap<>();
        forEachStored(video -> stored.put(video.videoId(), video));
        String namedBy = all.classes() == null ? "" : all.classes().namedBy();
        try (LabelReadBack labels = LabelReadBack.open(packed())) {
            RestoredVideos restorer = new RestoredVideos(store, labels, namedBy);
            for (RecordedRun.Video video : recorded.values()) {
                if (wanted.test(video.videoId())) {
                    Optional<VideoResult> known = Optional.ofNullable(stored.get(video.videoId()));
                    action.accept(known.filter(restorer::isStored).orElseGet(() -> {
                        VideoResult restored = restorer.restore(video, known, origin(video.videoId()));
                        restoredMasks.add(masksOf(restored));
                        return restored;
                    }));
                }
                progress.finished(0);
            }
        }
    }

    /** How many videos {@link #keep} has read back from the labels. */
    int restored() {
        return restoredMasks.size();
    }

    private VideoResult asKept(VideoResult video) {
        if (video.kept().isPresent()) {
            return video;
        }
        VideoOrigin told = origin(video.videoId());
        return video.with(
                video.origin().map(own -> own.with(told.kept().orElseThrow())).orElse(told));
    }

    /** As far as run.json tells it. */
    private VideoOrigin origin(String id) {
        Optional<RecordedRun.Video> video = Optional.ofNullable(recorded.get(id));
        RecordedOrigin told = video.map(RecordedRun.Video::origin).orElse(usualOrigin);
        Optional<String> ignored =
                video.map(one -> one.ignored() == null ? "" : one.ignored().compressed());
        VideoOrigin.Kept kept = new VideoOrigin.Kept(told.startedAt(), ignored, /* restored= */ false);
        return new VideoOrigin(told.labelledBy(), told.settings(), "", "", Optional.of(kept));
    }

    /** In the order of their numbers. */
    List<String> classes() {
        if (!hasLabelFile()) {
            return List.of();
        }
        try (LabelReadBack labels = LabelReadBack.open(packed())) {
            return labels.classes();
        }
    }

    /** When its run.json was written. A file that is younger is not the one that was published. Empty where no file can be trusted. */
    public Optional<Instant> written() {
        return summary.flatMap(any -> files.stat(root.resolve(OutputNames.SUMMARY)))
                .map(FileSystem.Entry::modifiedAtTheLatest);
    }

    /** Stands for all that the PNGs of a video depend on. */
    public static String masksOf(VideoResult video) {
        return new Sha256()
                .text(video.videoId())
                .text(video.info().digest())
                .text(video.tracks().sha256())
                .text(Json.text(video.info().labelled()))
                .hex();
    }

    /** The same of each video that was published, with its corrections. */
    public Set<String> masks() {
        Set<String> masks = new HashSet<>(restoredMasks);
        run.filter(one -> one.digest().equals(digest()))
                .ifPresent(one -> masks.addAll(masksIn(store, one.corrected())));
        return masks;
    }

    /** The same of the videos of any outcomes. */
    public static Set<String> masksIn(ArtifactStore store, ArtifactRef outcomes) {
        Set<String> masks = new HashSet<>();
        forEachIn(store, outcomes, video -> masks.add(masksOf(video)));
        return masks;
    }
}
