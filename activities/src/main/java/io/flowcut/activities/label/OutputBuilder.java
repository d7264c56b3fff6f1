package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.collection.ClassNumbers;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.ClassCounts;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Puts the labels together from the artifacts of all videos, one video at a time: annotations.json and segments.json, or the
 * packed layout. They appear only when they are complete; when anything fails, those of an earlier run stay.
 */
public final class OutputBuilder {
    private final ArtifactStore store;
    private final FrameNames names;
    private final long wholeBytes;
    private EarlierBatches earlier = EarlierBatches.NONE;
    private CollectionChanges changes = CollectionChanges.NONE;
    private ClassNumbers numbers = ClassNumbers.NEW;

    /** Labels that were written, and what they were made from. Whoever publishes them keeps the manifest in the store. */
    public record Assembled(DatasetResult result, OutputManifest manifest) {}

    public OutputBuilder(ArtifactStore store, FrameNames names) {
        this(store, names, VideoParts.EARLIER_HEAP);
    }

    OutputBuilder(ArtifactStore store, FrameNames names, long wholeBytes) {
        this.wholeBytes = wholeBytes;
        this.store = store;
        this.names = names;
    }

    /** Leaves out the parts of the packed layout that are written already. */
    public OutputBuilder reusing(EarlierBatches batches) {
        earlier = batches;
        return this;
    }

    /** For outcomes that were merged with those of earlier jobs. */
    public OutputBuilder after(CollectionChanges merged) {
        changes = merged;
        return this;
    }

    public OutputBuilder numbering(ClassNumbers classes) {
        numbers = classes;
        return this;
    }

    /** Writes a dataset whose labels were made as the configuration says. */
    public Assembled process(OutputRequest request, OutputFolder output, CheckedTracks checked, StepProgress progress) {
        return process(request, Provenance.of(request.config()), output, checked, progress);
    }

    /**
     * Writes the dataset.
     *
     * @param checked what people corrected, which takes the place of what was found
     * @param progress is told the videos, tracks and segments that were written
     * @throws FlowCutException of type BadInput when no video was labelled
     */
    public Assembled process(
            OutputRequest request,
            Provenance labelledBy,
            OutputFolder output,
            CheckedTracks checked,
            StepProgress progress) {
        ArtifactRef corrected = checked.applyToAll(request.config().matching());
        Outcomes outcomes = new Outcomes(store);
        DatasetTotals totals = new DatasetTotals();
        outcomes.from(0, corrected).forEach(outcome -> {
            totals.add(outcome);
            if (!request.config().dataset().packed()) {
                outcome.result().ifPresent(totals::warnOfHiddenTracks);
            }
        });
        // The first night of a collection may have no video.
        if (!totals.isEmpty() || changes.appended() == null) {
            totals.requireLabelled(request.name());
        }
        Iterable<VideoResult> videos = outcomes.labelled(corrected);
        checked.write();
        checked.unapplied().forEach(totals::warnFirst);
        output.tidy("");
        String namedBy = totals.naming().map(Naming::model).orElse(null);
        List<String> classes =
                classes(totals, checked, request.config().classes().keepUnnamed());
        Provenance ofAll = changes.labelledByOr(labelledBy);
        String method = (totals.hasPrompts() ? ofAll.withPrompts() : ofAll).toString();
        LabelHeader header = new LabelHeader(request.name(), method, namedBy, classes);
        String labels;
        try {
            labels = request.config().dataset().packed()
                    ? new PackedLayoutWriter(store, names, checked, PackedLayoutWriter.Sizes.STANDARD, progress)
                            .write(header, videos, output, earlier, totals)
                    : new JsonLayoutWriter(store, names, checked, videos, wholeBytes, totals, progress)
                            .write(header, output);
        } catch (IOException | UncheckedIOException e) {
            Throwable cause = e instanceof IOException ? e : Objects.requireNonNull(e.getCause());
            throw FlowCutException.storage(request.output(), "the dataset cannot be written: " + cause.getMessage(), e);
        }
        // What was found comes first: flowcut import starts from there.
        OutputManifest manifest = OutputManifest.of(
                        request.output(), request.name(), labels, List.of(request.outcomes(), corrected))
                .with(changes)
                .with(totals.tracksByBatch(), totals.warnings());
        return new Assembled(totals.result(corrected, labels, classes), manifest);
    }

    private List<String> classes(DatasetTotals totals, CheckedTracks checked, boolean keepsUnnamed) {
        if (totals.naming().isEmpty()) {
            return numbers.of(checked.listedClasses(), checked.classes());
        }
        List<String> listed = totals.classes(store);
        return numbers.of(listed, checked.classesAfter(listed, keepsUnnamed));
    }

    /** Counts labels that were written earlier. */
    public static DatasetResult describe(ArtifactStore store, OutputManifest written, Optional<ClassCounts> classes) {
        DatasetTotals totals = new DatasetTotals();
        new Outcomes(store).from(0, written.corrected()).forEach(totals::add);
        DatasetResult counted = totals.result(written.corrected(), written.digest(), List.of());
        return counted.with(counted.outcomes(), counted.digest(), counted.stats(), classes);
    }
}
