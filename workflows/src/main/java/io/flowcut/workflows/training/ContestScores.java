package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * The class-agnostic AP of a new model and of the champion on the same validation segments, each in [0, 1].
 *
 * @param championVersion the number of the champion in the registry
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ContestScores(double ap, double championAp, String championVersion, int segments) {}
