package io.flowcut.worker.output;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.label.MaskExport;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.packed.PackedManifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives records to the files that a commit is about to replace, where these have none, because releases up to 0.9.0 kept no records of labels. Whatever cannot be shown to
 * be as FlowCut wrote it stays without one, and is set aside by the commit.
 *
 * @param requireTurn throws when another writer may have taken over
 */
record ReleasedFiles(Output output, OutputSnapshot base, StepProgress progress, Runnable requireTurn) {
    private static final String RESULT = "released";

    void record(OutputWriter.Next next) {
        boolean stagesArena = next.staging().hasArena();
        if (base.isEmpty() && !stagesArena) {
            return;
        }
        RecordedFiles labels = recorded("");
        base.findSummary().ifPresent(summary -> recordLabelFiles(summary, labels));
        if (stagesArena) {
            // The review writes this file without a commit. The staged one has all that people have drawn in it.
            labels.adopt(OutputNames.ARENA, RESULT, file -> true);
        }
        labels.finish();
        if (!base.isEmpty() && !base.isPacked()) {
            recordMasks(next.masks());
        }
    }

    private FileSystem files() {
        return output.storage().files();
    }

    private RecordedFiles recorded(String part) {
        return RecordedFiles.ofLabels(files(), output.root(), part, requireTurn);
    }

    /** run.json has the digests of the label files, and was written after all others. */
    private void recordLabelFiles(StoredSummary summary, RecordedFiles labels) {
        boolean released = labels.paths().isEmpty();
        Set<String> digests = Stream.of(
                        summary.digests().annotations(), summary.digests().segments())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        for (String name : List.of(OutputNames.ANNOTATIONS, OutputNames.SEGMENTS, OutputNames.PACKED)) {
            labels.adopt(
                    name,
                    RESULT,
                    file -> digests.contains(Sha256.of(files(), file.location(), bytes -> SignOfLife.give())));
        }
        if (released) {
            List<String> others =
                    new ArrayList<>(List.of(OutputNames.SUMMARY, OutputNames.REPORT, OutputNames.PREVIEW));
            if (base.isPacked()) {
                PackedManifest.read(files(), output.root()).parts().forEach(part -> others.add(part.path()));
            }
            labels.find(OutputNames.SUMMARY).ifPresent(last -> labels.adoptUpTo(last, others, RESULT));
        }
    }

    /** The PNGs are drawn again from the published tracks, which also holds for a copy of the output, whose times say nothing. */
    private void recordMasks(Commit.Masks changed) {
        Set<String> unrecorded = ConcurrentHashMap.newKeySet();
        Set<String> published = Set.copyOf(LabelsAtRisk.masksOf(base.idsInTheFiles().stream()));
        Parallel.forEach(
                output.root(),
                changed.all().stream().filter(published::contains).toList(),
                folder -> {
                    if (!RecordedFiles.hasRecords(files(), output.root(), folder)) {
                        unrecorded.add(folder);
                    }
                });
        if (unrecorded.isEmpty()) {
            return;
        }
        ArtifactStore store = output.storage().artifacts();
        MaskExport export = new MaskExport(store, FrameNames.stored(store));
        base.forEachPublished(video -> {
            String folder = OutputNames.MASKS + "/" + video.videoId();
            if (unrecorded.contains(folder) && store.present(video.tracks()).isPresent()) {
                try (WorkFolder work = new WorkFolder()) {
                    export.process(video, OutputFolder.of(work.path()), progress);
                    Location drawn = Location.of(work.path());
                    RecordedFiles images = recorded(folder);
                    images.adoptLike(RecordedFiles.stagedIn(files(), drawn, drawn), RESULT);
                    images.finish();
                }
            }
        });
    }
}
