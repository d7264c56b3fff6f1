package io.flowcut.activities.models.solo;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Trains a {@link SoloHead} on the tokens of a frozen DINOv2, frame by frame. */
public final class SoloLearner implements Learner {
    /** Share of the channels of an image's tokens that are set to 0, so that the head does not learn its few objects by heart. */
    private static final double DROPOUT = 0.15;

    /** Share of the steps in which a head that starts from random weights has no DropLoss. */
    private static final double UNTRUSTED = 0.15;

    private final TrainingConfig config;
    private final NetworkConfig inference;
    private final List<String> classes;
    private final TokenEncoder encoder;
    private final EchoedSamples samples;
    private final SoloHead head;

    /** @param encoder closed with this */
    public SoloLearner(TrainingConfig config, ClipSource clips, TokenEncoder encoder, Scratch scratch) {
        this.config = config;
        this.encoder = encoder;
        inference = clips.inference(config.network());
        classes = clips.classes();
        samples = new EchoedSamples(clips, encoder::encode, encoder.backbone().digest(), scratch);
        head = new SoloHead(config.network(), encoder.backbone().width(), classes.size());
    }

    @Override
    public Layer start(NDManager manager) {
        head.start(manager, config.loop().seed());
        if (pretrained()) {
            Map<String, NDArray> arrays = head.arrays();
            arrays.keySet().removeIf(name -> name.startsWith(SoloHead.CLASSES));
            try (WorkFolder folder = new WorkFolder()) {
                WeightsFile.load(ShippedModel.INSTANCES.extract(ModelDescription.WEIGHTS, folder.path()), arrays);
            }
        }
        return head;
    }

    private boolean pretrained() {
        NetworkConfig network = config.network();
        return network.head().equals(NetworkConfig.PRETRAINED)
                && network.weights().isEmpty()
                && network.channels() == NetworkConfig.DEFAULT.channels();
    }

    @Override
    public MaskLoss.Terms loss(Pass pass, long position, SplittableRandom random) {
        List<EncodedSample> batch = samples.batch(position, config.loop().batch());
        NetworkConfig network = config.network();
        NDArray images = stacked(
                        batch,
                        sample -> pass.manager()
                                .create(ByteBuffer.wrap(sample.rgb()), new Shape(sample.rgb().length), DataType.UINT8))
                .reshape(batch.size(), network.height(), network.width(), 3)
                .toType(DataType.FLOAT32, false)
                .divi(255)
                .transpose(0, 3, 1, 2);
        NDArray tokens = stacked(batch, sample -> pass.manager().create(sample.tokens()))
                .reshape(batch.size(), -1, encoder.backbone().width());
        TrainingLoopConfig loop = config.loop();
        boolean trusted = pretrained() || position >= UNTRUSTED * loop.steps() * loop.batch() * loop.accumulation();
        return SoloLoss.of(head.apply(pass, images, tokens.muli(dropout(pass, random))), batch, trusted, random);
    }

    /** (B, 1, width): the factor of each channel. */
    private NDArray dropout(Pass pass, SplittableRandom random) {
        float[] factors = new float[config.loop().batch() * encoder.backbone().width()];
        for (int i = 0; i < factors.length; i++) {
            factors[i] = random.nextDouble() < DROPOUT ? 0 : (float) (1 / (1 - DROPOUT));
        }
        return pass.constant(
                factors, config.loop().batch(), 1, encoder.backbone().width());
    }

    /** The result lies in the engine's own memory; see {@link EngineArrays}. */
    private static NDArray stacked(List<EncodedSample> batch, Function<EncodedSample, NDArray> part) {
        return NDArrays.stack(new NDList(batch.stream().map(part).toList()));
    }

    @Override
    public void export(Path folder, long step) {
        int seed = config.loop().seed();
        new ModelDescription(
                        ModelDescription.GRAPH_FORMAT, inference, 1, "RGB bytes of any size", "", step, seed, classes)
                .write(folder);
        SoloGraph.write(folder.resolve(ModelDescription.GRAPH), inference, encoder.backbone(), head, classes);
    }

    @Override
    public void close() {
        encoder.close();
    }
}
