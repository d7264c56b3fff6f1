package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.video.TestVideo;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs jobs on real Temporal and S3 with one worker, and counts what they would be billed for. */
final class MeteredJobs implements AutoCloseable {
    private static final String BUCKET = "s3://" + S3Server.BUCKET;

    /** These stop growing with a job. */
    private static final List<String> REPORT = List.of(OutputNames.REPORT, OutputNames.PREVIEW);

    /**
     * @param bytes those that the job has added to the bucket, without its report
     * @param actions those that the histories show, which are all but heartbeats and queries
     */
    record Counted(long requests, long bytes, long actions) {}

    private final S3Server s3;
    private final FaultyProxy counter;
    private final RealTemporal temporal;
    private final Cluster cluster;
    private final WorkflowClient client;
    private int clipsMade;

    MeteredJobs(Path folder) throws Exception {
        temporal = RealTemporal.start(folder);
        s3 = new S3Server(folder.resolve("s3"));
        counter = new FaultyProxy(s3.port(), 0, 0);
        client = temporal.client();
        new ServiceSetup(client).registerSearchAttributes();
        cluster = new Cluster(temporal, folder)
                .with("FLOWCUT_STORAGE_URI", BUCKET + "/store")
                .with("FLOWCUT_STORAGE_ENDPOINT", counter.endpoint())
                .with("FLOWCUT_STORAGE_PATH_STYLE", "true")
                .with("AWS_ACCESS_KEY_ID", S3Server.ACCESS_KEY)
                .with("AWS_SECRET_ACCESS_KEY", S3Server.SECRET);
    }

    void startWorker(String... options) throws InterruptedException {
        cluster.workerInThisProcess(options);
    }

    /** Clips in which a dark square goes round on a bright ground. No two are alike, or one would reuse the steps of the other. */
    Path clips(String name, int clips, int frames) throws Exception {
        Path videos = Files.createDirectories(s3.file("videos/" + name));
        for (int i = 0; i < clips; i++) {
            int start = clipsMade++;
            TestVideo.mpeg4("mp4", 96, 64)
                    .showing(t -> frame(start + t / 8.0))
                    .write(videos.resolve("clip" + i + ".mp4"), frames);
        }
        return videos;
    }

    private static RgbImage frame(double angle) {
        byte[] pixels = new byte[3 * 96 * 64];
        Arrays.fill(pixels, (byte) 220);
        Rle.full(10, 10)
                .placed((int) (43 + 34 * Math.cos(angle)), (int) (27 + 20 * Math.sin(angle)), 96, 64)
                .forEachPixel(i -> Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) 40));
        return new RgbImage(96, 64, pixels);
    }

    Path output(String name) {
        return s3.file(name);
    }

    /** Submits new clips, and fetches the result. */
    Counted run(String name, int clips, int frames, List<String> options) throws Exception {
        clips(name, clips, frames);
        int requests = counter.calls();
        long bytes = bytes();
        List<String> submit =
                new ArrayList<>(List.of("submit", BUCKET + "/videos/" + name, "--out", BUCKET + "/" + name));
        submit.addAll(options);
        String job = succeed(submit.toArray(String[]::new)).lastLine();
        succeed("result", job);
        return new Counted(counter.calls() - requests, bytes() - bytes, actions(job, Optional.empty()));
    }

    private Cluster.Run succeed(String... arguments) {
        Cluster.Run run = cluster.run(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private long bytes() throws IOException {
        return FileTree.files(s3.file("")).stream()
                .filter(file -> !REPORT.contains(file.getFileName().toString()))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    /** Those of the last run of a workflow, of the runs before it, and of their children. */
    private long actions(String workflow, Optional<String> run) {
        long actions = 0;
        for (HistoryEvent event :
                client.fetchHistory(workflow, run.orElse(null)).getEvents()) {
            actions += switch (event.getEventType()) {
                case EVENT_TYPE_WORKFLOW_EXECUTION_STARTED -> {
                    String before =
                            event.getWorkflowExecutionStartedEventAttributes().getContinuedExecutionRunId();
                    yield 1 + (before.isEmpty() ? 0 : actions(workflow, Optional.of(before)));
                }
                case EVENT_TYPE_START_CHILD_WORKFLOW_EXECUTION_INITIATED ->
                    1
                            + actions(
                                    event.getStartChildWorkflowExecutionInitiatedEventAttributes()
                                            .getWorkflowId(),
                                    Optional.empty());
                case EVENT_TYPE_ACTIVITY_TASK_STARTED ->
                    event.getActivityTaskStartedEventAttributes().getAttempt();
                case EVENT_TYPE_TIMER_STARTED, EVENT_TYPE_WORKFLOW_EXECUTION_SIGNALED -> 1;
                case EVENT_TYPE_MARKER_RECORDED ->
                    event.getMarkerRecordedEventAttributes().getMarkerName().equals("SideEffect") ? 1 : 0;
                case EVENT_TYPE_UPSERT_WORKFLOW_SEARCH_ATTRIBUTES -> {
                    Map<String, ?> changed = event.getUpsertWorkflowSearchAttributesEventAttributes()
                            .getSearchAttributes()
                            .getIndexedFieldsMap();
                    yield changed.containsKey("TemporalChangeVersion") ? 0 : 1;
                }
                default -> 0;
            };
        }
        return actions;
    }

    @Override
    public void close() throws IOException {
        try (temporal;
                s3;
                counter;
                cluster) {
            client.getWorkflowServiceStubs().shutdownNow();
        }
    }
}
