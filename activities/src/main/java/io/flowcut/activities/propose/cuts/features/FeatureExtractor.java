package io.flowcut.activities.propose.cuts.features;

import io.flowcut.activities.base.step.FrameMethod;
import java.util.List;

/** Makes token features of a frame and of its flow. */
public interface FeatureExtractor extends FrameMethod {

    /** The features of each of several frames of the same size; the flow's are zero where a frame has no flow. */
    List<FrameFeatures> extractAll(List<FrameContext> contexts);
}
