package io.flowcut.activities.assembly;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.assembly.AssemblyActivities;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyResult;

/** The steps that put a training dataset together as Temporal activities. */
public final class AssemblyActivitiesImpl implements AssemblyActivities {
    private final SegmentSelector selector;
    private final TrainingDataset dataset;
    private final Storage storage;

    public AssemblyActivitiesImpl(Storage storage) {
        this.storage = storage;
        selector = new SegmentSelector(storage.artifacts(), new LabelFiles(storage.files()));
        dataset = new TrainingDataset(storage.artifacts(), storage.files());
    }

    @Override
    public SegmentSelection selectSegments(SelectRequest request) {
        return ActivityBoundary.call(progress -> DatasetFiles.isDataset(storage.files(), Location.of(request.labels()))
                ? new AnnotatedSelector(storage, request, progress).process()
                : selector.process(request, progress));
    }

    @Override
    public AssemblyResult writeDataset(WriteRequest request) {
        return ActivityBoundary.call(
                progress -> dataset.write(request, new OutputFolder(storage.files(), request.output()), progress));
    }
}
