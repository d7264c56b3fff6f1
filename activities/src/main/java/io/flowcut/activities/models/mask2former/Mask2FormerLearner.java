package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDManager;
import io.flowcut.activities.base.step.ReadAhead;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/** Trains a Mask2Former, with its backbone, on clips. */
public final class Mask2FormerLearner implements Learner {
    private final TrainingConfig config;
    private final ClipSource clips;
    private final Optional<Path> backbone;
    private final VideoMaskNetwork network;
    private final ClipInput input;
    private final ReadAhead<Batch> batches;

    private record Batch(List<TrainingClip> clips, ClipInput.Values input) {}

    /** @param backbone weights of torchvision that the backbone starts from, a safetensors file */
    public Mask2FormerLearner(TrainingConfig config, ClipSource clips, Optional<Path> backbone) {
        this.config = config;
        this.clips = clips;
        this.backbone = backbone;
        network = new VideoMaskNetwork(config.network());
        input = new ClipInput(config.network());
        batches = new ReadAhead<>("flowcut-batches", this::read, config.loop().batch(), 1);
    }

    @Override
    public Layer start(NDManager manager) {
        network.start(manager, config.loop().seed());
        backbone.ifPresent(file -> WeightsFile.load(file, network.pretrainedArrays()));
        return network;
    }

    @Override
    public MaskLoss.Terms loss(Pass pass, long position, SplittableRandom random) {
        Batch batch = batches.get(position);
        return new SetLoss(config.loop().lossPoints()).of(network.predict(pass, batch.input()), batch.clips(), random);
    }

    /** Reads a batch and looks for motion in it, which is the longer part, while the network is at work on the one before. */
    private Batch read(long position) {
        long end = position + config.loop().batch();
        List<TrainingClip> batch =
                LongStream.range(position, end).mapToObj(clips::clip).toList();
        return new Batch(
                batch, input.values(batch.stream().map(TrainingClip::pictures).toList()));
    }

    @Override
    public void export(Path folder, long step) {
        TrainingLoopConfig loop = config.loop();
        Mask2Former.describe(config.network(), loop.clipFrames(), step, loop.seed())
                .write(folder);
    }

    @Override
    public void close() {
        batches.close();
        input.close();
    }
}
