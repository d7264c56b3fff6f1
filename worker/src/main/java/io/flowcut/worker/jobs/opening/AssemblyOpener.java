package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import java.util.List;

/** Opens the request of an assembly, for a command and for a worker alike. */
public record AssemblyOpener(AssembleRequest asked) {
    /** Reads the request on a worker, which refuses places that other workers would not find. */
    public Opening<AssemblyRequest> read() {
        Location output = Places.requireShared(asked.output());
        List<String> labels = asked.labels().stream()
                .map(folder -> Places.requireShared(folder).uri())
                .toList();
        AssemblyConfig config = config();
        return new Opening<>(output, () -> request(labels, config));
    }

    /** The request of a command. Its labels keep their spelling, on which the id of its job depends. */
    public AssemblyRequest request() {
        return request(asked.labels(), config());
    }

    private AssemblyRequest request(List<String> labels, AssemblyConfig config) {
        JobOutput output = JobOutput.of(asked.output());
        return new AssemblyRequest(asked.name().orElseGet(output::name), labels, config, output.uri());
    }

    private AssemblyConfig config() {
        return ConfigLoader.ofRequest(asked.settings(), AssemblyConfig.DEFAULT).assembly();
    }
}
