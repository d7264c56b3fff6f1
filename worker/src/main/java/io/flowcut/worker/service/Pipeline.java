package io.flowcut.worker.service;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.List;
import java.util.function.Consumer;

/** What carries out the steps of a run. */
public interface Pipeline {
    /**
     * Makes the activities ready, over this storage.
     *
     * @param config decides how this process works; what is computed stands in the requests
     */
    Steps open(Storage storage, FlowCutConfig config);

    /** The activities of a worker, with what they hold in common. */
    final class Steps implements AutoCloseable {
        private final ArtifactStore store;
        private final List<Object> activities;
        private final String hostQueue;
        private final Consumer<PipelineConfig> check;
        private final Runnable release;

        /**
         * @param activities an implementation of every activity interface
         * @param hostQueue task queue of the workers that share this one's scratch folder
         * @param check looks, before a run begins, whether this process has its models, and logs device, engine and precision; else it throws MissingModel
         * @param release lets go of what the activities hold in common, when none of them runs any more
         */
        public Steps(
                ArtifactStore store,
                List<Object> activities,
                String hostQueue,
                Consumer<PipelineConfig> check,
                Runnable release) {
            this.store = store;
            this.activities = activities;
            this.hostQueue = hostQueue;
            this.check = check;
            this.release = release;
        }

        public ArtifactStore store() {
            return store;
        }

        public List<Object> activities() {
            return activities;
        }

        public String hostQueue() {
            return hostQueue;
        }

        public Consumer<PipelineConfig> check() {
            return check;
        }

        public Runnable release() {
            return release;
        }

        @Override
        public void close() {
            // Unloading a network would fail, or wait for a call that never returns.
            if (DeviceWatch.PROCESS.failure().isEmpty()) {
                release.run();
            }
        }
    }
}
