package io.flowcut.worker.output;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CorrectionState;
import io.flowcut.activities.label.JobOutputBuilder;
import io.flowcut.activities.label.OutputBuilder;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.StagedOutput;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.Warning;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits the labels of a job, with their run.json and their report. After a failure at any point it can be done again. */
public final class Publication {
    private static final Logger LOG = LoggerFactory.getLogger(Publication.class);

    /** The staging folders of the last jobs that this process has begun to publish. */
    private static final Cache<String, Boolean> PUBLISHING =
            Caffeine.newBuilder().maximumSize(100).build();

    private final OutputWriter writer;
    private final Output output;
    private final FileSystem files;
    private final ArtifactStore store;
    private final Location root;
    private final StagedLabels labels;
    private final DatasetRequest request;

    private Publication(OutputWriter writer, StagedLabels labels) {
        this.writer = writer;
        this.labels = labels;
        output = writer.output();
        files = output.storage().files();
        store = output.storage().artifacts();
        root = output.root();
        request = labels.opened().request();
    }

    /**
     * Publishes what a job has staged. Labels that a person has changed since the job read them are merged with the job's videos again, and nobody can change
     * them meanwhile.
     *
     * @return run.json with its first video alone
     */
    public static OutputSummary ofJob(
            StagedLabels labels, Storage storage, FlowCutConfig config, StepProgress progress) {
        PUBLISHING.put(labels.opened().request().output(), true);
        Output output = new Output(config, labels.opened().output(), storage);
        try (OutputWriter writer = output.writeAsOwner(progress)) {
            return new Publication(writer, labels).publishStaged();
        } catch (FlowCutException e) {
            if (e.type() == ErrorType.CONFIG) {
                // It was refused before its commit, so what it has staged can go.
                PUBLISHING.invalidate(labels.opened().request().output());
            }
            throw e;
        }
    }

    /** Whether this process has begun to publish the labels of a job. */
    public static boolean hasBegun(OpenedLabels labels) {
        return PUBLISHING.getIfPresent(labels.request().output()) != null;
    }

    private Staging staging() {
        return new Staging(
                files,
                root,
                root.resolve(OutputNames.STAGING)
                        .resolve(Location.of(request.output()).name()));
    }

    private OutputSummary publishStaged() {
        OutputSnapshot base = writer.snapshot();
        Staging staging = staging();
        if (staging.content().labelFile().isEmpty()
                && base.findSummary()
                        .filter(run ->
                                areOf(labels, run.startedAt(), run.digests().dataset()))
                        .isPresent()) {
            // An earlier attempt has committed them, and its answer was lost.
            staging.delete();
            return SummaryReader.read(files, root).orElseThrow();
        }
        StagedOutput assembly = StagedOutput.find(files, staging.place())
                .orElseThrow(() -> FlowCutException.lost(root, "the staged labels of the job are missing", null));
        if (isStale(assembly, base)) {
            LOG.info("{} has changed since the job read it, so the labels are assembled again", root);
            OutputRequest again =
                    new OutputRequest(request.name(), assembly.ofTheJob(), request.config(), request.output());
            assembly = new JobOutputBuilder(store, FrameNames.stored(store), files, again, writer.progress())
                    .stageOn(base);
            staging.lookAgain();
        }
        DatasetResult made = assembly.result();
        DatasetResult result =
                made.with(made.outcomes(), made.digest(), labels.result().stats(), made.classes());
        return publish(base, staging, result, assembly.manifest());
    }

    private boolean isStale(StagedOutput assembly, OutputSnapshot base) {
        return !assembly.base().equals(base.version())
                || !CorrectionState.read(files, root)
                        .files()
                        .equals(assembly.manifest().corrections());
    }

    /**
     * Whether published labels are those of a job, with or without later corrections.
     *
     * @param startedAt as their run.json has it, like their digest
     */
    public static boolean areOf(StagedLabels job, String startedAt, String digest) {
        Instant started = Instant.ofEpochMilli(job.opened().startedMillis()).truncatedTo(ChronoUnit.SECONDS);
        Instant published = Instant.parse(startedAt);
        return published.equals(started)
                || (published.isAfter(started) && digest.equals(job.result().digest()));
    }

    private OutputSummary publish(OutputSnapshot base, Staging staging, DatasetResult result, OutputManifest manifest) {
        LabelDigests digests = staging.digests(writer.progress());
        requireResult(digests, result);
        if (labels.opened().guarded()) {
            LabelsAtRisk.checkCommit(output.storage(), root, base, new Outcomes(store).labelled(result.outcomes()));
        }
        List<Warning> ofArena = new KeptArena(files, root)
                .stage(request.config(), new Outcomes(store).labelled(result.outcomes()), staging);
        SummaryFacts facts = SummaryFacts.ofJob(labels.opened(), output, Instant.now());
        SummaryWriter.Labels next = new SummaryWriter.Labels(
                result, Optional.of(manifest.with(manifest.changes().with(ofArena))), digests);
        return commit(writer, base, staging, next, facts, marks(), SummaryWriter.Report.WRITTEN);
    }

    private void requireResult(LabelDigests digests, DatasetResult result) {
        if (!digests.together().equals(result.digest())) {
            String named =
                    request.config().dataset().packed() ? "the packed labels" : "annotations.json and segments.json";
            throw FlowCutException.storage(root, named + " are not those of this run; label again", null);
        }
    }

    /** Workers up to 0.7.0 leave the manifest of the labels that they have assembled only in the store, and the first ones without a digest. */
    private Optional<OutputManifest> manifestInStore(DatasetResult result) {
        Predicate<OutputManifest> wroteThem = run -> run.digest().isEmpty()
                ? run.corrected().sha256().equals(result.outcomes().sha256())
                : run.digest().equals(result.digest());
        return OutputManifest.search(store, root, wroteThem)
                .map(run -> run.withLabels(result.digest(), run.references()));
    }

    /** The files that say whose the folder is from now on. */
    private Map<String, String> marks() {
        OpenedLabels opened = labels.opened();
        Map<String, String> marks = new HashMap<>();
        marks.put(OutputNames.JOB, opened.job() + "\n");
        marks.put(
                OutputNames.JOB_ALIASES,
                Stream.concat(Stream.of(opened.job()), opened.aliases().stream())
                        .collect(Collectors.joining("\n", "", "\n")));
        if (Location.of(request.output()).name().equals(StagingFolder.OF_A_STAGE)
                && output.config().storage().uri().isBlank()
                && !request.config().prompts().learn()) {
            // Only the worker inside flowcut self-train gets a request without a shared store.
            marks.put(OutputNames.STORE_ABOVE, "");
        }
        return marks;
    }

    /**
     * Copies the labels of a job from the folder that it wrote to, with the corrections that they have got since.
     *
     * @throws FlowCutException of type BadInput when that folder holds the labels of a later job
     */
    public static OutputSummary copy(
            Output from, Output to, StagedLabels labels, Instant ended, StepProgress progress) {
        OutputSnapshot source = from.snapshot();
        Optional<StoredSummary> summary = source.findSummary();
        boolean own = summary.filter(
                        run -> areOf(labels, run.startedAt(), run.digests().dataset()))
                .isPresent();
        if (!own
                && summary.filter(run ->
                                run.started().toEpochMilli() > labels.opened().startedMillis())
                        .isPresent()) {
            throw FlowCutException.badInput(from.root(), "holds the labels of a later job");
        }
        Optional<OutputManifest> manifest =
                source.manifest().filter(run -> own && run.digest().equals(source.digest()));
        DatasetResult result = manifest.filter(
                        run -> !run.digest().equals(labels.result().digest()))
                .map(run ->
                        OutputBuilder.describe(from.storage().artifacts(), run, summary.map(StoredSummary::classes)))
                .orElse(labels.result());
        try (OutputWriter writer = to.writeAsOwner(progress)) {
            Staging staging = writer.stage();
            staging.copyFrom(from.root(), progress);
            return new Publication(writer, labels).describe(staging, result, manifest, ended);
        }
    }

    private OutputSummary describe(
            Staging staging, DatasetResult result, Optional<OutputManifest> known, Instant ended) {
        OutputSnapshot base = writer.snapshot();
        LabelDigests digests = staging.digests(writer.progress());
        requireResult(digests, result);
        // A copy has no files of corrections, and must not be taken for labels whose corrections were deleted.
        Optional<OutputManifest> manifest =
                known.or(() -> manifestInStore(result)).map(run -> run.withCorrections(null));
        SummaryFacts facts = SummaryFacts.ofJob(labels.opened(), output, ended);
        return commit(
                writer,
                base,
                staging,
                new SummaryWriter.Labels(result, manifest, digests),
                facts,
                Map.of(),
                SummaryWriter.Report.WRITTEN);
    }

    /** Publishes labels that this process writes at once, without a report. */
    public static OutputSummary ofGenerated(
            Output output, Function<String, OutputBuilder.Assembled> writeTo, Supplier<SummaryFacts> facts) {
        try (OutputWriter writer = output.write(Duration.ZERO)) {
            OutputSnapshot base = writer.snapshot();
            Staging staging = writer.stage();
            OutputBuilder.Assembled written = writeTo.apply(staging.place().uri());
            SummaryWriter.Labels next = new SummaryWriter.Labels(
                    written.result(), Optional.of(written.manifest()), staging.digests(writer.progress()));
            return commit(writer, base, staging, next, facts.get(), Map.of(), SummaryWriter.Report.POSTPONED);
        }
    }

    private static OutputSummary commit(
            OutputWriter writer,
            OutputSnapshot base,
            Staging staging,
            SummaryWriter.Labels next,
            SummaryFacts facts,
            Map<String, String> marks,
            SummaryWriter.Report report) {
        Storage storage = writer.output().storage();
        Iterable<VideoResult> videos =
                new Outcomes(storage.artifacts()).labelled(next.result().outcomes());
        Commit.Masks masks = masks(base, staging, videos);
        staging.requireMasks(videos, writer.progress());
        OutputSummary summary = new SummaryWriter(writer, facts, next).stage(staging, report);
        writer.commit(base, new OutputWriter.Next(staging, masks, next.manifest(), marks));
        return summary;
    }

    /** The staged PNGs replace those of their videos. Videos that leave the output lose theirs, and so do all videos of packed labels. */
    private static Commit.Masks masks(OutputSnapshot base, Staging staging, Iterable<VideoResult> videos) {
        Set<String> outdated = base.idsInTheFiles();
        if (!staging.content().has(OutputNames.ANNOTATIONS)) {
            return Commit.Masks.ofVideos(List.of(), base.isPacked() ? Set.of() : outdated);
        }
        videos.forEach(video -> outdated.remove(video.videoId()));
        return Commit.Masks.ofVideos(staging.videosWithMasks(), outdated);
    }
}
