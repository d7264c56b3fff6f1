package io.flowcut.activities.outline;

import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.mask.FrameMask;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;

/** Draws the outlines of FlowCut's objects by SAM 2.1, shot by shot. Not thread-safe. */
public final class Outliner implements AutoCloseable {

    private final ModelRuntime.Model model;
    private final FlowEstimator flow;

    /** @param model closed with this, as is the estimator */
    public Outliner(ModelRuntime.Model model, FlowEstimator flow) {
        this.model = model;
        this.flow = flow;
    }

    /** What the outlines depend on beside frames and masks. */
    public String identity() {
        return model.identity() + "-" + flow.identity();
    }

    /** The network, as labels name it. */
    public ModelUse model() {
        return model.use();
    }

    /**
     * Draws the outlines.
     *
     * @param alive run now and then; may throw to end the work
     * @return the masks of each frame
     */
    public List<List<FrameMask>> process(Shot shot, Runnable alive) {
        try (SamDrawing drawing = new SamDrawing(model, shot.pictures(), alive)) {
            return new ShotOutlines(shot, drawing, flow).process();
        }
    }

    @Override
    public void close() {

        flow.close();
        model.close();
    }
}
