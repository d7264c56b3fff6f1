package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * How many confident detections of a video did not reach its labels as the detector returned them.
 *
 * @param duplicates second detections of an object
 * @param groups detections of several objects that were also found one by one
 * @param reclassified those that got the class of their track, because their own class was a flicker
 * @param contradicted those of a single frame, where the frames just before and after show nothing
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DetectionCounts(int duplicates, int groups, int reclassified, int contradicted) {}
