package io.flowcut.worker.output;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.VisSplice;
import io.flowcut.activities.label.OutputBuilder;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFormat;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.ClassCounts;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.Warning;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The published labels of the videos that an edit did not touch. These videos are assembled without their masks, and then get their entries
 * from the earlier files, which gives the same bytes in a fraction of the time.
 */
final class EarlierLabels {
    private final FileSystem files;
    private final ArtifactStore store;
    private final Location root;
    private final CheckedTracks checked;

    /** With their corrections, by id. Empty where the store does not know the published labels. */
    private final Map<String, VideoResult> kept = new HashMap<>();

    /** All videos of the published labels, with the corrections that these have. Empty where that is not known. */
    private final Map<String, VideoResult> published = new HashMap<>();

    private final Optional<OutputManifest> run;

    /** @param found how the videos ended, before any correction */
    EarlierLabels(
            Output output,
            OutputSnapshot base,
            ArtifactRef found,
            CheckedTracks checked,
            Predicate<VideoResult> changed) {
        files = output.storage().files();
        store = output.storage().artifacts();
        root = output.root();
        this.checked = checked;
        run = base.manifest()
                .filter(one -> one.references().size() == 2 && one.digest().equals(base.digest()));
        run.ifPresent(one -> published.putAll(byId(one.corrected())));
        // The first commit to an output of another format writes all of its entries.
        if (run.isEmpty() || base.summary().formatVersion() != OutputFormat.CURRENT) {
            return;
        }
        // These warnings come from writing the entries of their videos.
        Set<String> warned = base.summary().warningDetails().stream()
                .filter(warning -> warning.is(Warning.DIVIDED_TRACKS) || warning.is(Warning.HIDDEN_TRACKS))
                .flatMap(warning -> warning.videos().stream())
                .collect(Collectors.toSet());
        Map<String, VideoResult> before = byId(run.get().found());

        Map<String, VideoResult> now = byId(found);
        if (!before.keySet().equals(now.keySet())) {
            return;
        }
        now.forEach((id, video) -> {
            VideoResult shown = published.get(id);
            VideoResult earlier = Objects.requireNonNull(before.get(id));
            if (shown == null || warned.contains(id) || !video.tracks().equals(earlier.tracks())) {
                return;
            }
            boolean asFound = video.tracks().equals(shown.tracks());
            // An edit of one clip marks all clips of its recording as changed, also those that it does not reach.
            if (changed.test(video)
                    ? asFound && checked.leavesAsFound(video.info())
                    : asFound || checked.has(video.info())) {
                kept.put(id, with(video, shown, shown.tracks(), shown.segments()));
            }
        });
    }

    /** A video as the published labels have it; empty where that is not known, or where they were made of other frames. */
    Optional<VideoResult> published(VideoResult video) {
        return Optional.ofNullable(published.get(video.videoId()))
                .filter(one -> one.info().digest().equals(video.info().digest())
                        && one.info().labelled().equals(video.info().labelled()));
    }

    /** Whether both label files are in their place, and have this digest together. */
    private boolean arePublished(String digest) {
        Location annotations = root.resolve(OutputNames.ANNOTATIONS);
        Location segments = root.resolve(OutputNames.SEGMENTS);
        if (!files.isFile(annotations) || !files.isFile(segments)) {
            return false;
        }
        try (InputStream first = open(annotations);
                InputStream second = open(segments)) {
            return new Sha256().stream(first).stream(second).hex().equals(digest);
        } catch (IOException e) {
            throw FlowCutException.storage(root, "the labels cannot be read: " + e.getMessage(), e);
        }
    }

    private Map<String, VideoResult> byId(ArtifactRef outcomes) {
        try {
            return new Outcomes(store).byId(outcomes);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            // The store has forgotten the earlier run, so all videos are written.
            return Map.of();
        }
    }

    private static VideoResult with(VideoResult video, VideoResult counts, ArtifactRef tracks, ArtifactRef segments) {
        return video.with(
                        tracks,
                        segments,
                        counts.maskCount(),
                        counts.trackCount(),
                        counts.segmentCount(),
                        video.naming())
                .withDoubts(counts.info().doubts());
    }

    /**
     * Stages the label files. A kept video is assembled with its counts alone, and is not opened.
     *
     * @param assembly writes the files to the staging folder, given the names of the frames
     */
    OutputBuilder.Assembled assemble(Location staging, Function<FrameNames, OutputBuilder.Assembled> assembly) {
        FrameNames all = FrameNames.stored(store);
        if (kept.isEmpty() || !arePublished(run.orElseThrow().digest())) {
            return assembly.apply(all);
        }
        ArtifactRef none = JsonLines.store(store, List.of());
        checked.standIn(video -> kept(video).map(one -> with(one, one, none, none)));
        return complete(
                staging,
                assembly.apply(video -> kept.containsKey(video.source().videoId())
                        ? Collections.nCopies(video.frames(), "")
                        : all.of(video)));
    }

    /** Stages packed labels. The corrections of a kept video are not applied again, and a batch of such videos stays as it is. */
    OutputBuilder.Assembled assemblePacked(Function<FrameNames, OutputBuilder.Assembled> assembly) {
        checked.standIn(video ->
                kept(video).filter(any -> checked.knowsNumbers(video.info()) || checked.leavesAsFound(video.info())));
        return assembly.apply(FrameNames.stored(store));
    }

    private Optional<VideoResult> kept(VideoResult video) {
        return Optional.ofNullable(kept.get(video.videoId()));
    }

    /** Puts the kept videos into the files that were staged without them. */
    private OutputBuilder.Assembled complete(Location staging, OutputBuilder.Assembled partial) {
        DatasetResult staged = partial.result();
        Outcomes outcomes = new Outcomes(store);
        ArtifactRef corrected = outcomes.replace(staged.outcomes(), this::kept);
        List<String> ids = new ArrayList<>();
        outcomes.labelled(corrected).forEach(video -> ids.add(video.videoId()));
        MessageDigest digest = Sha256.begin();

        Map<String, Long> tracks = splice(OutputNames.ANNOTATIONS, staging, ids, digest);
        splice(OutputNames.SEGMENTS, staging, ids, digest);
        String labels = Sha256.finish(digest);
        return new OutputBuilder.Assembled(
                staged.with(corrected, labels, staged.stats(), staged.classes().map(counts -> plus(counts, tracks))),
                partial.manifest().withLabels(labels, List.of(partial.manifest().found(), corrected)));
    }

    private static ClassCounts plus(ClassCounts counts, Map<String, Long> more) {
        Map<String, Long> tracks = new LinkedHashMap<>(counts.tracks());
        more.forEach((name, count) -> tracks.merge(name, count, Long::sum));
        return new ClassCounts(counts.namedBy(), tracks, counts.leftOut());
    }

    /** Returns how many annotations of each class were kept. */
    private Map<String, Long> splice(String name, Location staging, List<String> ids, MessageDigest digest) {
        Location file = staging.resolve(name);
        try (FileSystem.Draft draft = files.create(file)) {
            Map<String, Long> counts;
            try (InputStream earlier = open(root.resolve(name));
                    InputStream fresh = open(file)) {
                counts = VisSplice.write(
                        earlier, fresh, ids, kept::containsKey, new DigestOutputStream(draft.stream(), digest));
            }
            draft.commit();
            return counts;
        } catch (IOException e) {
            throw FlowCutException.storage(root.resolve(name), "cannot be written: " + e.getMessage(), e);
        }
    }

    private InputStream open(Location file) {
        return files.open(file).orElseThrow(() -> FlowCutException.storage(file, "missing", null));
    }
}
