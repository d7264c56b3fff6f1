package io.flowcut.activities.assembly;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.workflows.assembly.AssemblyActivities;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyResult;

/** The steps that put a training dataset together as Temporal activities. */
public record AssemblyActivitiesImpl(Storage storage) implements AssemblyActivities {

    @Override
    public SegmentSelection selectSegments(SelectRequest request) {
        return ActivityBoundary.call(progress -> {
            if (DatasetFiles.isDataset(storage.files(), Location.of(request.labels()))) {
                return AnnotatedSelector.process(storage, request, progress);
            }
            LabelFiles files = new LabelFiles(storage.files());
            return request.config().confirm()
                    ? new ConfirmedSelector(storage.artifacts(), files).process(request, progress)
                    : new SegmentSelector(storage.artifacts(), files).process(request, progress);
        });
    }

    @Override
    public AssemblyResult writeDataset(WriteRequest request) {
        return ActivityBoundary.call(progress ->
                new TrainingDataset(storage).write(DatasetClasses.numbered(storage.files(), request), progress));
    }
}
