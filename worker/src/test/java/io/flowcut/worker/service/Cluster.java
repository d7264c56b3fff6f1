package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.worker.FlowCut;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.status.Jobs;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.api.history.v1.ActivityTaskStartedEventAttributes;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import io.temporal.api.workflowservice.v1.ResetWorkflowExecutionRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.client.schedules.Schedule;
import io.temporal.client.schedules.ScheduleActionExecutionStartWorkflow;
import io.temporal.client.schedules.ScheduleActionStartWorkflow;
import io.temporal.client.schedules.ScheduleClient;
import io.temporal.client.schedules.ScheduleHandle;
import io.temporal.client.schedules.ScheduleOptions;
import io.temporal.client.schedules.ScheduleSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.lang3.function.FailableRunnable;

/** A Temporal server's jobs, workers and store of one test. */
final class Cluster implements AutoCloseable {
    /** Little refinement, so that a test takes seconds, and a short time-out for what was killed. */
    private static final List<String> QUICK =
            List.of("crf.iterations=2", "chunk.frames=8", "chunk.heartbeatTimeout=6", "dataset.parallelism=5");

    /** Steps tell what they computed, those of frames included that were begun ahead and lost. */
    private static final Pattern COMPUTED = Pattern.compile("computed frames (\\d+) to (\\d+)\n");

    private final WorkflowClient client;
    private final Path folder;
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final List<ProgramProcess> workers = new ArrayList<>();
    private final List<Thread> workerThreads = new ArrayList<>();

    Cluster(RealTemporal server, Path folder) {
        client = server.client();
        this.folder = folder;
        environment.put("TEMPORAL_ADDRESS", server.address());
        environment.put("FLOWCUT_STORAGE_URI", folder.resolve("store").toString());
    }

    /** What a command line left behind. */
    record Run(int exitCode, String out, String err) {
        String lastLine() {
            return out.strip().lines().reduce("", (first, second) -> second);
        }
    }

    Cluster with(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    Path store() {
        return folder.resolve("store");
    }

    Path out() {
        return folder.resolve("out");
    }

    Jobs jobs() {
        return new Jobs(client);
    }

    /** Runs a command in this process. */
    Run run(String... arguments) {
        return run(environment, List.of(arguments));
    }

    static Run run(Map<String, String> environment, List<String> arguments) {
        return run(environment, arguments, new StringWriter(), new StringWriter());
    }

    private static Run run(
            Map<String, String> environment, List<String> arguments, StringWriter out, StringWriter err) {
        int exitCode = new FlowCut(
                        new Terminal(new PrintWriter(out), new PrintWriter(err), false),
                        environment,
                        new StandardPipeline(Map.of()))
                .run(arguments.toArray(String[]::new));
        return new Run(exitCode, out.toString(), err.toString());
    }

    /** A folder of generated clips that are low, and so quick to look at. */
    static Path videos(Path folder, int count, int frames) throws Exception {
        Path videos = Files.createDirectories(folder.resolve("videos"));
        for (int i = 0; i < count; i++) {
            DemoClipFolder clip = new DemoClipFolder(folder.resolve("made-" + i));
            clip.write(new DemoClip(new DemoClip.Options(i + 1, frames, 1, 160, 64)));
            Files.move(clip.frames(), videos.resolve("video-" + i));
        }
        return videos;
    }

    /** Arguments with quick settings. */
    static List<String> quick(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        QUICK.forEach(setting -> all.addAll(List.of("--set", setting)));
        return all;
    }

    /** Quick settings for a request. */
    static Map<String, Object> quickSettings() {
        return QUICK.stream()
                .map(setting -> setting.split("="))
                .collect(Collectors.toMap(setting -> setting[0], setting -> Integer.valueOf(setting[1])));
    }

    /** Starts a command in a process of its own, which ends with this cluster. */
    void begin(String... arguments) {
        workers.add(ProgramProcess.start(folder, arguments[0], environmentOfNextWorker(), List.of(arguments)));
    }

    /** Makes a schedule of Temporal start a request once, and returns the id of that job. */
    String trigger(LabelRequest request) throws Exception {
        String id = "nightly-" + UUID.randomUUID();
        ScheduleActionStartWorkflow action = ScheduleActionStartWorkflow.newBuilder()
                .setWorkflowType("LabelVideos")
                .setArguments(request)
                .setOptions(WorkflowOptions.newBuilder()
                        .setWorkflowId(id)
                        .setTaskQueue(TaskQueues.CPU)
                        .build())
                .build();
        ScheduleHandle schedule = ScheduleClient.newInstance(client.getWorkflowServiceStubs())
                .createSchedule(
                        id,
                        Schedule.newBuilder()
                                .setAction(action)
                                .setSpec(ScheduleSpec.newBuilder().build())
                                .build(),
                        ScheduleOptions.newBuilder().setTriggerImmediately(true).build());
        eventually(() ->
                assertThat(schedule.describe().getInfo().getRecentActions()).isNotEmpty());
        return ((ScheduleActionExecutionStartWorkflow)
                        schedule.describe().getInfo().getRecentActions().get(0).getAction())
                .getWorkflowId();
    }

    /** Whether the latest run of a job has opened its request, or has failed to; empty until that is known. */
    Optional<Boolean> opening(String job) {
        List<HistoryEvent> events = history(job);
        boolean opens = events.stream()
                .anyMatch(event -> event.getActivityTaskScheduledEventAttributes()
                        .getActivityType()
                        .getName()
                        .equals("OpenLabels"));
        return events.stream()
                .filter(event -> opens
                        && (event.hasActivityTaskCompletedEventAttributes()
                                || event.hasWorkflowExecutionFailedEventAttributes()))
                .map(HistoryEvent::hasActivityTaskCompletedEventAttributes)
                .findFirst();
    }

    /** Submits inputs; returns the id of the job. */
    String submit(Path inputs, String... more) {
        List<String> arguments = quick("submit", inputs.toString(), "--out", out().toString(), "--name", "t");
        arguments.addAll(List.of(more));
        Run run = run(environment, arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.lastLine();
    }

    String submitByRelease(Path inputs, String... more) throws InterruptedException {
        List<String> arguments = quick("submit", inputs.toString(), "--out", out().toString(), "--name", "t");
        arguments.addAll(List.of(more));
        try (ProgramProcess submit = beginByRelease(arguments)) {
            assertThat(submit.waitFor(120)).as(submit.err()).isZero();
            return submit.out().strip();
        }
    }

    /** Starts a command of the last release against this cluster. */
    ProgramProcess beginByRelease(List<String> arguments) {
        return ProgramProcess.released(folder, arguments.get(0), environment, arguments);
    }

    /** Starts a worker and waits until it polls. */
    ProgramProcess worker(String... more) throws InterruptedException {
        ProgramProcess worker = beginWorker(more);
        return worker.await("worker ready");
    }

    /** Starts a worker for the queue {@code cpu}, behind a command such as {@code setpriv}, and with variables of its own. */
    ProgramProcess worker(List<String> prefix, Map<String, String> variables) throws InterruptedException {
        Map<String, String> own = environmentOfNextWorker();
        own.putAll(variables);
        ProgramProcess worker = ProgramProcess.startBehind(
                prefix, folder, "worker-" + workers.size(), own, List.of("worker", "--queues", "cpu"));
        workers.add(worker);
        return worker.await("worker ready");
    }

    /** Starts a worker on a thread, which saves the start of a process. It is for tests that neither signal the worker nor read its log. */
    void workerInThisProcess(String... more) throws InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("worker", "--set", "worker.slots=1"));
        arguments.addAll(List.of(more));
        Map<String, String> own = environmentOfNextWorker();
        StringWriter printed = new StringWriter();
        Thread worker = new Thread(() -> run(own, arguments, printed, printed), "worker");
        workerThreads.add(worker);
        worker.start();
        while (!printed.toString().contains("worker ready")) {
            assertThat(worker.isAlive()).as(printed::toString).isTrue();
            Thread.sleep(20);
        }
    }

    /** As on a machine of its own, unless a test says otherwise. */
    private Map<String, String> environmentOfNextWorker() {
        Map<String, String> own = new LinkedHashMap<>(environment);
        int number = workers.size() + workerThreads.size();
        own.putIfAbsent(
                "FLOWCUT_STORAGE_SCRATCH", folder.resolve("scratch-" + number).toString());
        return own;
    }

    /** Starts a worker. */
    ProgramProcess beginWorker(String... more) {
        return beginWorker(false, more);
    }

    /** Starts a worker with the log that it has by default. */
    ProgramProcess quietWorker() throws InterruptedException {
        return ProgramProcess.start(folder, "quiet", environmentOfNextWorker(), List.of("worker"))
                .await("worker ready");
    }

    /** Starts a worker of the last release. */
    ProgramProcess beginReleasedWorker() {
        return beginWorker(true);
    }

    private ProgramProcess beginWorker(boolean released, String... more) {
        List<String> arguments = new ArrayList<>(List.of("worker", "--debug", "--set", "worker.slots=1"));
        arguments.addAll(List.of(more));
        Map<String, String> own = environmentOfNextWorker();
        String name = "worker-" + workers.size();
        ProgramProcess worker = released
                ? ProgramProcess.released(folder, name, own, arguments)
                : ProgramProcess.start(folder, name, own, arguments);
        workers.add(worker);
        return worker;
    }

    /** Keeps two workers alive, as a Deployment would, until a job has ended or a condition holds. */
    void keepTwoWorkers(String job, BooleanSupplier enough) throws InterruptedException {
        while (open(job) && !enough.getAsBoolean()) {
            if (workers.stream().filter(ProgramProcess::alive).count() < 2) {
                beginWorker();
            }
            Thread.sleep(250);
        }
    }

    /** The workers that have logged this text. */
    List<ProgramProcess> workersSaying(String text) {
        return workers.stream().filter(worker -> worker.err().contains(text)).toList();
    }

    List<HistoryEvent> history(String workflow) {
        return client.fetchHistory(workflow).getEvents();
    }

    /** Waits for a job and finishes its output. */
    Run result(String job) {
        return run("result", job, "--json");
    }

    /** The first step of a chunk: when it came to its queue, and when which attempt at it began. */
    record FlowStep(Instant scheduled, Instant started, int attempt) {}

    /** The first steps of the chunks of a job, its videos being called video-0 and so on. */
    List<FlowStep> flowSteps(String job, int videos) {
        List<FlowStep> steps = new ArrayList<>();
        for (int i = 0; i < videos; i++) {
            Map<Long, Instant> scheduled = new LinkedHashMap<>();
            for (HistoryEvent event : history(WorkflowIds.video(job, "video-" + i))) {
                Instant time = Instant.ofEpochSecond(
                        event.getEventTime().getSeconds(), event.getEventTime().getNanos());
                String type = event.getActivityTaskScheduledEventAttributes()
                        .getActivityType()
                        .getName();
                ActivityTaskStartedEventAttributes start = event.getActivityTaskStartedEventAttributes();
                if (type.equals("EstimateFlow")) {
                    scheduled.put(event.getEventId(), time);
                } else if (scheduled.containsKey(start.getScheduledEventId())) {
                    steps.add(new FlowStep(scheduled.get(start.getScheduledEventId()), time, start.getAttempt()));
                }
            }
        }
        return steps;
    }

    /** Waits until a worker runs a step of this type for a video of a job. */
    void awaitRunning(String job, String video, String type) throws InterruptedException {
        WorkflowStub workflow = awaitVideo(job, video);
        while (workflow.describe().getRawDescription().getPendingActivitiesList().stream()
                .noneMatch(step -> step.getActivityType().getName().equals(type) && step.hasLastHeartbeatTime())) {
            Thread.sleep(20);
        }
    }

    private WorkflowStub awaitVideo(String job, String video) throws InterruptedException {
        while (history(job).stream().noneMatch(HistoryEvent::hasChildWorkflowExecutionStartedEventAttributes)) {
            Thread.sleep(20);
        }
        return client.newUntypedWorkflowStub(WorkflowIds.video(job, video));
    }

    /** Waits until a worker is running its second step of this type for a video, and returns it. */
    ProgramProcess awaitSecondStep(String job, String video, String type) throws InterruptedException {
        WorkflowStub workflow = awaitVideo(job, video);
        Map<String, String> firstSteps = new LinkedHashMap<>();
        while (open(job)) {
            for (PendingActivityInfo step :
                    workflow.describe().getRawDescription().getPendingActivitiesList()) {
                String identity = step.getLastWorkerIdentity();
                if (step.getActivityType().getName().equals(type)
                        && !identity.isEmpty()
                        && !firstSteps
                                .computeIfAbsent(identity, any -> step.getActivityId())
                                .equals(step.getActivityId())) {
                    return workerOf(step);
                }
            }
            Thread.sleep(20);
        }
        throw new AssertionError("no worker ran " + type + " twice");
    }

    /** Waits until the service has heard that a worker has computed flow for a chunk that is not finished, and returns that worker. */
    ProgramProcess awaitComputedFlow(String job) throws InterruptedException {
        while (open(job)) {
            for (var video : client.newUntypedWorkflowStub(job)
                    .describe()
                    .getRawDescription()
                    .getPendingChildrenList()) {
                if (video.getRunId().isEmpty()) {
                    continue;
                }
                WorkflowStub workflow = client.newUntypedWorkflowStub(video.getWorkflowId());
                for (PendingActivityInfo step :
                        workflow.describe().getRawDescription().getPendingActivitiesList()) {
                    if (step.getActivityType().getName().equals("EstimateFlow") && hasComputed(step)) {
                        return workerOf(step);
                    }
                }
            }
            Thread.sleep(20);
        }
        throw new AssertionError("no heartbeat told of flow");
    }

    private static boolean hasComputed(PendingActivityInfo step) {
        return step.getHeartbeatDetails().getPayloadsList().stream()
                .anyMatch(details -> Json.own(details.getData().toByteArray(), JsonNode.class)
                                .path("computed")
                                .asInt()
                        > 0);
    }

    private ProgramProcess workerOf(PendingActivityInfo step) {
        return workers.stream()
                .filter(worker -> step.getLastWorkerIdentity().startsWith(worker.pid() + "@"))
                .findFirst()
                .orElseThrow();
    }

    /** Whether a step of a video timed out, as it does when its worker is lost. */
    boolean lostAStep(String job, String video) {
        return history(WorkflowIds.video(job, video)).stream()
                .anyMatch(event -> event.hasActivityTaskTimedOutEventAttributes()
                        || event.getActivityTaskStartedEventAttributes()
                                .getLastFailure()
                                .hasTimeoutFailureInfo());
    }

    /** Whether a job has not ended, by the service's own word: no worker is asked. */
    boolean open(String job) {
        return client.newUntypedWorkflowStub(job).describe().getCloseTime() == null;
    }

    /** Waits until a job is as far as wanted; a service that is away for a while is borne. */
    JobStatus await(String job, Predicate<JobStatus> wanted) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (true) {
            String last;
            try {
                JobStatus status = jobs().status(job);
                if (wanted.test(status)) {
                    return status;
                }
                last = status.toString();
            } catch (FlowCutException e) {
                last = e.getMessage();
            }
            assertThat(System.nanoTime()).as(last).isLessThan(end);
            // Each question costs the server and a worker some of the time that the job needs.
            Thread.sleep(150);
        }
    }

    static void eventually(FailableRunnable<Exception> assertion) throws Exception {
        Instant deadline = Instant.now().plus(Duration.ofMinutes(3));
        while (true) {
            try {
                assertion.run();
                return;
            } catch (AssertionError e) {
                if (Instant.now().isAfter(deadline)) {
                    throw e;
                }
                Thread.sleep(500);
            }
        }
    }

    /** Resets the latest run of a job to the end of one of its workflow tasks, as Temporal's own tools do. */
    void reset(String job, long event) {
        client.getWorkflowServiceStubs()
                .blockingStub()
                .resetWorkflowExecution(ResetWorkflowExecutionRequest.newBuilder()
                        .setNamespace("default")
                        .setWorkflowExecution(
                                client.newUntypedWorkflowStub(job).describe().getExecution())
                        .setWorkflowTaskFinishEventId(event)
                        .setReason("by the test")
                        .setRequestId(UUID.randomUUID().toString())
                        .build());
    }

    /** Frames that steps of chunks computed in all workers, those included that were lost or begun in vain. */
    long framesComputed() {
        long frames = 0;
        for (ProgramProcess worker : workers) {
            Matcher computed = COMPUTED.matcher(worker.err());
            while (computed.find()) {
                frames += Integer.parseInt(computed.group(2)) - Integer.parseInt(computed.group(1)) + 1;
            }
        }
        return frames;
    }

    /** What the workers' logs say of trouble, by which to find out why something was computed twice. */
    String warnings() {
        return workers.stream()
                .flatMap(worker -> worker.err().lines())
                .filter(line -> line.contains(" WARN ") || line.contains("computed frames"))
                .collect(Collectors.joining("\n"));
    }

    List<ProgramProcess> workers() {
        return workers;
    }

    /** Everything that the cluster wrote into files, outputs and logs, for a search. */
    String everything() throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path file : FileTree.files(folder)) {
            text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return text.toString();
    }

    @Override
    public void close() {
        workers.forEach(ProgramProcess::close);
        workerThreads.forEach(Thread::interrupt);
        workerThreads.forEach(Uninterruptibles::joinUninterruptibly);
        client.getWorkflowServiceStubs().shutdownNow();
    }
}
