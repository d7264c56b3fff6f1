package io.flowcut.activities.models.mask2former;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import ai.djl.ndarray.NDManager;
import com.google.common.collect.Lists;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.mask2former.VideoMaskNetwork.NetworkOutput;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The video mask model in DJL's PyTorch engine, in FLOAT32. Not thread-safe. */
public final class DjlVideoMaskModel implements VideoMaskModel {
    private final int height;
    private final int width;
    private final boolean needsDescriptors;
    private final NDManager manager;
    private final VideoMaskNetwork network;
    private final ClipInput input;

    public DjlVideoMaskModel(
            int height,
            int width,
            boolean needsDescriptors,
            NDManager manager,
            VideoMaskNetwork network,
            ClipInput input) {
        this.height = height;
        this.width = width;
        this.needsDescriptors = needsDescriptors;
        this.manager = manager;
        this.network = network;
        this.input = input;
    }

    @Override
    public int height() {
        return height;
    }

    @Override
    public int width() {
        return width;
    }

    @Override
    public boolean needsDescriptors() {
        return needsDescriptors;
    }

    /**
     * Loads the folder that a training session exported.
     *
     * @throws FlowCutException of type MissingModel or BadInput when a file is missing or damaged
     */
    public static DjlVideoMaskModel load(Path folder, Placement placement) {
        ModelDescription description = ModelDescription.read(folder);
        NetworkConfig config = description.network();
        if (config.exportsGraph()) {
            throw missingModel(
                    folder, "no " + ModelDescription.GRAPH + "; copy the whole folder that flowcut train wrote");
        }
        NDManager manager = placement.newManager();
        Path weights = folder.resolve(ModelDescription.WEIGHTS);
        VideoMaskNetwork network = Layer.load(manager, weights, () -> new VideoMaskNetwork(config));
        return new DjlVideoMaskModel(
                config.height(), config.width(), config.look(), manager, network, new ClipInput(config));
    }

    @Override
    public List<List<ClipObject>> predict(List<ClipFrames> clips) {
        return Pass.infer(manager, pass -> {
            NetworkOutput output = network.predict(pass, input.values(clips));
            int last = output.classLogits().size() - 1;
            float[] scores =
                    output.classLogits().get(last).softmax(2).get("..., 0").toFloatArray();
            Tensor masks = EngineArrays.tensor(output.maskLogits().get(last).swapAxes(1, 2));
            int size = masks.values().length / scores.length;
            List<ClipObject> queries = new ArrayList<>();
            for (int i = 0; i < scores.length; i++) {
                float[] logits = Arrays.copyOfRange(masks.values(), i * size, (i + 1) * size);
                queries.add(new ClipObject(scores[i], masks.length(3), masks.length(4), logits));
            }
            return Lists.partition(queries, masks.length(1));
        });
    }

    @Override
    public void close() {
        input.close();
        manager.close();
    }
}
