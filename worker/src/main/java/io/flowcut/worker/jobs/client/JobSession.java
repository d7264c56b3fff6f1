package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.inputs.ClassInputs;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.jobs.opening.Admission;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.config.PipelineConfig;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a command has open while it starts a job and waits for it.
 *
 * @param worker the steps of this process; empty where it only submits the job
 * @param notes takes facts that the user should know once
 */
public record JobSession(
        FlowCutConfig config,
        TemporalService service,
        Optional<Steps> worker,
        Storage storage,
        JobOutput output,
        Admission admission,
        StepProgress progress,
        Instant started,
        Consumer<String> notes) {

    /** The settings of labelling, once it is known that this process has their models. */
    PipelineConfig checkedPipeline() {
        ClassInputs.check(config.pipeline(), storage());
        worker.ifPresent(steps -> steps.check().accept(config.pipeline()));
        return config.pipeline();
    }

    JobSession startingNow() {
        return new JobSession(config, service, worker, storage, output, admission, progress, Instant.now(), notes);
    }

    Preparation preparation() {
        boolean attributes = service.durable() && new ServiceSetup(service.client()).searchAttributesRegistered();
        return new Preparation(storage(), config, attributes, progress, notes);
    }
}
