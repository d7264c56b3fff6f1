package io.flowcut.worker.scale;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.label.DatasetActivitiesImpl;
import io.flowcut.activities.label.OutputBuilder;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetActivities.ManifestIndex;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoEnd;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan;
import io.flowcut.workflows.video.VideoRequest;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.failure.ApplicationFailure;
import io.temporal.workflow.Workflow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Videos that cost nothing: their workflow has no activities and answers with artifacts that all of them share. All that
 * a dataset does with them is real, but for the export of masks.
 */
final class QuickVideos {
    static final int FRAMES = 2;

    /** One of so many fails. */
    static final int FAILS = 1000;

    private final ArtifactStore store;
    private final ArtifactRef index;
    private final ArtifactRef tracks;
    private final ArtifactRef segments;

    QuickVideos(ArtifactStore store) {
        this.store = store;
        index = store.put("application/json", "{}".getBytes(StandardCharsets.UTF_8));
        BinaryMask pixels = BinaryMask.empty(4, 4);
        pixels.pixels()[5] = 1;
        Rle mask = Rle.encode(pixels);
        tracks = JsonLines.store(store, List.of(new Track(1, 0.9, List.of(new TrackMask(0, mask, 0.9)))));
        segments = JsonLines.store(store, List.of());
    }

    /** The workflow of a video. */
    VideoWorkflow workflow() {
        return new QuickVideo();
    }

    private final class QuickVideo implements VideoWorkflow {
        @Override
        public VideoResult labelVideo(VideoRequest request) {
            String dataset = request.reportTo().orElseThrow();
            try {
                VideoResult result = label(request.video().withPlanVersion(0));
                report(
                        dataset,
                        VideoEnd.labelled(result, GpuUse.of(result.stats(), request.config()))
                                .of(request.job()));
                return result;
            } catch (ApplicationFailure e) {
                report(
                        dataset,
                        VideoEnd.failed(request.video().videoId(), FailureCause.of(e), GpuUse.NONE)
                                .of(request.job()));
                throw e;
            }
        }

        private VideoResult label(VideoSource video) {
            int number = Integer.parseInt(video.videoId().substring(1));
            if (number % FAILS == FAILS - 1) {
                throw ErrorType.toFailure(FlowCutException.badInput(video.uri(), "not a video"));
            }
            VideoInfo info = new VideoInfo(video, "0".repeat(64), FRAMES, 4, 4, index, List.of());
            List<StepStats> stats = List.of(
                    new StepStats("flow", FRAMES, 0, 0.5),
                    new StepStats("features", FRAMES, 0, 0.5),
                    new StepStats("ncut", FRAMES, 0, 0.5),
                    new StepStats("crf", FRAMES, 0, 0.5),
                    new StepStats("matching", FRAMES, 0, 0.5));
            return new VideoResult(
                    info,
                    index,
                    tracks,
                    segments,
                    1,
                    1,
                    0,
                    stats,
                    List.of(0),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        private static void report(String dataset, VideoEnd end) {
            Workflow.newUntypedExternalWorkflowStub(dataset).signal(VideoWorkflow.ENDED_SIGNAL, end);
        }

        @Override
        public Progress progress() {
            return new Progress("chunks", "running", 0, 1, 0, -1, 0, 0, GpuUse.NONE);
        }

        @Override
        public Optional<VideoPlan> plan() {
            return Optional.empty();
        }

        @Override
        public void pause() {}

        @Override
        public void resume() {}

        @Override
        public void reportTo(String workflowId) {}

        @Override
        public void giveWay() {}
    }

    /** The steps of the dataset. */
    DatasetActivities activities() {
        FrameNames names = video -> List.of("00000", "00001");
        DatasetActivitiesImpl real = new DatasetActivitiesImpl(store, names, DiskFiles.FAST);
        return new DatasetActivities() {
            @Override
            public ManifestIndex indexManifest(ArtifactRef manifest) {
                return real.indexManifest(manifest);
            }

            @Override
            public List<PlacedVideo> readVideos(VideosRequest request) {
                return real.readVideos(request);
            }

            @Override
            public ArtifactRef recordOutcomes(OutcomesRequest request) {
                return real.recordOutcomes(request);
            }

            @Override
            public StepStats exportMasks(ExportRequest request) {
                return StepStats.timed("export", 0);
            }

            @Override
            public DatasetResult assemble(OutputRequest request) {
                DiskFiles files = DiskFiles.FAST;
                return ActivityBoundary.call(progress -> new OutputBuilder(store, names)
                        .process(
                                request,
                                new OutputFolder(files, request.output()),
                                new CheckedTracks(files, request.output(), store, request.outcomes()),
                                progress)
                        .result());
            }
        };
    }
}
