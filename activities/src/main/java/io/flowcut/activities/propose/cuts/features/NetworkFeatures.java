package io.flowcut.activities.propose.cuts.features;

import io.flowcut.activities.flow.FlowColourWheel;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.tokens.Distinction;
import io.flowcut.activities.models.tokens.TokenNetwork;
import io.flowcut.activities.propose.foreground.MovingTokens;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ModelUse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Token features by a network, of the frame and of the colour wheel of its flow: in the paper, the keys of the last attention
 * block of a self-supervised transformer (Caron et al., Emerging Properties in Self-Supervised Vision Transformers, ICCV
 * 2021). Both go through the network in one batch, each image once. The last frame of a video, which has flow to the
 * earlier frame alone, is drawn with that flow reversed.
 *
 * <p>How surely a token moves, which the quality of masks asks for, is measured by {@link ResidualMotion}, or by {@link MovingTokens} for networks to which the image of the flow says little.
 *
 * <p>Thread-safe; holds the model until {@link #close()}.
 */
public final class NetworkFeatures implements FeatureExtractor {
    /** To be raised when features change although model and configuration do not. */
    private static final int VERSION = 1;

    private final Model<TensorNetwork> model;
    private final TokenNetwork network;
    private final boolean shipped;

    /**
     * @throws FlowCutException of type MissingModel when there is no such model, of type Config when it does not take
     *     images of {@code features.size}
     */
    public NetworkFeatures(FeaturesConfig config, ModelRuntime models) {
        shipped = config.model().equals(FeaturesConfig.SHIPPED);
        model = shipped
                ? models.open(ShippedModel.OBJECTNESS)
                : Architectures.open(models, config.model(), ModelCard.Kind.FEATURES, TensorNetwork.class);
        try {
            network = new TokenNetwork(config, model, model.card().input());
        } catch (RuntimeException e) {
            model.close();
            throw e;
        }
    }

    @Override
    public List<FrameFeatures> extractAll(List<FrameContext> contexts) {
        RgbImage first = contexts.get(0).frame();
        int rows = network.grid().rows(first);
        int columns = network.grid().columns(first);
        boolean drawn = network.seesFlow();
        List<RgbImage> wanted = new ArrayList<>(2 * contexts.size());
        for (FrameContext context : contexts) {
            wanted.add(context.frame());
            if (drawn) {
                FlowPair flow = context.flow();
                flow.forward()
                        .or(() -> flow.backward().map(back -> back.times(-1, -1)))
                        .ifPresent(field -> wanted.add(FlowColourWheel.render(field)));
            }
        }
        Iterator<float[]> keys = network.run(wanted).iterator();
        List<FrameFeatures> features = new ArrayList<>(contexts.size());
        for (FrameContext context : contexts) {
            float[] rgb = keys.next();
            boolean moves = !context.flow().isEmpty();
            float[] motion = motion(context, rows, columns);
            if (drawn) {
                float[] flow = moves ? keys.next() : new float[rgb.length];
                features.add(new FrameFeatures(rows, columns, rgb, flow, motion));
            } else {
                float[] flow = moves
                        ? Distinction.ofMotion(motion, ResidualMotion.velocities(context.flow(), rows, columns))
                        : new float[0];
                float[] appearance = model.card().alike() ? Distinction.ofAppearance(rgb, motion.length) : rgb;
                features.add(new FrameFeatures(rows, columns, appearance, flow, motion));
            }
        }
        return features;
    }

    /** How surely each token moves. */
    private static float[] motion(FrameContext context, int rows, int columns) {
        if (context.moving().isPresent()) {
            MovingTokens moving = context.moving().get();
            return PlaneFilter.resize(moving.values(), moving.columns(), moving.rows(), 1, columns, rows);
        }
        return context.flow().isEmpty() ? new float[rows * columns] : ResidualMotion.of(context.flow(), rows, columns);
    }

    @Override
    public int batch(int width, int height) {
        return network.batch(width, height);
    }

    @Override
    public boolean sideBySide() {
        return shipped && !model.network().device().isGpu();
    }

    /** Whether it wants to know what moves by more than the flow of a frame. */
    public boolean asksWhatMoves() {
        return !network.seesFlow();
    }

    @Override
    public String identity() {
        return "network-" + VERSION + "-" + model.identity() + "-motion-" + ResidualMotion.VERSION
                + (asksWhatMoves() ? "-distinct-" + Distinction.VERSION + "-moving-" + MovingTokens.VERSION : "");
    }

    @Override
    public Optional<ModelUse> model() {
        return Optional.of(model.use());
    }

    @Override
    public void close() {
        model.close();
    }
}
