package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDManager;
import io.flowcut.activities.base.step.ReadAhead;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.mask2former.VideoMaskNetwork.NetworkOutput;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.workflows.config.NetworkConfig;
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
    private final SetLoss loss;

    /** Some clips and what the network sees of them; see {@link ClipInput#values}. */
    private record Batch(List<TrainingClip> clips, ClipInput.Values input) {}

    /** @param backbone weights of torchvision that the backbone starts from, a safetensors file */
    public Mask2FormerLearner(TrainingConfig config, ClipSource clips, Optional<Path> backbone) {
        this.config = config;
        this.clips = clips;
        this.backbone = backbone;
        NetworkConfig sizes = config.network();
        network = new VideoMaskNetwork(sizes);
        input = new ClipInput(sizes.height(), sizes.width(), sizes.motion());
        batches = new ReadAhead<>("flowcut-batches", this::read, config.loop().batch(), 1);
        loss = new SetLoss(config.loop().lossPoints());
    }

    @Override
    public Layer start(NDManager manager) {
        network.start(manager, config.loop().seed());
        backbone.ifPresent(network::startBackbone);
        return network;
    }

    @Override
    public MaskLoss.Terms loss(Pass pass, long position, SplittableRandom random) {
        Batch batch = batches.get(position);
        int size = batch.clips().size();
        int frames = batch.clips().get(0).frames();
        ClipInput.Tensors seen = input.tensors(pass.manager(), batch.input(), size * frames);
        NetworkOutput output = network.predict(pass, seen, size, frames);
        return loss.of(output, batch.clips(), random);
    }

    /** Reads a batch and looks for motion in it, which is the longer part, while the network is at work on the one before. */
    private Batch read(long position) {
        List<TrainingClip> batch = LongStream.range(
                        position, position + config.loop().batch())
                .mapToObj(clips::clip)
                .toList();
        List<ClipFrames> frames = batch.stream().map(TrainingClip::pictures).toList();
        return new Batch(batch, input.values(frames, batch.get(0).frames()));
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
