package io.flowcut.worker.jobs.status;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.worker.jobs.status.JobStatus.InWork;
import io.flowcut.worker.jobs.status.JobStatus.Videos;
import io.flowcut.workflows.dataset.DatasetCheckpoint;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.VideoEnd;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.api.common.v1.Payloads;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.common.converter.DataConverter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/** Counts the videos of a labelling job by the history of its present run, which the service gives without a worker. */
final class RecordedVideos {
    private final DataConverter converter;
    private final Map<String, VideoEnd> ends = new LinkedHashMap<>();
    private @Nullable DatasetRequest request;

    private RecordedVideos(DataConverter converter) {
        this.converter = converter;
    }

    /** Empty while the job's inputs have not been listed. */
    static Optional<Videos> of(WorkflowClient client, WorkflowExecutionDescription job) {
        RecordedVideos videos = new RecordedVideos(client.getOptions().getDataConverter());
        client.streamHistory(
                        job.getExecution().getWorkflowId(), job.getExecution().getRunId())
                .forEach(videos::add);
        return Optional.ofNullable(videos.request).map(request -> videos.count(request, job));
    }

    private void add(HistoryEvent event) {
        if (request == null) {
            // A command starts its job with the list of videos, and the job of an application gets it from an activity.
            request = Stream.of(
                            event.getWorkflowExecutionStartedEventAttributes().getInput(),
                            event.getActivityTaskCompletedEventAttributes().getResult())
                    .flatMap(this::values)
                    .flatMap(value -> value.findParents("manifest").stream())
                    .findFirst()
                    .map(found -> read(found, DatasetRequest.class))
                    .orElse(null);
        }
        var signal = event.getWorkflowExecutionSignaledEventAttributes();
        if (signal.getSignalName().equals(VideoWorkflow.ENDED_SIGNAL)) {
            values(signal.getInput())
                    .map(json -> read(json, VideoEnd.class))
                    // A job that ends cancels its videos, which have neither finished nor failed.
                    .filter(end -> end.failure()
                            .filter(cause -> cause.type().equals("Cancelled"))
                            .isEmpty())
                    .forEach(end -> ends.put(end.videoId(), end));
        }
    }

    private <T> T read(JsonNode json, Class<T> type) {
        return converter.fromPayload(converter.toPayload(json).orElseThrow(), type, type);
    }

    private Stream<JsonNode> values(Payloads payloads) {
        return payloads.getPayloadsList().stream()
                .map(payload -> converter.fromPayload(payload, JsonNode.class, JsonNode.class))
                .filter(value -> value != null && value.isObject());
    }

    private Videos count(DatasetRequest asked, WorkflowExecutionDescription job) {
        Optional<DatasetCheckpoint> before = asked.resumeFrom();
        Set<String> begun = new LinkedHashSet<>();
        for (DatasetCheckpoint.CarriedVideo carried :
                before.map(DatasetCheckpoint::carried).orElse(List.of())) {
            begun.add(carried.entry().video().videoId());
            carried.end().ifPresent(end -> ends.putIfAbsent(end.videoId(), end));
        }
        job.getRawDescription()
                .getPendingChildrenList()
                .forEach(child -> begun.add(StringUtils.substringAfterLast(child.getWorkflowId(), "/")));
        begun.removeAll(ends.keySet());
        List<FailedVideo> failures = ends.values().stream()
                .flatMap(end -> end.failure().stream()
                        .map(cause -> new FailedVideo(end.videoId(), cause.type(), cause.message())))
                .toList();
        // The videos of a pass that retries are among the failed ones already.
        int retried = before.flatMap(DatasetCheckpoint::retryOf).isPresent() ? ends.size() : 0;
        int failed = before.map(DatasetCheckpoint::failedVideos).orElse(0) - retried + failures.size();
        int done = asked.videos() - before.map(DatasetCheckpoint::left).orElse(asked.videos()) + ends.size();
        List<InWork> inWork = begun.stream()
                .map(id -> new InWork(id, "running", "", 0, 0, null))
                .toList();
        return new Videos(done, asked.videos(), failed, failures, inWork);
    }
}
