package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.flownet.NetworkFlow;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.workflows.config.FlowConfig;
import java.util.List;
import java.util.Optional;

/** The networks that the steps of a worker share. They are loaded at their first use. Thread-safe. */
public record Networks(
        ModelRuntime runtime,
        ObjectnessNetwork objectness,
        FusionNetwork fusion,
        InstanceNetwork instances,

        TrainedModels trained,
        PythonModels python,
        FileSystem files) {

    /** @param files where trained models may lie */
    public static Networks of(ModelRuntime runtime, List<Trainable> architectures, FileSystem files) {
        return of(
                runtime,
                architectures,
                files,
                new PythonModels(Interpreter.DEFAULT, runtime.cache(), Optional.empty()));
    }

    /** The networks of a process that is set up to run detectors in Python. */
    public static Networks of(
            ModelRuntime runtime, List<Trainable> architectures, FileSystem files, PythonModels python) {
        ObjectnessNetwork objectness = new ObjectnessNetwork(runtime);
        return new Networks(
                runtime,
                objectness,
                new FusionNetwork(runtime),
                new InstanceNetwork(runtime, objectness),
                new TrainedModels(runtime, architectures, objectness, files),
                python,
                files);
    }

    /** Checks that a model of the cache is whole and has a device, and says for the log what will run where. */
    public String check(String name, ModelCard.Kind kind) {
        try (Model<?> model = Architectures.open(runtime, name, kind, AutoCloseable.class)) {
            return runtime.describe(model.folder());
        }
    }

    public FlowEstimator flow(FlowConfig flow) {
        return flow.byNetwork()
                ? new NetworkFlow(flow, Architectures.open(runtime, flow.model(), ModelCard.Kind.FLOW, Graph.class))
                : new DisFlow(flow);
    }
}
