package io.flowcut.workflows.request;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.select.OpenedSelection;
import io.temporal.activity.ActivityInterface;
import java.util.Optional;

/** What a selection does before and after the scan of its videos. */
@ActivityInterface
public interface SelectActivities {
    /** Reads a {@link io.flowcut.workflows.api.SelectRequest}, and finds its videos. */
    OpenedSelection openSelection(Object request);

    /**
     * Chooses the clips, writes the list, the report and the table, and completes the MLflow run.
     *
     * @param failures the videos that could not be scanned, in the store
     */
    SelectResult chooseClips(OpenedSelection opened, Optional<ArtifactRef> failures);
}
