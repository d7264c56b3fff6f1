package io.flowcut.workflows.released;

import io.flowcut.workflows.assembly.Assembly;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;

/** Finishes the assemblies that the commands of 0.5.0 and earlier have started. Today they start {@code AssembleDataset}. */
public final class AssemblyWorkflowImpl extends Assembly implements AssemblyWorkflow {
    @Override
    public AssemblyResult assembleDataset(AssemblyRequest request) {
        return assemble(request);
    }
}
