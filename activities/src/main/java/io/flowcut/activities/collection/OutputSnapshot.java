package io.flowcut.activities.collection;

import com.google.common.base.Suppliers;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.CorrectionState;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.RecordedOrigin;
import io.flowcut.activities.output.StoredOutput;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.MovedVideos;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One version of an output: its labels, and what they were made from. The folder says which videos it has, and the store has their tracks. Where the
 * store has lost these, they are read back from the labels. It also opens what a killed writer has left. Not thread-safe.
 */
public final class OutputSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(OutputSnapshot.class);
    private static final RecordedOrigin UNKNOWN = new RecordedOrigin("", "", Map.of());
    private static final String NO_ARTIFACTS =
            "the artifacts of these labels are missing; name their store with --set storage.uri=URI, or run flowcut label again";

    private final FileSystem files;
    private final ArtifactStore store;
    private final Location root;
    private final Optional<FileSystem.Entry> summaryFile;
    private final Optional<StoredSummary> summary;
    private final Optional<OutputManifest> beside;
    private final StoredOutput described;
    private final Optional<OutputManifest> run;
    private final RecordedOrigin usualOrigin;
    private final Map<String, SourceVideo> recorded = new LinkedHashMap<>();
    private final Supplier<ArtifactRef> found = Suppliers.memoize(this::findOutcomes);
    private final Supplier<List<String>> classes = Suppliers.memoize(this::readClasses);

    /** The masks of the videos that were read back from the labels, as {@link #masksOf} tells them. */
    private final Set<String> restoredMasks = new HashSet<>();

    private boolean checksTheStore;

    /** A video of the labels. */
    public record Listed(String videoId, String uri, String digest) {}

    public OutputSnapshot(FileSystem files, ArtifactStore store, Location root) {
        this.files = files;
        this.store = store;
        this.root = root;
        // It is looked at first, so that a commit during the reading is noticed later.
        summaryFile = summaryFile();
        described = StoredOutput.read(files, store, root);
        summary = described.summary();
        summary.ifPresent(one -> one.videos().forEach(video -> recorded.put(video.videoId(), video)));
        usualOrigin = summary.map(StoredSummary::usualOrigin).orElse(UNKNOWN);
        beside = described.beside();
        // Without run.json, a commit is under way or was interrupted. The manifest then describes the last complete
        // labels.
        run = summary.isPresent() ? described.manifest() : beside.filter(any -> hasLabelFile());
    }

    private Optional<FileSystem.Entry> summaryFile() {
        return files.statFile(root.resolve(OutputNames.SUMMARY));
    }

    /** Tells this snapshot from every other one of its output. */
    public String version() {
        return String.join(
                " ",
                beside.map(OutputManifest::finished).orElse("-"),
                summary.map(StoredSummary::startedAt).orElse("-"),
                digest(),
                described.outdated() ? run.orElseThrow().found().sha256() : "-");
    }

    /** Whether the output is still as it was read. It takes two small requests. */
    public boolean isCurrent() {
        return summaryFile().equals(summaryFile)
                && OutputManifest.beside(files, root)
                        .map(OutputManifest::finished)
                        .equals(beside.map(OutputManifest::finished));
    }

    public Optional<StoredSummary> findSummary() {
        return summary;
    }

    /** @throws FlowCutException of type BadInput when run.json is missing or damaged */
    public StoredSummary summary() {
        return summary.orElseGet(() -> {
            // This names the cause, unless a commit has ended meanwhile.
            StoredSummary.asRecorded(new LabelFiles(files), root.toString());
            throw FlowCutException.storage(root, "has changed while it was read", null);
        });
    }

    /**
     * How its videos ended, before any correction, and with the places where they lie now.
     *
     * @throws FlowCutException of type BadInput or LostArtifact when run.json or the artifacts of the labels are missing
     */
    public ArtifactRef found() {
        return found.get();
    }

    private ArtifactRef findOutcomes() {
        summary();
        OutputManifest manifest = run.orElseThrow(() -> FlowCutException.badInput(root, NO_ARTIFACTS));
        MovedVideos places = StoredSummary.places(files, root);
        try {
            return new Outcomes(store).replace(manifest.found(), video -> {
                String before = video.info().source().uri();
                String now = places.find(before, video.info().digest());
                return now.equals(before) ? Optional.empty() : Optional.of(video.at(now));
            });
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            throw FlowCutException.lost(root, NO_ARTIFACTS, e);
        }
    }

    /** The corrections of its videos as they are stored now. The labels may lack the latest. */
    public CheckedTracks corrections() {
        return new CheckedTracks(files, root.uri(), store, found());
    }

    /** The state of the corrections that the labels were written with; empty where the manifest does not record it. */
    public Optional<CorrectionState> writtenWith() {
        return run.map(OutputManifest::corrections).map(CorrectionState::new);
    }

    /** Whether the labels of an output are known to lack corrections that are stored. It does not read run.json, which may be large. */
    public static boolean lacksCorrections(FileSystem files, Location root) {
        return StoredOutput.isOutdated(files, root)
                || OutputManifest.beside(files, root)
                        .map(OutputManifest::corrections)
                        .filter(written -> !written.equals(
                                CorrectionState.read(files, root).files()))
                        .filter(any -> files.isFile(root.resolve(OutputNames.SUMMARY)))
                        .isPresent();
    }

    public boolean lacksCorrections() {
        return lacksCorrections(files, root);
    }

    /** The ids of all videos that the files of the labels may hold, which includes those of an unfinished removal. */
    public Set<String> idsInTheFiles() {
        Set<String> ids = new LinkedHashSet<>();
        videos().forEach(video -> ids.add(video.videoId()));
        ids.addAll(described.strayVideos());
        return ids;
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

    public Optional<OutputManifest> manifest() {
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

    /** Hands over the videos as the labels show them, with their corrections, as far as the store has their outcomes. */
    public void forEachPublished(Consumer<VideoResult> action) {
        run.ifPresent(one -> forEachIn(store, one.corrected(), action));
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
            StoredSummary all, Predicate<String> wanted, Consumer<VideoResult> action, StepProgress progress) {
        Map<String, VideoResult> stored = new HashMap<>();
        forEachStored(video -> stored.put(video.videoId(), video));
        String namedBy = all.classes() == null ? "" : all.classes().namedBy();
        Map<String, List<String>> searched = new HashMap<>();
        all.searchedClasses().forEach(group -> group.videos().forEach(id -> searched.put(id, group.classes())));
        try (LabelReadBack labels = LabelReadBack.open(packed())) {
            RestoredVideos restorer = new RestoredVideos(store, labels, namedBy);
            for (SourceVideo video : recorded.values()) {
                if (wanted.test(video.videoId())) {
                    Optional<VideoResult> known = Optional.ofNullable(stored.get(video.videoId()));
                    action.accept(known.filter(restorer::isStored).orElseGet(() -> {
                        VideoResult restored = restorer.restore(
                                video,
                                known,
                                origin(video.videoId()),
                                searched.getOrDefault(video.videoId(), List.of()));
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
        Optional<SourceVideo> video = Optional.ofNullable(recorded.get(id));
        RecordedOrigin told = video.map(SourceVideo::origin).orElse(usualOrigin);
        Optional<String> ignored =
                video.map(one -> one.ignored() == null ? "" : one.ignored().compressed());
        VideoOrigin.Kept kept = new VideoOrigin.Kept(told.startedAt(), ignored, /* restored= */ false);
        return new VideoOrigin(told.labelledBy(), told.settings(), "", "", Optional.of(kept));
    }

    /** In the order of their numbers. */
    public List<String> classes() {
        return classes.get();
    }

    private List<String> readClasses() {
        if (isEmpty()) {
            return List.of();
        }
        try (LabelReadBack labels = LabelReadBack.open(packed())) {
            return labels.classes();
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            // Writing the labels again is how a damaged file is repaired.
            LOG.warn("{}; the classes are renumbered", e.getMessage());
            return List.of();
        }
    }

    /** When its run.json was written. A file that is younger is not the one that was published. Empty where no file can be trusted. */
    public Optional<Instant> written() {
        return summaryFile
                .filter(any -> summary.isPresent() && !described.outdated())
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

    /** What the PNGs of each published video depend on, including its corrections. */
    public Set<String> masks() {
        Set<String> masks = new HashSet<>(restoredMasks);
        run.filter(one -> one.digest().equals(digest()))
                .ifPresent(one -> masks.addAll(masksIn(store, one.corrected())));
        return masks;
    }

    /** What the PNGs of each video in these outcomes depend on. */
    public static Set<String> masksIn(ArtifactStore store, ArtifactRef outcomes) {
        Set<String> masks = new HashSet<>();
        forEachIn(store, outcomes, video -> masks.add(masksOf(video)));
        return masks;
    }

    /** The ids that a folder remembers, or else those that the last job into it gave; a submitted job may have left no run.json. */
    public static KnownVideos knownVideos(FileSystem files, ArtifactStore store, Location folder) {
        Supplier<Map<String, Integer>> frames = Suppliers.memoize(() -> StoredSummary.find(files, folder).stream()
                .flatMap(run -> run.videos().stream())
                .collect(Collectors.toMap(SourceVideo::videoId, SourceVideo::frames)));
        return knownIds(files, store, folder).withFrames(frames);
    }

    private static KnownVideos knownIds(FileSystem files, ArtifactStore store, Location folder) {
        return KnownVideos.read(files, folder).orElseGet(() -> {
            KnownVideos known = new KnownVideos();
            Optional<StoredSummary> summary = StoredSummary.find(files, folder);
            if (summary.isPresent()) {
                summary.get().videos().forEach(video -> known.put(video.videoId(), video.uri()));
            } else {
                OutputManifest.find(store, folder.uri())
                        .ifPresent(run -> new Outcomes(store)
                                .labelled(run.found())
                                .forEach(video -> known.put(
                                        video.videoId(), video.info().source().uri())));
            }
            return known;
        });
    }
}
