package io.flowcut.worker.request;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.Pipeline.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A pipeline whose workers also understand the requests of other applications.
 *
 * @param environment variables to take the tracking server of labelling runs from
 */
public record RequestPipeline(Pipeline pipeline, Map<String, String> environment) implements Pipeline {
    @Override
    public Steps open(Storage storage, FlowCutConfig config) {
        Steps steps = pipeline.open(storage, config);
        RequestActivitiesImpl requests = new RequestActivitiesImpl(storage, config, environment);
        List<Object> activities = new ArrayList<>(steps.activities());
        activities.addAll(List.of(requests, new SelfTrainActivitiesImpl(requests)));
        return new Steps(activities, steps.hostQueue(), steps.check(), steps.release());
    }

    /** The environment may hold secrets. */
    @Override
    public String toString() {
        return "RequestPipeline";
    }
}
