package io.flowcut.worker.request;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.run.RequestedLabels;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.Pipeline.Steps;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A pipeline whose workers also understand the requests of other applications.
 *
 * @param environment variables to take the tracking server of labelling runs from
 */
public record RequestPipeline(Pipeline pipeline, Map<String, String> environment) implements Pipeline {
    @Override
    public Steps open(Storage storage, FlowCutConfig config) {
        Steps steps = pipeline.open(storage, config);
        RequestedLabels labels = new RequestedLabels(storage, config);
        RequestActivitiesImpl requests = new RequestActivitiesImpl(labels, environment);
        List<Object> activities = Stream.concat(
                        steps.activities().stream(),
                        Stream.of(requests, new SelfTrainActivitiesImpl(requests, labels, environment)))
                .toList();
        return new Steps(activities, steps.hostQueue(), steps.check(), steps.release());
    }
}
