package io.flowcut.workflows.select;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.dataset.FailureReport;

/**
 * All that {@code flowcut status} asks a selection, in one query.
 *
 * @param videosDone those that are scanned or have failed
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SelectionOverview(Progress progress, int videosDone, int videos, FailureReport failures) {
    public static final String QUERY = "overview";
}
