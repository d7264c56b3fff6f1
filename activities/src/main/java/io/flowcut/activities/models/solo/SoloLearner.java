package io.flowcut.activities.models.solo;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import com.google.common.base.Suppliers;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Floats;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.ModelRecipe;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/** Trains a {@link SoloHead} on the tokens of a frozen DINOv2, frame by frame. */
public final class SoloLearner implements Learner {

    /** Share of the steps in which a head that starts from random weights has no DropLoss. */
    private static final double UNTRUSTED = 0.15;

    private final NetworkConfig network;
    private final TrainingLoopConfig loop;
    private final SoloRecipe recipe;
    private final NetworkConfig inference;
    private final List<String> classes;
    private final String terms;
    private final FrozenBackbone backbone;
    private final Optional<EarlierModel> earlier;
    private final ModelRuntime runtime;
    private final EchoedSamples samples;
    private final SoloHead head;

    private final Supplier<Network<Graph>> encoder = Suppliers.memoize(this::loadBackbone);

    /** @param runtime closed with this */
    public SoloLearner(
            TrainingConfig config,
            ClipSource clips,
            FrozenBackbone backbone,
            Optional<EarlierModel> earlier,
            ModelRuntime runtime,
            Scratch scratch) {
        // The description names the backbone, so that the next training needs only the model that this one writes.
        network = earlier.map(model -> onBackboneOf(model.description().network(), config.network()))
                .orElse(config.network());
        this.earlier = earlier;
        loop = config.loop();
        SoloRecipe usual = SoloRecipe.of(ModelRecipe.of(config));
        recipe = startsTrained() && clips.isPseudoLabelled() ? usual.regularised() : usual;
        this.backbone = backbone;
        this.runtime = runtime;
        inference = onBackboneOf(network, clips.inference(network));
        classes = clips.classes();
        terms = ModelDescription.termsOf(earlier, clips);
        samples = new EchoedSamples(clips, this::tokens, backbone.digest(), scratch, recipe.order());
        head = new SoloHead(network, backbone.width(), classes.size());
    }

    private static NetworkConfig onBackboneOf(NetworkConfig built, NetworkConfig other) {
        return Settings.with(other, Map.of("weights", built.weights()));
    }

    private Network<Graph> loadBackbone() {
        try (WorkFolder folder = new WorkFolder()) {
            Path file = folder.path().resolve("backbone.onnx");
            SoloGraph.writeBackbone(file, network, backbone);
            return runtime.network("the backbone", file);
        }
    }

    /** The tokens (patches, width) of an image (H, W, 3). */
    private float[] tokens(byte[] rgb) {
        Function<Graph, List<Tensor>> encode = graph -> graph.run(rgb, 1, network.height(), network.width(), 3);
        return encoder.get().run("a training image", encode).get(0).values();
    }

    @Override
    public Layer start(NDManager manager) {
        // Now, since the time that a session takes to open decides how long it is kept.
        var _ = encoder.get();
        head.start(manager, loop.seed());
        if (earlier.isPresent()) {
            head.arrays().forEach((name, array) -> {
                if (name.startsWith(SoloHead.CLASSES)) {
                    earlier.get().copyClasses(name, array, classes);
                } else {
                    earlier.get().copy(name, array);
                }
            });
        } else if (pretrained()) {
            Map<String, NDArray> arrays = head.arrays();
            arrays.keySet().removeIf(name -> name.startsWith(SoloHead.CLASSES));
            try (WorkFolder folder = new WorkFolder()) {
                WeightsFile.load(ShippedModel.INSTANCES.extract(ModelDescription.WEIGHTS, folder.path()), arrays);
            }
        }
        return head;
    }

    @Override
    public boolean usesMuon() {
        return recipe.muon();
    }

    private String shippedWeights() {
        if (earlier.isPresent()) {
            return earlier.get().description().initialWeights();
        }
        String ofBackbone = network.weights().isEmpty() ? ShippedModel.OBJECTNESS.provenance() : "";
        return pretrained() ? ofBackbone + " " + ShippedModel.INSTANCES.provenance() : ofBackbone;
    }

    private boolean startsTrained() {
        return earlier.isPresent() || pretrained();
    }

    private boolean pretrained() {
        return network.head().equals(NetworkConfig.PRETRAINED)
                && network.weights().isEmpty()
                && network.channels() == NetworkConfig.DEFAULT.channels();
    }

    @Override
    public MaskLoss.Terms loss(Pass pass, long position, SplittableRandom random) {
        List<EncodedSample> batch = samples.batch(position, loop.batch());
        NDManager manager = pass.manager();
        byte[] rgb = Bytes.concat(batch.stream().map(EncodedSample::rgb).toArray(byte[][]::new));
        Shape shape = new Shape(batch.size(), network.height(), network.width(), 3);
        // Converting puts the numbers into the engine's own memory; see EngineArrays.
        NDArray pixels = manager.create(ByteBuffer.wrap(rgb), shape, DataType.UINT8);
        NDArray images = pixels.toType(DataType.FLOAT32, false)
                .divi(EngineArrays.number(manager, 255))
                .transpose(0, 3, 1, 2);
        float[] values = Floats.concat(batch.stream().map(EncodedSample::tokens).toArray(float[][]::new));
        NDArray tokens = pass.constant(values, values.length).reshape(batch.size(), -1, backbone.width());
        boolean trusted = startsTrained() || position >= UNTRUSTED * loop.steps() * loop.batch() * loop.accumulation();
        return SoloLoss.of(
                recipe.loss(), head.apply(pass, images, tokens.muli(dropout(pass, random))), batch, trusted, random);
    }

    /** (B, 1, width): the factor of each channel. */
    private NDArray dropout(Pass pass, SplittableRandom random) {
        float[] factors = new float[loop.batch() * backbone.width()];
        for (int i = 0; i < factors.length; i++) {
            factors[i] = random.nextDouble() < recipe.dropout() ? 0 : (float) (1 / (1 - recipe.dropout()));
        }
        return pass.constant(factors, loop.batch(), 1, backbone.width());
    }

    @Override
    public void export(Path folder, long step) {
        String input = "RGB bytes of any size";
        boolean enlarged = inference.width() != network.width() || inference.height() != network.height();
        new ModelDescription(
                        ModelDescription.GRAPH_FORMAT,
                        inference,
                        1,
                        input,
                        "",
                        step,
                        loop.seed(),
                        classes,
                        shippedWeights(),
                        terms,
                        loop.recipe(),
                        enlarged ? new ModelDescription.Size(network.width(), network.height()) : null)
                .write(folder);
        SoloGraph.write(
                folder.resolve(ModelDescription.GRAPH),
                inference,
                backbone,
                head,
                new MaskNms(recipe.suppression()),
                classes,
                terms);
    }

    @Override
    public void close() {
        runtime.close();
    }
}
