package io.flowcut.worker.request;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.select.ScanActivitiesImpl;
import io.flowcut.activities.select.StoredScans;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelsConfig;
import io.flowcut.worker.jobs.tracking.TrackJobActivitiesImpl;
import io.flowcut.worker.service.Pipeline;
import io.flowcut.worker.service.Pipeline.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A pipeline whose workers also open, publish and track the jobs of the public workflows. */
public final class RequestPipeline implements Pipeline {
    private final Pipeline pipeline;
    private final Map<String, String> environment;

    /** @param environment variables to take the tracking server of labelling runs from */
    public RequestPipeline(Pipeline pipeline, Map<String, String> environment) {
        this.pipeline = pipeline;
        this.environment = environment;
    }

    @Override
    public Steps open(Storage storage, FlowCutConfig config) {
        Steps steps = pipeline.open(storage, config);
        RequestActivitiesImpl requests = new RequestActivitiesImpl(storage, config, environment);
        // Scans run on the CPU, so that they are the same on every worker.
        ModelRuntime runtime =
                new ModelRuntime(config.models().open(), "cpu", config.models().threads());
        StoredScans scans = new StoredScans(storage, runtime);
        ModelsConfig models = config.models();
        ModelRuntime onDevice = new ModelRuntime(models.open(), models.device(), models.threads());
        ModelScanActivitiesImpl inspections = new ModelScanActivitiesImpl(
                scans,
                Suppliers.memoize(() -> Networks.of(
                        onDevice,
                        Architectures.TRAINABLE,
                        storage.files(),
                        models.inPython().storingIn(storage))));
        List<Object> activities = new ArrayList<>(steps.activities());
        activities.addAll(List.of(
                requests,
                new ScanActivitiesImpl(scans),
                inspections,
                new SelectActivitiesImpl(requests, scans, inspections),
                new SelfTrainActivitiesImpl(requests, scans),
                new TrackJobActivitiesImpl(storage.files(), environment)));
        return new Steps(storage.artifacts(), activities, steps.hostQueue(), steps.check(), () -> {
            runtime.close();
            onDevice.close();
            steps.release().run();
        });
    }
}
