package io.flowcut.workflows.testing;

import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.request.RequestActivities;
import io.flowcut.workflows.training.TrainingRequest;
import io.temporal.common.converter.JacksonJsonPayloadConverter;
import java.util.List;

/** Opens requests that already name everything, so that a test chooses exactly what a public workflow does. */
public class FakeRequests implements RequestActivities {
    private volatile DatasetResult published;

    private static <T> T read(Object request, Class<T> type) {
        return JacksonJsonPayloadConverter.newDefaultObjectMapper().convertValue(request, type);
    }

    /** The labels that were published last. */
    DatasetResult published() {
        return published;
    }

    @Override
    public OpenedLabels openLabels(Object request) {
        return new OpenedLabels(
                read(request, DatasetRequest.class),
                "file:/labels/",
                "flowcut-labels",
                1,
                /* untracked= */ false,
                List.of(),
                /* guarded= */ false);
    }

    @Override
    public LabelResult publishLabels(StagedLabels labels) {
        published = labels.result();
        LabelResult.Counts counts = new LabelResult.Counts(published.videos(), 0, published.frames(), 0, 0, 0);
        return new LabelResult("done", counts, List.of(), List.of(), "file:/labels/annotations.json", "");
    }

    @Override
    public void restoreInputs(Object request, OpenedLabels opened) {}

    @Override
    public void discardLabels(OpenedLabels opened) {}

    @Override
    public AssemblyRequest openAssembly(Object request) {
        return read(request, AssemblyRequest.class);
    }

    @Override
    public List<String> trackAssembly(Assembled dataset) {
        return List.of();
    }

    @Override
    public TrainingRequest openTraining(Object request) {
        return read(request, TrainingRequest.class);
    }
}
