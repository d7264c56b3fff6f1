package io.flowcut.activities.propose.api;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.objects.FrameObject;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A model that FlowCut trained, as a detector of single frames.
 *
 * @param lease closed with this
 * @param finish is applied to each object
 */
public record TrainedDetector(Lease<InstanceModel> lease, double minScore, UnaryOperator<FrameObject> finish)
        implements Detector {
    @Override
    public List<FrameObject> detect(RgbImage image) {
        return lease.model().detect(image, minScore).stream().map(finish).toList();
    }

    @Override
    public void close() {
        lease.close();
    }
}
