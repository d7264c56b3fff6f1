package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;
import java.util.Map;
import java.util.Objects;

/**
 * The video mask model: what its weights and sizes are. The defaults are the preset dinov2, which trains on a CPU. The
 * parameters from heads on are those of the convolutional backbones, except for queries.
 *
 * @param channels channels of the head, or of the pixel decoder, the queries and the masks; a multiple of heads
 * @param heads heads of each attention
 * @param layers layers of the transformer decoder
 * @param feedForward width of the layers between two attentions
 * @param deformable whether the pixel decoder attends by deformable attention; if not, it is a feature pyramid
 * @param encoderLayers layers of the deformable pixel decoder
 * @param motion whether the network sees, beside each frame, what moves in it against the camera; not in the paper
 * @param look whether the network sees, beside each frame, what a small vision transformer says of it; not in the paper
 * @param fineMasks whether masks have half of the network's height and width instead of a quarter; not in the paper
 */
@Section("network")
public record NetworkConfig(
        @Setting(
                value =
                        "backbone of the model: a frozen DINOv2, or a convolutional network that is trained as well; tiny = a"
                                + " residual network of 4 stages with one block each; scene = a small U-Net that learns one scene from a few frames",
                oneOf = {"dinov2", "tiny", "resnet18", "resnet50", "scene"})
        String backbone,

        @Setting(
                value =
                        "weights of the backbone, or of a whole Mask2Former: a name in the model cache or on the hub, or a model folder; empty = the"
                                + " DINOv2 that ships with FlowCut, or random weights for a convolutional backbone; for dinov2 and scene also an earlier model to start from, by its folder or as models:/NAME@ALIAS",
                form = Settings.Form.MODEL_OR_EMPTY)
        String weights,

        @Setting(value = "height in pixels of the network's input image; a multiple of 32", min = 32, max = 2048)
        int height,

        @Setting(value = "width in pixels of the network's input image; a multiple of 32", min = 32, max = 2048)
        int width,

        int channels,
        int heads,

        @Setting(
                value = "the maximum number of instances that the network can find in a frame or clip",
                min = 1,
                max = NetworkConfig.MOST_QUERIES)
        int queries,

        int layers,
        int feedForward,
        boolean deformable,
        int encoderLayers,
        boolean motion,
        boolean look,
        boolean fineMasks,

        @Setting(
                value =
                        "the head on DINOv2: pretrained = it starts from the instance network that ships with FlowCut, where that"
                                + " fits the backbone; random = from random weights; empty = a smaller one that predicts no boxes",
                form = Settings.Form.HEAD)
        @Added
        String head,

        @Setting(
                value = "for the backbone scene: frames are resized so that a typical object is about this many"
                        + " pixels across; 0 = 32",
                min = 0,
                max = 256)
        @Added
        int objectSize,

        @Setting(
                "whether the model is VideoMask2Former exactly as it was published, without FlowCut's additions; the other settings then get the defaults of the preset r50")
        @Added
        boolean published,

        @Setting(
                "has no effect, since all shipped networks are trained on open footage; earlier releases chose these networks with it")
        @Added
        boolean open)
        implements Strict {
    public static final String DINOV2 = "dinov2";

    public static final String SCENE = "scene";
    public static final String PRETRAINED = "pretrained";

    public static final int MOST_QUERIES = 1000;
    private static final int OBJECT_SIZE = 32;

    public static final NetworkConfig DEFAULT = new NetworkConfig(
            DINOV2,
            "",
            256,
            448,
            128,
            0,
            100,
            0,
            0,
            false,
            0,
            false,
            false,
            false,
            PRETRAINED,
            0,
            /* published= */ false,
            /* open= */ false);

    public NetworkConfig {
        head = Objects.requireNonNullElse(head, "");
        // Never 0 for a scene: this field makes workers that do not know that backbone leave the job to newer ones.
        objectSize = backbone.equals(SCENE) && objectSize == 0 ? OBJECT_SIZE : objectSize;
    }

    /** Whether the head predicts a box for each mask, which lets it separate small neighbours and work at any size. */
    public boolean predictsBoxes() {
        return onDinov2() && !head.isEmpty();
    }

    /** This network for images of another size. */
    public NetworkConfig sized(int newHeight, int newWidth) {
        return Settings.with(this, Map.of("height", newHeight, "width", newWidth));
    }

    /** Whether it sees single frames, and is exported as an ONNX file. Otherwise it is a Mask2Former, which sees clips. */
    public boolean exportsGraph() {
        return onDinov2() || ofScene();
    }

    public boolean ofScene() {
        return backbone.equals(SCENE);
    }

    public boolean onDinov2() {
        return backbone.equals(DINOV2);
    }
}
