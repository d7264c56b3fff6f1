package io.flowcut.activities.label;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.python.ModelRevisions;
import io.flowcut.activities.models.python.PythonDetector;
import io.flowcut.activities.models.python.PythonDetector.Gives;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PythonModel;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Finds out what the opener of a job cannot know of a detector in Python: whether the weights on the workers have been replaced, and whether a model that
 * found nothing in its test image gives masks.
 */
public record PythonModelCheck(
        DetectorConfig detector, PythonModel python, PythonModels models, ModelRevisions revisions) {
    /** The most frames of a video in which a first object is looked for. */
    private static final int FRAMES = 8;

    /** Empty unless the detector is in Python. A trained model has the digest of its weights, and its training has shown what it gives. */
    static Optional<PythonModelCheck> of(DetectorConfig detector, PythonModels models) {
        return detector.python()
                .filter(python -> python.weights().isEmpty())
                .flatMap(python ->
                        models.revisions().map(revisions -> new PythonModelCheck(detector, python, models, revisions)));
    }

    /** Any worker can tell, without the model. */
    boolean isNeeded() {
        return (isOnService() && mayBeOutdated()) || (!python.masks() && gives() != Gives.BOXES);
    }

    /** A revision that has just replaced the job's has no sample until the model has run again. */
    private boolean mayBeOutdated() {
        return revisions.hasSample(detector.sha256())
                || !revisions.current(detector.sha256()).equals(python.revision());
    }

    /** A command that runs its job alone has compared the weights when it tested the model. */
    private static boolean isOnService() {
        return JobContext.current().isPresent();
    }

    private Gives gives() {
        return revisions.gives(detector.sha256());
    }

    /**
     * The settings of the detector with what has been found out.
     *
     * @param job the weights are compared once for all its videos
     */
    DetectorConfig process(VideoInfo video, String job, Host host, StepProgress progress) {
        String revision = revision(job, host.store());
        if (!python.masks() && gives() == Gives.UNKNOWN) {
            findAnObject(video, revision, host, progress);
        }
        boolean masks = python.masks() || gives() == Gives.MASKS;
        PythonModel checked = Settings.with(python, Map.of("revision", revision, "masks", masks));
        return Settings.with(detector, Map.of("python", Optional.of(checked)));
    }

    /** The settings of any detector, with the revision that the workers have if it is in Python. */
    public static DetectorConfig withCurrentWeights(
            DetectorConfig detector, PythonModels models, String job, ArtifactStore store) {
        return of(detector, models)
                .map(check -> Settings.with(check.python, Map.of("revision", check.revision(job, store))))
                .map(checked -> Settings.with(detector, Map.of("python", Optional.of(checked))))
                .orElse(detector);
    }

    private String revision(String job, ArtifactStore store) {
        if (!isOnService()) {
            return python.revision();
        }
        String key =
                StepKey.of("revision", 1).input(detector.sha256()).input(job).hex();
        return StoredJson.find(store, key, String.class).orElseGet(() -> {
            try (Lease<PythonDetector> loaded = models.open(detector.sha256(), python.revision(), python.words())) {
                // Videos that begin together wait for the first one here.
                return loaded.model()
                        .whileUnloaded(() -> StoredJson.computeIfAbsent(
                                store, key, String.class, () -> revisions.compare(loaded.model())));
            }
        });
    }

    private void findAnObject(VideoInfo video, String revision, Host host, StepProgress progress) {
        int count = Math.min(FRAMES, video.frames());
        try (Lease<PythonDetector> lease = models.open(detector.sha256(), revision, python.words());
                FrameSource frames = host.videos().apply(video)) {
            for (int i = 0; i < count && gives() == Gives.UNKNOWN; i++) {
                List<RgbImage> image = List.of(frames.read((int) ((long) i * video.frames() / count)));
                revisions.keepSample(
                        lease.model(), revision, image, lease.model().detectAll(image));
                progress.finished(0);
            }
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_MODEL);
            LoggerFactory.getLogger(PythonModelCheck.class)
                    .info("left to the detection step, which names the frame: {}", e.getMessage());
        }
    }
}
