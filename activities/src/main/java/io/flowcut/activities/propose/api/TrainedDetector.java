package io.flowcut.activities.propose.api;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.objects.FrameObject;
import java.util.List;
import java.util.function.UnaryOperator;

/** A model that FlowCut trained, as a detector of single frames. */
public final class TrainedDetector implements Detector {

    private final Lease<InstanceModel> lease;
    private final double minScore;
    private final UnaryOperator<FrameObject> finish;

    /**
     * @param lease closed with this
     * @param finish is applied to each object
     */
    public TrainedDetector(Lease<InstanceModel> lease, double minScore, UnaryOperator<FrameObject> finish) {
        this.lease = lease;
        this.minScore = minScore;
        this.finish = finish;
    }

    @Override
    public List<List<FrameObject>> detectAll(List<RgbImage> images) {
        return lease.model().detect(images, minScore).stream()
                .map(objects -> objects.stream().map(finish).toList())
                .toList();
    }

    @Override
    public BatchSize batch() {
        return lease.model().batch();
    }

    @Override
    public void close() {
        lease.close();
    }
}
