package io.flowcut.activities.label;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Writes the PNGs of a job to its staging folder, except for the videos whose published PNGs stay as they are.
 *
 * @param output URI of the folder that the job writes to
 */
record MaskStaging(ArtifactStore store, FrameNames names, FileSystem files, String output) {
    /** For the labels that this process has met last, by their outcomes. Every video of a job asks. */
    private static final Cache<ArtifactRef, Set<String>> FOUND_EARLIER = Caffeine.newBuilder()
            .maximumSize(4)
            .softValues()
            .executor(Runnable::run)
            .build();

    private Location published() {
        return Location.of(OutputManifest.published(output));
    }

    private String target() {
        return StagingFolder.ofMasks(output);
    }

    /** Writes those of a video that was just labelled. If the same tracks were found for the published labels, that is left to {@link #complete}. */
    void export(VideoResult video, MatchingConfig matching, StepProgress progress) {
        if (!wasFoundEarlier(video)) {
            VideoResult corrected = CheckedTracks.applyQuickly(files, output, video, matching, store);
            new MaskExport(store, names).process(corrected, new OutputFolder(files, target()), progress);
        }
    }

    private boolean wasFoundEarlier(VideoResult video) {
        return StagingFolder.isOne(target())
                && files.isFile(published().resolve(OutputNames.SEGMENTS))
                && OutputManifest.beside(files, published())
                        .map(run -> FOUND_EARLIER.get(run.found(), found -> OutputSnapshot.masksIn(store, found)))
                        .filter(masks -> masks.contains(OutputSnapshot.masksOf(video)))
                        .isPresent();
    }

    /**
     * Makes the masks agree with annotations.json. They were written video by video, maybe days ago: since then files may have been lost, or
     * tracks corrected.
     *
     * @return empty where all masks were written; otherwise the videos whose published masks are to go
     */
    Optional<List<String>> complete(
            DatasetResult result, CheckedTracks checked, OutputSnapshot earlier, StepProgress progress) {
        OutputFolder folder = new OutputFolder(files, target());
        MaskExport export = new MaskExport(store, names);
        WrittenMasks written = new WrittenMasks(files, Location.of(target()), progress);
        Predicate<VideoResult> stays = unchanged(earlier, progress);
        Set<String> others = new HashSet<>(written.videos());
        Set<String> removed = new TreeSet<>(earlier.idsInTheFiles());
        boolean anyStays = false;
        StepProgress compared = progress.tally("folders of masks checked");
        for (VideoResult video : new Outcomes(store).labelled(result.outcomes())) {
            VideoInfo info = video.info();
            boolean staged = others.remove(video.videoId());
            removed.remove(video.videoId());
            if (stays.test(video)) {
                anyStays = true;
                if (staged) {
                    deleteMasks(video.videoId());
                }
            } else {
                // What is staged of a kept video shows tracks that were not taken.
                boolean whole = written.count(info) == info.labelled().count()
                        && video.kept().isEmpty();
                if (!whole || (checked.has(info) && !checked.wereFoundQuickly(info, written.oldest(info)))) {
                    export.process(video, folder, progress);
                }
                if (!whole && staged) {
                    export.deleteOthers(info, folder);
                }
            }
            compared.finished(0);
        }
        if (!others.isEmpty() && !StagingFolder.isOne(target())) {
            // The folder may hold masks of the user's own.
            others.retainAll(KnownVideos.read(files, published())
                    .orElseGet(KnownVideos::new)
                    .ids());
        }
        others.forEach(this::deleteMasks);
        return anyStays ? Optional.of(List.copyOf(removed)) : Optional.empty();
    }

    /** Tells the videos whose masks are published, whole and untouched. */
    private Predicate<VideoResult> unchanged(OutputSnapshot earlier, StepProgress progress) {
        Optional<Instant> time = StagingFolder.isOne(target()) ? earlier.written() : Optional.empty();
        if (time.isEmpty() || !files.isFile(published().resolve(OutputNames.SEGMENTS))) {
            return video -> false;
        }
        Set<String> masks = earlier.masks();
        Supplier<WrittenMasks> there = Suppliers.memoize(() -> new WrittenMasks(files, published(), progress));
        return video ->
                masks.contains(OutputSnapshot.masksOf(video)) && there.get().areWholeSince(video.info(), time.get());
    }

    private void deleteMasks(String video) {
        files.deleteAll(Location.of(target()).resolve(OutputNames.MASKS).resolve(video));
    }
}
