package io.flowcut.activities.models.mask2former;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.mask2former.VideoMaskNetwork.NetworkOutput;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The video mask model in DJL's PyTorch engine, in FLOAT32. Not thread-safe. */
public final class DjlVideoMaskModel implements VideoMaskModel {
    private final ModelDescription description;
    private final NDManager manager;
    private final VideoMaskNetwork network;
    private final ClipInput input;

    private DjlVideoMaskModel(ModelDescription description, NDManager manager, VideoMaskNetwork network) {
        this.description = description;
        this.manager = manager;
        this.network = network;
        input = new ClipInput(height(), width(), description.network().motion());
    }

    /**
     * Loads what a training session exported.
     *
     * @param folder folder with model.json and model.safetensors
     * @throws FlowCutException of type MissingModel or BadInput when a file is missing or damaged
     */
    public static DjlVideoMaskModel load(Path folder, Placement placement) {
        ModelDescription description = ModelDescription.read(folder);
        if (description.network().exportsGraph()) {
            throw missingModel(
                    folder, "no " + ModelDescription.GRAPH + "; copy the whole folder that flowcut train wrote");
        }
        if (!Mask2Former.descriptors(description.network()).equals(description.look())) {
            throw missingModel(
                    folder.resolve(ModelDescription.FILE),
                    "this version of FlowCut computes other patch descriptors than the one that trained the model; train it again");
        }
        NDManager manager = placement.newManager();
        Path weights = folder.resolve(ModelDescription.WEIGHTS);
        VideoMaskNetwork network = Layer.load(manager, weights, () -> new VideoMaskNetwork(description.network()));
        return new DjlVideoMaskModel(description, manager, network);
    }

    @Override
    public int height() {
        return description.network().height();
    }

    @Override
    public int width() {
        return description.network().width();
    }

    @Override
    public boolean needsDescriptors() {
        return description.network().look();
    }

    @Override
    public List<ClipPrediction> predict(List<ClipFrames> clips) {
        if (clips.isEmpty()) {
            return List.of();
        }
        int frames = clips.get(0).rgb().length / (3 * height() * width());
        return Pass.infer(manager, pass -> {
            ClipInput.Tensors seen = input.tensors(pass.manager(), input.values(clips, frames), clips.size() * frames);
            return split(network.predict(pass, seen, clips.size(), frames), clips.size());
        });
    }

    private static List<ClipPrediction> split(NetworkOutput output, int clips) {
        int last = output.classLogits().size() - 1;
        NDArray masks = output.maskLogits().get(last);
        Shape shape = masks.getShape();
        int frames = (int) shape.get(1);
        int queries = (int) shape.get(2);
        int height = (int) shape.get(3);
        int width = (int) shape.get(4);
        float[] scores = output.classLogits().get(last).softmax(2).get("..., 0").toFloatArray();
        float[] logits = masks.swapAxes(1, 2).toFloatArray();
        List<ClipPrediction> predictions = new ArrayList<>();
        int size = queries * frames * height * width;
        for (int i = 0; i < clips; i++) {
            predictions.add(new ClipPrediction(
                    queries,
                    frames,
                    height,
                    width,
                    Arrays.copyOfRange(scores, i * queries, (i + 1) * queries),
                    Arrays.copyOfRange(logits, i * size, (i + 1) * size)));
        }
        return predictions;
    }

    @Override
    public void close() {
        input.close();
        manager.close();
    }
}
