package io.flowcut.activities.models.scene;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import com.google.common.base.Suppliers;
import com.google.common.primitives.Floats;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.scene.SceneCrops.Crop;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Trains a {@link SceneNetwork}. The steps are divided into equal phases. Each but the first begins with a copy of the network as its {@link SceneTeacher}.
 * Checkpoints hold that copy, so a resumed training gets the same crops.
 */
final class SceneLearner implements Learner {
    private static final int PHASES = 5;

    /** The first teacher still makes many mistakes, so it gets only the labelled frames. */
    private static final int FIRST_SELF_TAUGHT = 2;

    /** The most frames and pixels that are held, with and without labels. */
    private static final int LABELLED_FRAMES = 64;

    private static final double LABELLED_PIXELS = 32e6;
    private static final int UNLABELLED_FRAMES = 32;
    private static final double UNLABELLED_PIXELS = 8e6;

    /** The least share of a batch in the running statistics. */
    private static final float LEAST_UPDATE = 0.02f;

    private final TrainingConfig config;
    private final ClipSource clips;
    private final ModelRuntime runtime;
    private final Optional<EarlierModel> earlier;
    private final List<WholeFrame> frames;
    private final List<SceneImage> labelled;
    private final Supplier<List<SceneImage>> unlabelled;
    private final SceneView view;
    private final Pair networks;
    private @Nullable SceneCrops crops;
    private long cropsPhase;
    private Runnable restoreThreads = () -> {};

    private static final class Pair extends Layer {
        private static final String STUDENT = "student";

        private final SceneNetwork student;
        private final SceneNetwork teacher;

        Pair(int channels, int classCount) {
            student = part(STUDENT, new SceneNetwork(channels, classCount));
            teacher = part("teacher", new SceneNetwork(channels, classCount));
        }
    }

    /**
     * @param runtime closed with this
     * @param earlier the model to start from; empty for random weights
     */
    SceneLearner(TrainingConfig config, ClipSource clips, ModelRuntime runtime, Optional<EarlierModel> earlier) {
        this.config = config;
        this.clips = clips;
        this.runtime = runtime;
        this.earlier = earlier;
        frames = clips.labelledFrames(LABELLED_FRAMES);
        double scale = SceneView.scale(frames, config.network().objectSize());
        labelled = read(frames, scale, LABELLED_PIXELS);
        double pixels = labelled.get(0).owners().length;
        int count = (int) Math.min(UNLABELLED_FRAMES, Math.ceil(UNLABELLED_PIXELS / pixels));
        unlabelled = Suppliers.memoize(() -> read(clips.unlabelledFrames(count), scale, UNLABELLED_PIXELS));
        view = SceneView.of(scale, labelled);
        networks = new Pair(config.network().channels(), clips.classes().size());
    }

    /** The first of some frames, until they have so many pixels. */
    private List<SceneImage> read(List<WholeFrame> all, double scale, double pixels) {
        List<SceneImage> images = new ArrayList<>();
        for (double left = pixels; images.size() < all.size() && left > 0; ) {
            SceneImage image = SceneImage.of(all.get(images.size()), scale, clips.classes());
            images.add(image);
            left -= image.owners().length;
        }
        return images;
    }

    @Override
    public Layer start(NDManager manager) {
        restoreThreads = Engines.useOneThread();
        networks.start(manager, config.loop().seed());
        networks.teacher.weights().values().forEach(weight -> weight.freeze(true));
        if (earlier.isPresent()) {
            Map<String, NDArray> arrays = networks.student.arrays();
            // The classes may have changed, and their one layer is soon learned again.
            arrays.keySet().removeIf(name -> name.startsWith(SceneNetwork.CLASSES));
            arrays.forEach((name, array) -> earlier.get().copy(Pair.STUDENT + "." + name, array));
        }
        return networks;
    }

    @Override
    public MaskLoss.Terms loss(Pass pass, long position, SplittableRandom random) {
        TrainingLoopConfig loop = config.loop();
        long batches = position / loop.batch();
        long step = batches / loop.accumulation();
        long phase = phase(step);
        if (batches % loop.accumulation() == 0 && step > 0 && phase != phase(step - 1)) {
            Map<String, NDArray> teacher = networks.teacher.arrays();
            networks.student
                    .arrays()
                    .forEach((name, array) ->
                            EngineArrays.set(Objects.requireNonNull(teacher.get(name)), EngineArrays.tensor(array)));
        }
        SceneCrops source = crops == null || cropsPhase != phase ? crops(phase) : crops;
        crops = source;
        cropsPhase = phase;
        List<Crop> batch =
                Stream.generate(() -> source.next(random)).limit(loop.batch()).toList();
        NDArray images = pass.constant(
                Floats.concat(batch.stream().map(Crop::pixels).toArray(float[][]::new)),
                batch.size(),
                config.network().height(),
                config.network().width(),
                3);
        // Small batches have noisy statistics. The last phase adapts the weights to those that inference uses.
        float update = phase == PHASES - 1 ? 0 : Math.max(LEAST_UPDATE, 1 / (1 + 0.1f * batches));
        return SceneLoss.of(pass, networks.student.apply(pass, images, update), batch);
    }

    private long phase(long step) {
        return Math.min(PHASES - 1, step * PHASES / config.loop().steps());
    }

    private SceneCrops crops(long phase) {
        SceneCrops.Lesson lesson = new SceneCrops.Lesson(labelled, List.of(), List.of(), List.of());
        if (phase > 0) {
            try (WorkFolder folder = new WorkFolder()) {
                Path file = folder.path().resolve(ModelDescription.GRAPH);
                graph(networks.teacher, view.resized()).withForeground().write(file);
                try (Network<Graph> teacher = runtime.network("the teacher", file)) {
                    lesson = new SceneTeacher(
                                    teacher,
                                    labelled,
                                    frames.stream().anyMatch(WholeFrame::complete),
                                    clips.hasEvidence())
                            .process(phase < FIRST_SELF_TAUGHT ? List.of() : unlabelled.get());
                }
            }
        }
        return new SceneCrops(view, config.network().width(), config.network().height(), labelled, lesson);
    }

    private SceneGraph graph(SceneNetwork network, SceneView seen) {
        return new SceneGraph(network, seen, clips.classes(), config.network().queries());
    }

    @Override
    public List<String> terms() {
        return List.of("class", "mask", "offset");
    }

    @Override
    public void export(Path folder, long step) {
        NetworkConfig network =
                config.network().sized(frames.get(0).height(), frames.get(0).width());
        int seed = config.loop().seed();
        String terms = ModelDescription.termsOf(earlier, clips);
        new ModelDescription(
                        ModelDescription.SCENE_FORMAT,
                        network,
                        1,
                        "RGB bytes of any size",
                        "",
                        step,
                        seed,
                        clips.classes())
                .withTerms(terms)
                .write(folder);
        graph(networks.student, view).withTerms(terms).write(folder.resolve(ModelDescription.GRAPH));
    }

    @Override
    public void close() {
        restoreThreads.run();
        runtime.close();
    }
}
