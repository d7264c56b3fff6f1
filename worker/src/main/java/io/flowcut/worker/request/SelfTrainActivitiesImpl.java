package io.flowcut.worker.request;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.select.StoredScans;
import io.flowcut.activities.training.experiments.TrackingActivitiesImpl;
import io.flowcut.activities.training.sampling.CollectionSample;
import io.flowcut.worker.comparison.LabelComparison;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelPaths;
import io.flowcut.worker.experiments.SelfTrainingRun;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.jobs.opening.LabellingOpener;
import io.flowcut.worker.jobs.opening.Opening;
import io.flowcut.worker.jobs.opening.SelfTrainingOpener;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.selection.SampleChooser;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.SelfTrainActivities;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.request.SelfTrainActivities.StagesReached;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Opens a self-training, and does what lies between its stages. */
record SelfTrainActivitiesImpl(RequestActivitiesImpl requests, StoredScans scans) implements SelfTrainActivities {

    /** The copy keeps the tracks that the labels drop, since these become the refuted and the doubtful pseudo-labels. */
    private static final double LOWEST_SCORE = 0.1;

    @Override
    public Stages openSelfTraining(Object request) {
        return requests.asJob(progress -> {
            SelfTrainRequest asked = RequestReader.read(request, SelfTrainRequest.class);
            return new Opening<>(
                    Places.requireShared(asked.output()),
                    () -> new SelfTrainingOpener(requests.preparation(progress), requests.registry()).open(asked));
        });
    }

    @Override
    public TrainingRequest openLearning(Stages stages, AssembleResult dataset) {
        return ActivityBoundary.call(progress ->
                new WarmStart(files(), Location.of(stages.output())).process(stages.training(), dataset.digest()));
    }

    @Override
    public OpenedLabels openSample(Stages stages, int round, List<String> unlike) {
        return ActivityBoundary.call(progress -> {
            Location root = Location.of(stages.output());
            DatasetRequest all = stages.labels().request();
            LabellingOpener labels = labelsInto(stages.folder(SelfTrainStage.LABEL), stages.name(), stages, progress);
            List<VideoSource> videos = labels.videosOf(all);
            // An earlier attempt may have written the parts of this round already.
            int lastKept = round == 1 && hasCorrectedSample(stages) ? 1 : round - 1;
            List<CollectionSample.Part> earlier = lastKept == 0
                    ? List.of()
                    : CollectionSample.read(files(), root).parts().stream()
                            .filter(part -> part.round() <= lastKept)
                            .toList();
            int count = stages.training().config().rounds().sample();
            CollectionSample sample =
                    new SampleChooser(scans, videos, stages.output(), progress).choose(earlier, round, count, unlike);
            sample.write(files(), root);
            return cleared(labels.openFound(sample.sources(videos), all.config()));
        });
    }

    /** Whether a person has corrected the sample of an earlier job. Its parts then stay, since other ones would leave that work unused. */
    private boolean hasCorrectedSample(Stages stages) {
        return files().isFile(Location.of(stages.output()).resolve(OutputNames.SAMPLE))
                && files().isFolder(
                                Location.of(stages.folder(SelfTrainStage.LABEL)).resolve(OutputNames.CHECKED));
    }

    @Override
    public OpenedLabels openCopy(Stages stages, OpenedLabels first) {
        return ActivityBoundary.call(progress -> {
            String folder = new JobOutput(Location.of(stages.output()).resolve(SelfTrainStage.COPY)).uri();
            LabellingOpener labels = labelsInto(folder, stages.name() + "-" + SelfTrainStage.COPY, stages, progress);
            List<VideoSource> videos = labels.videosOf(first.request());
            // Prompts are drawn on the video as it is, and need no second opinion.
            videos.replaceAll(video -> video.prompts().isPresent()
                    ? video
                    : video.with(video.settings().inMirror()));
            FlowCutConfig config = FlowCutConfig.DEFAULT.with(first.request().config());
            // Counted individuals would take weak tracks in.
            if (config.pipeline().fixed().count() == 0
                    && config.pipeline().matching().minTrackScore() > LOWEST_SCORE) {
                config = config.with("matching.minTrackScore", LOWEST_SCORE);
            }
            return cleared(labels.openFound(videos, config.pipeline()));
        });
    }

    @Override
    public OpenedLabels openPrediction(Stages stages) {
        return ActivityBoundary.call(progress -> {
            String name = stages.name() + (stages.learning().isPresent() ? "" : "-predicted");
            DatasetRequest videos = stages.learning().orElse(stages.labels()).request();
            return cleared(labelsInto(stages.folder(SelfTrainStage.PREDICT), name, stages, progress)
                    .openAgain(
                            videos,
                            ModelPaths.resolve(requests.worker().with(stages.prediction()), requests.storage())
                                    .pipeline()));
        });
    }

    /** Further labels of videos that were found already. */
    private LabellingOpener labelsInto(String folder, String name, Stages stages, StepProgress progress) {
        OpenedLabels first = stages.labels();
        LabelRequest asked =
                new LabelRequest(List.of(first.output()), folder, Map.of(), Optional.of(name), /* replace= */ true);
        return new LabellingOpener(
                asked,
                StagingFolder.OF_A_STAGE,
                new Preparation(
                        requests.storage(),
                        requests.worker(),
                        first.request().searchAttributes(),
                        progress,
                        note -> {}));
    }

    @Override
    public Comparison compareLabels(Stages stages) {
        return ActivityBoundary.call(
                progress -> new LabelComparison(requests.worker(), requests.storage(), Location.of(stages.output()))
                        .write(progress));
    }

    @Override
    public Tracked trackSelfTraining(StagesReached reached) {
        return ActivityBoundary.call(progress -> new SelfTrainingRun(
                        requests.environment(), files(), reached, TrackingActivitiesImpl.currentWorkflow())
                .bringUpToDate(() -> progress.finished(0)));
    }

    private OpenedLabels cleared(OpenedLabels opened) {
        return LabellingOpener.cleared(opened, requests.worker(), requests.storage());
    }

    private FileSystem files() {
        return requests.storage().files();
    }
}
