package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;

/** Lets SAM 2.1 propose and track the objects in FlowCut's foreground, shot by shot. Not thread-safe. */
public final class SamRefiner implements AutoCloseable {

    private final Model<Sam> model;
    private final FlowEstimator flow;

    /**
     * @param name of the model in the cache, or its folder
     * @param flow closed with this
     */
    public SamRefiner(ModelRuntime runtime, String name, FlowEstimator flow) {
        model = SamSegmenter.open(runtime, name);
        this.flow = flow;
    }

    /** What the result depends on besides frames and masks. */
    public String identity() {
        return model.identity() + "-" + flow.identity();
    }

    /** The network, as labels name it. */
    public ModelUse model() {
        return model.use();
    }

    /**
     * @param alive run now and then; may throw to end the work
     * @return the masks of each frame
     */
    public List<List<FrameObject>> process(Shot shot, Runnable alive) {
        Segmenter segmenter =
                new SamSegmenter(model, Sam::fastSide, shot.images()::get, SamSegmenter.KEPT_BYTES, alive);
        return new ShotMasks(shot, segmenter, flow).process();
    }

    @Override
    public void close() {

        flow.close();
        model.close();
    }
}
