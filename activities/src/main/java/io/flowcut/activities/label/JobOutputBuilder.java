package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.collection.ClassNumbers;
import io.flowcut.activities.collection.CollectionMerge;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.CorrectionState;
import io.flowcut.activities.label.OutputBuilder.Assembled;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.GcRoots;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.StagedChanges;
import io.flowcut.activities.output.StagedOutput;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last step before publishing: joins the videos of a job with a snapshot of its output, and stages what the output lacks of their labels. */
public record JobOutputBuilder(
        ArtifactStore store, FrameNames names, FileSystem files, OutputRequest request, StepProgress progress) {
    private static final Logger LOG = LoggerFactory.getLogger(JobOutputBuilder.class);

    DatasetResult process() {
        return stage(new OutputSnapshot(files, store, output()), /* inTurn= */ false)
                .result();
    }

    /** Stages the labels that follow a snapshot, in place of any that the job has staged before. The caller has the turn to write to the output. */
    public StagedOutput stageOn(OutputSnapshot base) {
        return stage(base, /* inTurn= */ true);
    }

    private StagedOutput stage(OutputSnapshot base, boolean inTurn) {
        try {
            return mergeWith(base, inTurn);
        } catch (FlowCutException e) {
            if (e.type() != ErrorType.LOST_ARTIFACT || base.isEmpty()) {
                throw e;
            }
            // Beginning again would bring back the job's own results, but not those of earlier jobs.
            LOG.info("{}; the results of the earlier videos are checked", e.getMessage());
            base.checkTheStore();
            return mergeWith(base, inTurn);
        }
    }

    private StagedOutput mergeWith(OutputSnapshot base, boolean inTurn) {
        CollectionMerge merge = new CollectionMerge(store, base, request.config(), progress.tally("videos listed"));
        CollectionMerge.Merged merged = merge.process(request.outcomes());
        String version = base.version();
        if (inTurn) {
            merge.continued().carryOver(files, output());
        } else if (merge.continued().mayCarryOver(files, output())) {
            // A review may be saving corrections now. Without a base, the commit assembles the labels again in its
            // turn.
            version = "";
        }
        Assembled next = write(merged, base);
        new GcRoots(store).keepStaged(next.manifest(), request.outcomes());
        StagedOutput staged = new StagedOutput(version, request.outcomes(), next.result(), next.manifest());
        staged.write(files, Location.of(request.output()));
        return staged;
    }

    private Location output() {
        return Location.of(OutputManifest.published(request.output()));
    }

    private Assembled write(CollectionMerge.Merged merged, OutputSnapshot base) {
        boolean packed = request.config().dataset().packed();
        Location place = Location.of(request.output());
        PackedFolder staged = new PackedFolder(files, place);
        // Only an earlier assembly can have left parts that these labels do not have.
        boolean hasLeftovers = packed && hasFiles(place);
        EarlierBatches batches = packed && !base.isEmpty()
                ? EarlierBatches.of(new PackedFolder(files, output()), base.manifest())
                : EarlierBatches.NONE;
        ClassNumbers.Change change = request.config().dataset().append()
                ? ClassNumbers.Change.OF_A_COLLECTION
                : ClassNumbers.Change.REPLACEMENT;
        // It is read first, so that a correction which is saved meanwhile counts as missing.
        CorrectionState corrections = CorrectionState.read(files, output());
        CheckedTracks checked = new CheckedTracks(files, request.output(), store, merged.outcomes());
        Assembled assembled = new OutputBuilder(store, names)
                .reusing(hasLeftovers && progress.attempt() > 1 ? batches.and(staged.parts()) : batches)
                .after(merged.changes())
                .numbering(new ClassNumbers(base.classes(), change))
                .process(
                        new OutputRequest(request.name(), merged.outcomes(), request.config(), request.output()),
                        new OutputFolder(files, request.output()),
                        checked,
                        progress);
        Optional<List<String>> removedMasks = Optional.empty();
        if (hasLeftovers) {
            Set<String> unused = new TreeSet<>(staged.parts());
            staged.manifest().parts().forEach(part -> unused.remove(part.path()));
            files.delete(unused.stream().map(place::resolve).toList());
            staged.tidy();
        } else if (!packed) {
            removedMasks = new MaskStaging(store, names, files, request.output())
                    .complete(assembled.result(), checked, base, progress);
        }
        if (removedMasks.isPresent()
                || merged.keepsVideos()
                || !batches.finished().isEmpty()) {
            new StagedChanges(base.digest(), removedMasks)
                    .stage(files, place, packed ? OutputNames.PACKED : OutputNames.ANNOTATIONS);
        }
        return new Assembled(
                assembled.result(),
                assembled.manifest().withCorrections(corrections.after(checked).files()));
    }

    private boolean hasFiles(Location folder) {
        List<FileSystem.Entry> entries = new ArrayList<>();
        files.list(folder, entries::add);
        return !entries.isEmpty();
    }
}
