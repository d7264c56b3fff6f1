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
public record AssemblyActivitiesImpl(Storage storage) implements AssemblyActivities {

    @Override
    public SegmentSelection selectSegments(SelectRequest request) {
        return ActivityBoundary.call(progress -> DatasetFiles.isDataset(storage.files(), Location.of(request.labels()))
                ? new AnnotatedSelector(storage, request, progress).process()
                : new SegmentSelector(storage.artifacts(), new LabelFiles(storage.files())).process(request, progress));
    }

    @Override
    public AssemblyResult writeDataset(WriteRequest request) {
        return ActivityBoundary.call(progress -> new TrainingDataset(storage.artifacts(), storage.files())
                .write(request, new OutputFolder(storage.files(), request.output()), progress));
    }
}
