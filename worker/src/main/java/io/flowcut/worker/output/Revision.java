package io.flowcut.worker.output;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.collection.ClassNumbers;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.CorrectionState;
import io.flowcut.activities.label.EarlierBatches;
import io.flowcut.activities.label.MaskExport;
import io.flowcut.activities.label.OutputBuilder;
import io.flowcut.activities.label.WrittenMasks;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.GcRoots;
import io.flowcut.activities.output.KeptInputs;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Commits labels that a person has changed: it brings the stored corrections into them, and may remove videos. It reads no video but for the report. For one use. */
public final class Revision {
    private final OutputWriter writer;
    private final Output output;
    private final FileSystem files;
    private final ArtifactStore store;
    private final OutputSnapshot base;
    private ArtifactRef found;
    private int removedVideos;

    /** The digests of the removed videos. Other views of the same files may have had their corrections. */
    private final Set<String> removedContents = new HashSet<>();

    private SummaryWriter.Report report = SummaryWriter.Report.WRITTEN;
    private Set<String> provisional = new HashSet<>();

    /** @throws FlowCutException of type BadInput when run.json or the artifacts of the labels are missing */
    public Revision(OutputWriter writer) {
        this.writer = writer;
        output = writer.output();
        files = output.storage().files();
        store = output.storage().artifacts();
        base = writer.snapshot();
        found = base.found();
    }

    /**
     * Leaves some videos out, and returns the number of those that are left.
     *
     * @throws FlowCutException of type BadInput when the output lacks one of them, or would be left without any
     */
    public int remove(Set<String> ids) {
        Set<String> unknown = new LinkedHashSet<>(ids);
        unknown.removeAll(base.idsInTheFiles());
        Outcomes outcomes = new Outcomes(store);
        Outcomes.Writer rest = outcomes.writer(Optional.empty());
        int position = 0;
        int labelled = 0;
        for (VideoOutcome outcome : (Iterable<VideoOutcome>) outcomes.from(0, found)::iterator) {
            String id = outcome.result()
                    .map(VideoResult::videoId)
                    .orElseGet(() -> outcome.failure().orElseThrow().videoId());
            unknown.remove(id);
            if (ids.contains(id)) {
                outcome.result()
                        .ifPresent(video -> removedContents.add(video.info().digest()));
            } else {
                rest.put(new VideoOutcome(position++, outcome.result(), outcome.failure()));
                labelled += outcome.result().isPresent() ? 1 : 0;
            }
        }
        if (!unknown.isEmpty()) {
            throw FlowCutException.badInput(
                    output.root(), "has no video " + unknown.iterator().next() + "; its run.json lists the ids");
        }
        if (labelled == 0) {
            throw FlowCutException.badInput(output.root(), "would be left without a video; delete the folder instead");
        }
        found = rest.flush();
        removedVideos = ids.size();
        return labelled;
    }

    /** Leaves the report as it is, since it takes longer than the labels. */
    public Revision withoutReport() {
        report = SummaryWriter.Report.POSTPONED;
        return this;
    }

    /**
     * Lets a class that a review has added leave the labels again, as a misspelt name should after Undo.
     *
     * @param classes those that the earlier commits of the review have added. This commit adds its own
     */
    public Revision withProvisional(Set<String> classes) {
        provisional = classes;
        return this;
    }

    public void commit() {
        commit(Runnable::run);
    }

    /** @param around is given the step that replaces the published labels, and runs it */
    public void commit(Consumer<Runnable> around) {
        SummaryFacts facts = SummaryFacts.of(base.summary());
        // It is read first, so that an edit which is saved meanwhile counts as missing, and the next revision writes
        // it.
        CorrectionState corrections = CorrectionState.read(files, output.root());
        CheckedTracks checked = new CheckedTracks(files, output.root().uri(), store, found);
        Predicate<VideoResult> changed = changed(corrections, checked);
        Staging staging = writer.stage();
        EarlierLabels earlier = new EarlierLabels(output, base, found, checked, changed);
        boolean packed = facts.config().pipeline().dataset().packed();
        OutputBuilder.Assembled assembled = assemble(staging, facts, checked, earlier);
        Commit.Masks masks = packed
                ? Commit.Masks.ofVideos(List.of(), outdated())
                : stageMasks(staging, touched(assembled, checked, changed), earlier);
        if (packed) {
            staging.requireParts();
        }
        Optional<OutputManifest> manifest = Optional.of(
                assembled.manifest().withCorrections(corrections.after(checked).files()));
        new SummaryWriter(
                        writer,
                        facts,
                        new SummaryWriter.Labels(assembled.result(), manifest, staging.digests(writer.progress())))
                .stage(staging, report);
        around.accept(() -> writer.commit(base, new OutputWriter.Next(staging, masks, manifest, Map.of())));
        if (removedVideos > 0) {
            forgetLastJob();
        }
    }

    /** The list of the last job's videos, their prompts and what a failed job has assembled would outlast the garbage collection. */
    private void forgetLastJob() {
        KeptInputs.keep(store, output.root().uri(), Map.of());
        if (!files.isFolder(output.root().resolve(OutputNames.STAGING))) {
            new GcRoots(store).forgetStaged(output.root());
        }
    }

    /** Tells the videos whose published tracks may not be those of their present corrections. */
    private Predicate<VideoResult> changed(CorrectionState now, CheckedTracks checked) {
        Optional<CorrectionState> before = base.writtenWith();
        if (before.isEmpty()) {
            return video -> checked.has(video.info());
        }
        if (now.hasLostAFileSince(before.get())) {
            Set<String> published = base.masks();
            return video -> checked.has(video.info()) || !published.contains(OutputSnapshot.masksOf(video));
        }
        Set<String> contents = Sets.union(checked.videosOf(now.changedSince(before.get())), removedContents);
        return video -> contents.contains(video.info().digest());
    }

    /** The ids of the videos that leave the output. */
    private Set<String> outdated() {
        Set<String> outdated = base.idsInTheFiles();
        new Outcomes(store).labelled(found).forEach(video -> outdated.remove(video.videoId()));
        return outdated;
    }

    /** The assembled videos whose PNGs may be outdated. They include those with an edit that was saved after {@code changed} was decided. */
    private List<VideoResult> touched(
            OutputBuilder.Assembled assembled, CheckedTracks checked, Predicate<VideoResult> changed) {
        Set<String> published = base.masks();
        return Streams.stream(new Outcomes(store).labelled(assembled.manifest().corrected()))
                .filter(changed.or(
                        video -> checked.has(video.info()) && !published.contains(OutputSnapshot.masksOf(video))))
                .toList();
    }

    /** Stages the PNGs whose pixels change. A video gets all of them again if some are missing, or if its published tracks are not known. */
    private Commit.Masks stageMasks(Staging staging, List<VideoResult> videos, EarlierLabels earlier) {
        WrittenMasks written = new WrittenMasks(
                files, output.root(), videos.stream().map(VideoResult::videoId).toList(), writer.progress());
        MaskExport export = new MaskExport(store, FrameNames.stored(store));
        OutputFolder folder = new OutputFolder(files, staging.place().uri());
        List<String> whole = new ArrayList<>();
        List<String> partial = new ArrayList<>();
        for (VideoResult video : videos) {
            Optional<VideoResult> published = earlier.published(video)
                    .filter(one -> written.count(video.info())
                                    == video.info().labelled().count()
                            && store.present(one.tracks()).isPresent());
            if (published.isEmpty()) {
                export.process(video, folder, frames -> {});
                whole.add(video.videoId());
            } else if (!video.tracks().equals(published.get().tracks())
                    && export.processChanges(video, published.get(), folder, frames -> {}) > 0) {
                partial.add(video.videoId());
            }
        }
        return Commit.Masks.ofVideos(whole, partial, outdated());
    }

    private OutputBuilder.Assembled assemble(
            Staging staging, SummaryFacts facts, CheckedTracks checked, EarlierLabels earlier) {
        PipelineConfig pipeline = facts.config().pipeline();
        OutputRequest request =
                new OutputRequest(facts.name(), found, pipeline, staging.place().uri());
        OutputFolder folder = new OutputFolder(files, request.output());
        CollectionChanges changes = base.manifest()
                .map(OutputManifest::changes)
                .orElse(CollectionChanges.NONE)
                .afterRemoving(removedVideos);
        checked.classes().stream()
                .filter(name -> !base.classes().contains(name))
                .forEach(provisional::add);
        ClassNumbers numbers = new ClassNumbers(
                base.classes(),
                changes.appended() == null ? ClassNumbers.Change.EDIT : ClassNumbers.Change.OF_A_COLLECTION,
                provisional);
        EarlierBatches batches = pipeline.dataset().packed()
                ? EarlierBatches.of(new PackedFolder(files, output.root()), base.manifest())
                : EarlierBatches.NONE;
        Function<FrameNames, OutputBuilder.Assembled> assembly = names -> new OutputBuilder(store, names)
                .reusing(batches)
                .after(changes)
                .numbering(numbers)
                .process(request, facts.labelledBy(), folder, checked, entries -> {});
        return pipeline.dataset().packed()
                ? earlier.assemblePacked(assembly)
                : earlier.assemble(staging.place(), assembly);
    }
}
