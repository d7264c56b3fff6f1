package io.flowcut.activities.training;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.training.experiments.LiveTracking;
import io.flowcut.activities.training.experiments.TrackedWorkflow;
import io.flowcut.activities.training.experiments.TrackingActivitiesImpl;
import io.flowcut.activities.training.experiments.TrainingTracker;
import io.flowcut.activities.training.run.DatasetReader;
import io.flowcut.activities.training.run.IntervalTrainer;
import io.flowcut.activities.training.run.IntervalTrainer.IntervalLength;
import io.flowcut.activities.training.run.ModelPublisher;
import io.flowcut.activities.training.run.StoredFolder;
import io.flowcut.activities.training.run.TrainingBackend;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrainingActivities;
import io.flowcut.workflows.training.TrainingActivities.ContestRequest;
import io.flowcut.workflows.training.TrainingActivities.DataRequest;
import io.flowcut.workflows.training.TrainingActivities.IntervalRequest;
import io.flowcut.workflows.training.TrainingActivities.IntervalResult;
import io.flowcut.workflows.training.TrainingActivities.LabelsRequest;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.flowcut.workflows.training.TrainingActivities.RoundRequest;
import io.flowcut.workflows.training.TrainingActivities.ValidationRequest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingRequest.TrainingState;
import io.flowcut.workflows.training.Validation;
import java.nio.file.Path;
import java.util.function.Function;

/** The steps of a training as Temporal activities. Models are validated once: the store keeps the metrics. */
public record TrainingActivitiesImpl(
        ArtifactStore store,
        TrainingBackend backend,
        DatasetReader datasets,
        FileSystem outputs,
        IntervalLength length,
        TrainingTracker tracker)
        implements TrainingActivities {
    /** To be raised when the same model gets other metrics. */
    private static final int VALIDATION_VERSION = 4;

    private static final String METRICS = "application/vnd.flowcut.validation+json";

    @Override
    public void checkWeights(NetworkConfig network) {
        ActivityBoundary.call(progress -> backend.digestOfWeights(network));
    }

    @Override
    public TrainingData openData(DataRequest request) {
        return ActivityBoundary.call(progress -> {
            request.config().checkSizes();
            return datasets.read(request.dataset());
        });
    }

    @Override
    public RoundState prepareRound(RoundRequest request) {
        return ActivityBoundary.call(progress -> new IntervalTrainer(store, backend, length).prepare(request));
    }

    @Override
    public IntervalResult trainInterval(IntervalRequest request) {
        return ActivityBoundary.call(
                reporter -> new IntervalTrainer(store, backend, length).run(request, reporter::report));
    }

    @Override
    public IntervalResult runTrainer(TrainingRequest request) {
        TrainingState state = request.resumeFrom().orElseThrow();
        TrackedWorkflow workflow = TrackingActivitiesImpl.currentWorkflow();
        return ActivityBoundary.call(progress -> {
            try (LiveTracking tracking = new LiveTracking(tracker, request, workflow)) {
                return backend.trainers(request.config())
                        .run(RoundRequest.of(request, state.data(), state.round()), progress, tracking::offer);
            }
        });
    }

    @Override
    public Validation validateModel(ValidationRequest request) {
        return ActivityBoundary.call(progress -> {
            String key = StepKey.of("validation", VALIDATION_VERSION)
                    .input(request.model())
                    .input(request.data().validationDigest())
                    .config(request.config().loop())
                    .hex();
            return store.find(key)
                    .map(known -> StoredJson.readOrLost(store, known, Validation.class))
                    .orElseGet(() -> validate(request, key, () -> progress.finished(0)));
        });
    }

    private Validation validate(ValidationRequest request, String key, Runnable alive) {
        Validation found = withModel(
                request.model(), model -> backend.validate(model, request.data().uri(), request.config(), alive));
        Validation timed = found.at(request.step(), System.currentTimeMillis());
        // A video that was left out may be back the next time.
        if (timed.hasMetrics() && timed.leftOut().isEmpty()) {
            store.link(key, store.put(METRICS, Json.bytes(timed)));
        }
        return timed;
    }

    @Override
    public Contest holdContest(ContestRequest request) {
        return ActivityBoundary.call(progress -> withModel(
                request.model(),
                model -> backend.compare(
                        model, request.contest(), request.data().uri(), request.config(), () -> progress.finished(0))));
    }

    @Override
    public TrainingData predictLabels(LabelsRequest request) {
        return ActivityBoundary.call(progress -> withModel(
                request.model(),
                model -> backend.nextLabels(
                        model, request.data(), request.config(), request.output(), () -> progress.finished(0))));
    }

    private <T> T withModel(ArtifactRef files, Function<Path, T> work) {
        try (WorkFolder folder = new WorkFolder()) {
            StoredFolder stored = new StoredFolder(store);
            stored.fetch(stored.files(files), folder.path());
            return work.apply(folder.path());
        }
    }

    @Override
    public String publishModel(PublishRequest request) {
        return ActivityBoundary.call(progress -> new ModelPublisher(store).publish(request, outputs));
    }
}
