package io.flowcut.activities.pretrained.sam;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.layers.EngineArrays;
import io.flowcut.activities.layers.Pass;
import io.flowcut.activities.layers.Tensor;
import io.flowcut.activities.layers.WeightsFile;
import io.flowcut.activities.pretrained.Description;
import io.flowcut.activities.pretrained.PretrainedNetwork;
import io.flowcut.activities.pretrained.sam.MaskDecoder.Drawn;
import io.flowcut.activities.pretrained.sam.Picture.Features;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * SAM 2.1 (Ravi et al., SAM 2: Segment Anything in Images and Videos, 2024) for single pictures: draws the outline of what a
 * point, a box or a rough mask means. Computed from the weights that its authors published. Not thread-safe.
 */
public final class Sam implements AutoCloseable {
    /** Prompts that go through the decoder at once; more would leave the processor's cache. */
    private static final int TOGETHER = 8;

    private final NDManager manager;
    private final SamNetwork network;
    private final int side;

    private Sam(NDManager manager, SamNetwork network, int side) {
        this.manager = manager;
        this.network = network;
        this.side = side;
    }

    /**
     * Loads a network.
     *
     * @param manager of the device that it shall run on; closed with it
     * @param weights model.safetensors, with config.json beside it
     * @throws FlowCutException of type BadInput when they do not belong together, or are of another kind of network
     */
    public static Sam load(NDManager manager, Path weights) {
        try {
            JsonNode config = config(weights.resolveSibling(PretrainedNetwork.CONFIG));
            SamNetwork network = new SamNetwork(config);
            network.start(manager, 0);
            WeightsFile.load(weights, network.arrays());
            return new Sam(manager, network, config.path("image_size").asInt());
        } catch (RuntimeException e) {
            manager.close();
            throw e;
        }
    }

    private static JsonNode config(Path file) {
        JsonNode config = Description.read(file);
        if (!config.path("model_type").asText().startsWith("sam2")) {
            throw FlowCutException.badInput(file.toString(), "not of SAM 2, such as facebook/sam2.1-hiera-tiny");
        }
        return config;
    }

    /** Height and width of the pictures that it was trained on. */
    public int side() {
        return side;
    }

    /**
     * Looks at a picture, which takes far longer than to draw masks in it.
     *
     * @param picture (1, 3, S, S) with a multiple of 32 for S, less the mean and divided by the deviation of ImageNet
     */
    public Picture see(Tensor picture) {
        int length = picture.length(picture.shape().length - 1);
        if (length % (2 * SamNetwork.TOKEN) != 0
                || !Arrays.equals(picture.shape(), new long[] {1, 3, length, length})) {
            throw new IllegalArgumentException("a picture of the shape " + picture);
        }
        try (NDManager scope = manager.newSubManager()) {
            NDArray input = EngineArrays.create(scope, picture.values(), new Shape(picture.shape()));
            Features features = Pass.withoutGradients(() -> network.see(new Pass(scope, DataType.FLOAT32), input));
            return new Picture(manager.newSubManager(), features);
        }
    }

    /** Prompts that can be computed as one: they have as many points, and all or none have a mask. */
    private record Kind(int points, boolean mask) {}

    /** What each of the prompts means in a picture, in their order. */
    public List<Proposal> propose(Picture seen, List<Prompt> prompts) {
        int length = SamNetwork.TOKEN * SamNetwork.side(seen.features());
        Map<Kind, List<Integer>> kinds = new LinkedHashMap<>();
        for (int i = 0; i < prompts.size(); i++) {
            Prompt prompt = prompts.get(i);
            int known = prompt.mask().map(mask -> mask.length).orElse(length * length / 16);
            if (known != length * length / 16) {
                throw new IllegalArgumentException("a mask of " + known + " numbers for a side of " + length);
            }
            Kind kind = new Kind(prompt.labels().length, prompt.mask().isPresent());
            kinds.computeIfAbsent(kind, key -> new ArrayList<>()).add(i);
        }
        Proposal[] proposals = new Proposal[prompts.size()];
        for (List<Integer> alike : kinds.values()) {
            for (int from = 0; from < alike.size(); from += TOGETHER) {
                List<Integer> some = alike.subList(from, Math.min(alike.size(), from + TOGETHER));
                List<Proposal> found =
                        draw(seen, some.stream().map(prompts::get).toList());
                for (int i = 0; i < some.size(); i++) {
                    proposals[some.get(i)] = found.get(i);
                }
            }
        }
        return List.of(proposals);
    }

    private List<Proposal> draw(Picture seen, List<Prompt> prompts) {
        try (NDManager scope = manager.newSubManager()) {
            Features features = seen.features().in(scope);
            Drawn drawn =
                    Pass.withoutGradients(() -> network.draw(new Pass(scope, DataType.FLOAT32), features, prompts));
            NDArray masks = Quarters.undo(drawn.masks(), SamNetwork.side(features));
            float[] objects = drawn.objectScores().toFloatArray();
            List<Proposal> proposals = new ArrayList<>();
            for (int i = 0; i < prompts.size(); i++) {
                NDArray own = masks.get(i);
                proposals.add(new Proposal(
                        new Tensor(own.getShape().getShape(), own.toFloatArray()),
                        drawn.scores().get(i).toFloatArray(),
                        objects[i]));
            }
            return proposals;
        }
    }

    @Override
    public void close() {
        manager.close();
    }
}
