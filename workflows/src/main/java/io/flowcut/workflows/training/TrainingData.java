package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * A dataset to train on, as {@code flowcut dataset assemble} writes it.
 *
 * @param uri URI of its folder
 * @param digest SHA-256 over its files
 * @param segments segments to train on, at least 1
 * @param validationSegments those of validation videos; without any, the windows that are held back
 * @param validationDigest SHA-256 over what is kept for validation; metrics on the same one can be compared
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrainingData(
        String uri, String digest, String name, long segments, long validationSegments, String validationDigest) {}
