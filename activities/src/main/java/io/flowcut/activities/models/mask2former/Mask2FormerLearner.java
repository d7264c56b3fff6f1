package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDManager;
import io.flowcut.activities.base.step.ReadAhead;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.models.trained.ModelDescription;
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
    private final Optional<InitialWeights> initial;
    private final NetworkConfig layout;
    private final VideoMaskNetwork network;
    private final ClipInput input;
    private final ReadAhead<Batch> batches;

    private record Batch(List<TrainingClip> clips, ClipInput.Values input) {}

    public Mask2FormerLearner(TrainingConfig config, ClipSource clips, Optional<InitialWeights> initial) {
        this.config = config;
        this.clips = clips;
        this.initial = initial;
        layout = initial.map(weights -> weights.adapt(config.network())).orElse(config.network());
        network = new VideoMaskNetwork(layout);
        input = new ClipInput(layout);
        batches = new ReadAhead<>("flowcut-batches", this::read, config.loop().batch(), 1);
    }

    @Override
    public Layer start(NDManager manager) {
        network.start(manager, config.loop().seed());
        initial.ifPresent(weights -> weights.loadInto(network));
        return network;
    }

    @Override
    public MaskLoss.Terms loss(Pass pass, long position, SplittableRandom random) {
        Batch batch = batches.get(position);
        return new SetLoss(config.loop().lossPoints(), layout.published())
                .of(pass, network.predict(pass, batch.input()), batch.clips(), random);
    }

    /** Reads a batch and looks for motion in it, which is the longer part, while the network is at work on the one before. */
    private Batch read(long position) {
        long end = position + config.loop().batch();
        List<TrainingClip> batch =
                LongStream.range(position, end).mapToObj(clips::clip).toList();
        return new Batch(
                batch, input.values(batch.stream().map(TrainingClip::images).toList()));
    }

    @Override
    public void export(Path folder, long step) {
        TrainingLoopConfig loop = config.loop();
        Mask2Former.describe(layout, loop.clipFrames(), step, loop.seed())
                .startedFrom(initial.map(InitialWeights::description).orElse(""))
                .withTerms(ModelDescription.termsOf(Optional.empty(), clips))
                .write(folder);
        if (layout.look()) {
            // With its own copy, the model outlasts this release's networks.
            ShippedModel.OBJECTNESS.copyGraph(folder.resolve(ModelDescription.OBJECTNESS));
        }
    }

    @Override
    public void close() {
        batches.close();
        input.close();
    }
}
