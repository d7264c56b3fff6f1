package io.flowcut.worker.jobs.ownership;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.ProcessIdentity;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.jobs.temporal.JobEnd;
import io.flowcut.worker.output.Claim;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one job at a time own an output folder. Whoever asks writes a {@link Claim}, then lists the others, and withdraws if any of them is alive. Of two that ask at once,
 * at least one sees the other, so this needs no conditional write, which not every S3 service has.
 */
public final class OutputOwnership implements AutoCloseable {
    /** A job whose Temporal service cannot be asked from here is dead when it has not renewed its claim for so long. */
    static final Duration JOB_LEASE = Duration.ofDays(1);

    private static final Duration PATIENCE = Claim.PROCESS_LEASE.plusSeconds(15);
    private static final Logger LOG = LoggerFactory.getLogger(OutputOwnership.class);

    private final FileSystem files;
    private final Location folder;
    private final WorkflowClient client;
    private final Claim.Owner owner;
    private final ScheduledExecutorService renewal = Executors.newSingleThreadScheduledExecutor(Daemons.named("claim"));
    private final Map<Location, Instant> firstSeen = new HashMap<>();
    private @Nullable Claim held;
    private volatile boolean lost;

    public OutputOwnership(FileSystem files, Location folder, WorkflowClient client, String job, JobKind kind) {
        this.files = files;
        this.folder = folder;
        this.client = client;
        boolean embedded = EmbeddedService.serves(client);
        String service = embedded
                ? ""
                : Sha256.of(client.getWorkflowServiceStubs().getOptions().getTarget() + "/"
                        + client.getOptions().getNamespace());
        owner = new Claim.Owner(
                job,
                kind,
                System.currentTimeMillis(),
                service,
                "",
                ProcessIdentity.THIS,
                /* finished= */ false,
                embedded ? "" : new ServiceSetup(client).namespaceId(),
                folder.uri());
    }

    /** Is told of the claims of others. */
    public interface Rivals {
        /** Removes a claim that has outlived its job. */
        void ended(Claim claim, JobEnd end);

        /** Removes a claim that was copied with its folder. */
        void copied(Claim claim);

        /** The owner has been cancelled, and needs a worker to end. */
        void cancelled(String job);
    }

    /** What the claim of another owner means for this one. */
    private sealed interface Verdict {}

    private record SameJob() implements Verdict {}

    private record Ended(JobEnd end) implements Verdict {}

    private record Copied() implements Verdict {}

    /**
     * @param remedy as in {@link OutputTaken}, like {@code localJob}
     * @param mayPass whether a short wait may show that the folder is free
     * @param cancelled the owner, if it only needs a worker to end
     */
    private record Taken(
            String why, String remedy, boolean mayPass, Optional<String> cancelled, Optional<String> localJob)
            implements Verdict {
        Taken(String why, String remedy, boolean mayPass) {
            this(why, remedy, mayPass, Optional.empty(), Optional.empty());
        }
    }

    /**
     * Takes the folder.
     *
     * @param notes is told of a wait
     * @throws OutputTaken that names the job which owns the folder
     */
    public Claim take(Rivals others, Consumer<String> notes) {
        Instant deadline = Instant.now().plus(PATIENCE);
        for (boolean first = true; ; first = false) {
            Claim own = hold();
            Map<Claim, Verdict> rivals = Maps.toMap(rivals(own), rival -> judge(rival, own));
            Optional<Taken> taken = rivals.values().stream()
                    .filter(Taken.class::isInstance)
                    .map(Taken.class::cast)
                    .findFirst();
            if (taken.isEmpty()) {
                long period = Claim.PROCESS_LEASE.toSeconds() / 3;
                Future<?> _ = renewal.scheduleWithFixedDelay(this::renew, period, period, TimeUnit.SECONDS);
                rivals.forEach((claim, verdict) -> {
                    if (verdict instanceof Ended dead) {
                        others.ended(claim, dead.end());
                    } else if (verdict instanceof Copied) {
                        others.copied(claim);
                    }
                });
                return own;
            }
            withdraw();
            OutputTaken refusal = new OutputTaken(
                    folder, taken.get().why(), taken.get().remedy(), taken.get().localJob());
            if (!taken.get().mayPass() || Instant.now().isAfter(deadline)) {
                throw refusal;
            }
            taken.get().cancelled().ifPresent(others::cancelled);
            if (first) {
                notes.accept(refusal.getMessage() + "; waiting");
            }
            Uninterruptibles.sleepUninterruptibly(
                    Duration.ofMillis(ThreadLocalRandom.current().nextLong(200, 2000)));
        }
    }

    /** Whether another job is sure to own the folder still. It writes nothing, so any number of jobs can wait by it. */
    public boolean isSurelyTaken() {
        return Claim.all(files, folder, file -> false).stream()
                .map(claim -> judgeAt(claim, Instant.now()))
                .anyMatch(verdict -> verdict instanceof Taken taken && !taken.mayPass());
    }

    /** A self-training also owns the folders of its stages. */
    private List<Claim> rivals(Claim own) {
        List<Claim> claims = new ArrayList<>(
                Claim.all(files, folder, file -> file.name().equals(own.file().name())));
        if (owner.kind() == JobKind.SELF_TRAINING) {
            SelfTrainStage.folders()
                    .forEach(stage -> claims.addAll(Claim.all(files, folder.resolve(stage), file -> false)));
        }
        claims.addAll(ofSelfTrainingAround(files, folder));
        return claims;
    }

    private static List<Claim> ofSelfTrainingAround(FileSystem files, Location folder) {
        try {
            return SelfTrainStage.folders().contains(folder.name())
                    ? Claim.all(files, folder.parent(), file -> false).stream()
                            .filter(claim -> claim.owner().kind() == JobKind.SELF_TRAINING)
                            .toList()
                    : List.of();
        } catch (FlowCutException e) {
            if (!FileSystem.isDenied(e)) {
                throw e;
            }
            LOG.debug("this user may read only the output folder itself", e);
            return List.of();
        }
    }

    /** The job that has claimed a folder, for a message. Nobody is asked whether it still runs. */
    public static Optional<String> claimant(FileSystem files, Location folder) {
        return Stream.concat(
                        Claim.all(files, folder, file -> false).stream(), ofSelfTrainingAround(files, folder).stream())
                .map(claim -> claim.owner().job())
                .findFirst();
    }

    private Verdict judge(Claim claim, Claim own) {
        if (isCopy(claim, own)) {
            return new Copied();
        }
        // The store has dated both claims, so a wrong clock on this machine cannot take a folder from its owner.
        Instant now = files.statFile(own.file()).map(FileSystem.Entry::modified).orElse(claim.renewed());
        return judgeAt(claim, now);
    }

    private Verdict judgeAt(Claim claim, Instant now) {
        return claim.owner().firstRun().isEmpty() ? judgeProcess(claim, now) : judgeJob(claim, now);
    }

    /**
     * Whether a claim was made on another folder that is still there. A folder that was moved has taken its job's runs along, and one that is reached by a second path
     * shows this process's own claim under both.
     */
    private boolean isCopy(Claim claim, Claim own) {
        String claimed = claim.owner().folder();
        if (claimed.isEmpty() || !claim.folder().equals(folder) || claimed.equals(owner.folder())) {
            return false;
        }
        try {
            Location original = Location.of(claimed);
            return files.isFolder(original.resolve(OutputNames.OWN))
                    && !files.isFile(original.resolve(OutputNames.CLAIMS)
                            .resolve(own.file().name()));
        } catch (FlowCutException e) {
            LOG.info("it is not known whether {} is a copy of {}: {}", folder, claimed, e.getMessage());
            return false;
        }
    }

    private Verdict judgeJob(Claim claim, Instant now) {
        Claim.Owner other = claim.owner();
        boolean durable = !owner.service().isEmpty();
        Optional<WorkflowExecutionDescription> run =
                durable ? new Executions(client).lastRun(other.job(), other.firstRun()) : Optional.empty();
        if (run.isPresent()) {
            return judgeRun(run.get());
        }
        if (other.finished()) {
            return new Ended(JobEnd.finished(claim.renewed()));
        }
        boolean sameJob = durable && other.job().equals(owner.job());
        // The service may have been started again without its data. The workers of another one would renew the claim.
        Duration lease = sameJob ? Claim.PROCESS_LEASE : JOB_LEASE;
        if (isOfThisService(other) || claim.isOlderThan(lease, now)) {
            return new Ended(JobEnd.stopped(claim.renewed(), "its Temporal service has lost the job"));
        }
        return new Taken(
                "the job " + other.job()
                        + ", whose Temporal service this command does not use; if that job has ended, delete "
                        + claim.file(),
                "",
                sameJob && !wasRenewed(claim));
    }

    /** The address has to do where either side does not know the id of its namespace. */
    private boolean isOfThisService(Claim.Owner other) {
        boolean known = !other.namespaceId().isEmpty() && !owner.namespaceId().isEmpty();
        return known
                ? other.namespaceId().equals(owner.namespaceId())
                : other.service().equals(owner.service());
    }

    private boolean wasRenewed(Claim claim) {
        return !claim.renewed().equals(firstSeen.computeIfAbsent(claim.file(), file -> claim.renewed()));
    }

    private Verdict judgeRun(WorkflowExecutionDescription run) {
        String job = run.getExecution().getWorkflowId();
        Optional<JobEnd> end = JobEnd.of(client, run);
        if (end.isPresent()) {
            return new Ended(end.get());
        }
        if (run.getRawDescription().getWorkflowExtendedInfo().getCancelRequested()) {
            return new Taken(
                    "the job " + job + ", which is being cancelled and needs a worker to end",
                    "",
                    /* mayPass= */ true,
                    Optional.of(job),
                    Optional.empty());
        }
        return job.equals(owner.job())
                ? new SameJob()
                : new Taken(
                        "the job " + job + ", which has not ended",
                        "; wait for it, end it with flowcut cancel, or name another folder",
                        /* mayPass= */ false);
    }

    private Verdict judgeProcess(Claim claim, Instant now) {
        Claim.Owner other = claim.owner();
        ProcessIdentity process = other.process();
        boolean here = process.isHere();
        Optional<Long> found =
                ProcessHandle.of(process.pid()).filter(any -> here).map(ProcessIdentity::start);
        boolean alive = found.equals(Optional.of(process.startMillis())) || wasRenewed(claim);
        if ((here && found.isEmpty()) || claim.isOlderThan(Claim.PROCESS_LEASE, now)) {
            // It may have started its job just before it died.
            return running(other.job())
                    .map(this::judgeRun)
                    .orElseGet(() -> new Ended(JobEnd.stopped(claim.renewed(), "its process was killed")));
        }
        // A submission soon hands its claim to its job, or withdraws it.
        boolean submits = !other.service().isEmpty();
        return new Taken(
                "the job " + other.job() + " of the process " + process.pid() + " on " + process.host(),
                "",
                submits || !alive,
                Optional.empty(),
                Optional.of(other.job()).filter(job -> here && !submits));
    }

    private Optional<WorkflowExecutionDescription> running(String job) {
        return owner.service().isEmpty() ? Optional.empty() : new Executions(client).running(job);
    }

    private synchronized Claim hold() {
        held = Claim.write(files, folder, owner);
        return held;
    }

    private synchronized void renew() {
        try {
            lost = held != null && !held.renew(files);
        } catch (FlowCutException e) {
            LOG.info("the claim on the output folder is renewed later: {}", e.getMessage());
        }
    }

    /** @throws FlowCutException when this process stood still for so long that another job took the folder */
    public void check() {
        if (lost) {
            throw FlowCutException.storage(
                    folder, "was deleted, or another job has taken it while this process was suspended", null);
        }
    }

    private synchronized void withdraw() {
        if (held != null) {
            Location file = held.file();
            held = null;
            files.delete(file);
        }
    }

    /** Ends the claim of this process. */
    @Override
    public void close() {
        renewal.shutdown();
        try {
            withdraw();
        } catch (FlowCutException e) {
            LOG.info("the claim on the output folder expires by itself: {}", e.getMessage());
        }
    }
}
