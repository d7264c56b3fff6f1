package io.flowcut.activities.label;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
            write(corrected, progress);
        }
    }

    private void write(VideoResult video, StepProgress progress) {
        MaskExport export = new MaskExport(store, names);
        if (StagingFolder.isOne(target())) {
            export.process(video, new OutputFolder(files, target()), progress);
            return;
        }
        // PNGs that go straight to their place are drawn on this machine first, since their records come before them.
        try (WorkFolder work = new WorkFolder()) {
            export.process(video, OutputFolder.of(work.path()), progress);
            Location drawn = Location.of(work.path());
            Map<String, FileSystem.Entry> next = RecordedFiles.stagedIn(files, drawn, drawn);
            RecordedFiles images = inPlace(video.videoId(), progress.tally("masks stored"));
            images.expect(next, path -> "in place");
            images.put(next.keySet());
            images.vacate(Sets.difference(images.paths(), next.keySet()));
            images.finish();
        }
    }

    private RecordedFiles inPlace(String video, StepProgress counted) {
        return RecordedFiles.ofLabels(
                files, Location.of(target()), OutputNames.MASKS + "/" + video, () -> counted.finished(0));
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
                if (!whole && staged && StagingFolder.isOne(target())) {
                    deleteMasks(video.videoId());
                }
                if (!whole || (checked.has(info) && !checked.wereFoundQuickly(info, written.oldest(info)))) {
                    write(video, progress);
                }
            }
            compared.finished(0);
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
        if (StagingFolder.isOne(target())) {
            files.deleteAll(Location.of(target()).resolve(OutputNames.MASKS).resolve(video));
        } else {
            RecordedFiles images = inPlace(video, StepProgress.UNSHOWN);
            images.vacate(images.paths());
            images.finish();
        }
    }
}
