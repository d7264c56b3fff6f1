package io.flowcut.worker.service;

import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.PythonCatalog;
import io.flowcut.worker.service.Pipeline.Steps;
import io.temporal.common.interceptors.WorkerInterceptor;
import io.temporal.worker.WorkerFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** FlowCut's workers in the factory of another application, with the store and the networks that they hold. */
public final class ApplicationWorkers {
    private final FlowCutConfig config;
    private final Storage storage;
    private final Steps steps;
    private final WorkerReadiness readiness;

    /**
     * Opens the store and makes the steps ready.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type Config when the store cannot be used
     */
    public ApplicationWorkers(FlowCutConfig config, Pipeline pipeline) {
        this.config = config;
        storage = new Storage(config.storage().shared());
        steps = pipeline.open(storage, config);
        readiness = new WorkerReadiness(storage);
    }

    /** To be among the interceptors of the factory. */
    public List<WorkerInterceptor> interceptors() {
        return readiness.workers().interceptors();
    }

    /** Adds the workers to the factory, which does not poll yet. */
    public void addTo(WorkerFactory factory, Set<WorkerQueue> queues) {
        PythonCatalog.announce(config, storage.files());
        readiness.workers().addTo(factory, config.worker(), queues, ServiceSetup.version(config.worker()), steps);
        readiness.started();
    }

    /** Lets go of store and networks when the last step of a factory that is being shut down has ended. */
    public void closeAfter(WorkerFactory factory) {
        Runnable closing = () -> {
            factory.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
            readiness.close();
            steps.close();
            storage.close();
        };
        Daemons.named("flowcut-closing").newThread(closing).start();
    }
}
