package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.detector.FaultyResult;
import io.flowcut.activities.models.python.ModelRevisions;
import io.flowcut.activities.models.python.PythonDetector;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PythonModel;
import io.flowcut.workflows.video.ModelUse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/** One step's use of a detector in Python. */
final class PythonUse implements Detector {
    /** Four batches fit into a worker's default memory for frames, so that decoding, sending, the model and storing overlap. */
    private static final long BATCH_BYTES = Runtime.getRuntime().maxMemory() / 10;

    private final DetectorConfig config;
    private final PythonModel planned;
    private final Lease<PythonDetector> lease;
    private final Optional<ModelRevisions> revisions;

    private PythonUse(DetectorConfig config, PythonModel planned, Networks networks, Scratch scratch) {
        this.config = config;
        this.planned = planned;
        Optional<Path> weights = Optional.of(planned.weights())
                .filter(digest -> !digest.isEmpty())
                .map(digest ->
                        PackagedModel.localWeights(Location.of(config.model()), digest, networks.files(), scratch));
        lease = networks.python().open(config.sha256(), planned.revision(), planned.words(), weights);
        revisions = networks.python().revisions().filter(any -> weights.isEmpty());
    }

    /** The model as the job describes it. Only opening it needs its files, so any worker can plan and track. */
    static DetectorModel model(DetectorConfig config, PythonModel python, Networks networks) {
        return new DetectorModel(
                DetectorCard.inPython(python.classes(), python.masks(), python.minScore(), python.packages()),
                "python " + config.sha256() + python.weights() + python.revision() + " " + Json.text(python.words()),
                List.of(use(config, python.packages())),
                scratch -> new PythonUse(config, python, networks, scratch));
    }

    private static ModelUse use(DetectorConfig config, String packages) {
        return new ModelUse(
                config.name(),
                config.sha256(),
                packages,
                ModelCard.Precision.UNKNOWN.word(),
                /* randomWeights= */ false);
    }

    @Override
    public List<List<FrameObject>> detectAll(List<RgbImage> images) {
        List<List<FrameObject>> found = lease.model().detectAll(images);
        for (int image = 0; planned.masks() && image < found.size(); image++) {
            if (found.get(image).stream().anyMatch(FrameObject::boxOnly)) {
                throw new FaultyResult(
                        config.model()
                                + ": gives boxes without masks; give masks in every result, or in none and run: flowcut models add facebook/"
                                + KeyFrameSegmenter.DEFAULT_SAM,
                        image);
            }
        }
        revisions.ifPresent(stored -> stored.keepSample(lease.model(), planned.revision(), images, found));
        return found;
    }

    @Override
    public List<List<FrameObject>> track(IntFunction<RgbImage> frames, int count, IntConsumer finished) {
        List<List<FrameObject>> found = lease.model().track(frames, count, finished);
        if (revisions
                .filter(stored -> stored.wantsSample(lease.model(), planned.revision()))
                .isPresent()) {
            // A later check has only one frame, so the model must see it alone here too.
            detectAll(List.of(frames.apply(count - 1)));
        }
        return found;
    }

    /** This worker's packages may be other ones than those with which the model was tested. */
    @Override
    public List<ModelUse> ranAs() {
        return lease.model().loaded().map(loaded -> use(config, loaded.packages())).stream()
                .toList();
    }

    @Override
    public BatchSize batch() {
        return lease.model().batch();
    }

    @Override
    public long inputBytes() {
        return 0;
    }

    @Override
    public int mostImages(long bytes) {
        return BatchSize.fitting(BATCH_BYTES, bytes, Integer.MAX_VALUE);
    }

    @Override
    public void close() {
        try (lease) {
            lease.model().unloadIfUseless();
        }
    }
}
