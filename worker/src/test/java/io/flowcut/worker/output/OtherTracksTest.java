package io.flowcut.worker.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.DatasetActivitiesImpl;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.testing.Activities;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.GeneratedVideos;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.video.VideoResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A video is appended again with the same settings, and other tracks are found than the collection has. */
class OtherTracksTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"'', 2", "/models/retrained, 1"})
    void theyAreTakenOnlyIfOtherWeightsMayLieAtThePathOfTheModel(String model, int tracks) throws Exception {
        FlowCutConfig config = FlowCutConfig.DEFAULT.with("prediction.model", model);
        config = config.with(config.pipeline().appending());
        try (Storage storage =
                new Storage(config.storage().options(folder.resolve("store").toString()))) {
            MatchingConfig matching = config.pipeline().matching();
            VideoResult video = new GeneratedVideos(folder.resolve("frames"), storage, matching)
                    .write(
                            new GeneratedVideos.Clips(
                                    5, 1, 2, 2, new DemoClip.Options(0, 2, 2, 96, 64), GeneratedVideos.Kind.SHAPES),
                            done -> {})
                    .get(0);
            List<Track> fewer =
                    VideoTracks.read(storage.artifacts(), video).tracks().subList(0, 1);
            append(video, config, storage);

            append(VideoTracks.replace(storage.artifacts(), video, fewer, matching, Optional.empty()), config, storage);
        }

        Path out = folder.resolve("out");
        assertThat(Json.COMPACT
                        .readTree(out.resolve("annotations.json").toFile())
                        .get("annotations"))
                .hasSize(tracks);
        assertThat(PalettePng.read(out.resolve("masks/seed5-00000/00000.png")).labels())
                .contains(tracks)
                .doesNotContain(tracks + 1);
    }

    private void append(VideoResult video, FlowCutConfig config, Storage storage) throws Exception {
        Location out = Location.of(folder.resolve("out"));
        String staging = StagingFolder.in(out, /* masksInPlace= */ false).uri();
        ArtifactStore store = storage.artifacts();
        try (Activities steps =
                new Activities(new DatasetActivitiesImpl(store, FrameNames.stored(store), storage.files()))) {
            DatasetActivities dataset = steps.stub(DatasetActivities.class);
            dataset.exportMasks(new ExportRequest(video, config.pipeline(), staging));
            ArtifactRef outcomes = dataset.recordOutcomes(new OutcomesRequest(
                    Optional.empty(), List.of(new VideoOutcome(0, Optional.of(video), Optional.empty()))));
            DatasetResult result = dataset.assemble(new OutputRequest("clips", outcomes, config.pipeline(), staging));
            DatasetRequest request = new DatasetRequest(
                    "clips", outcomes, 1, config.pipeline(), staging, false, Optional.empty(), "", 0, Optional.empty());
            Publication.ofJob(
                    new StagedLabels(
                            new OpenedLabels(
                                    request,
                                    out.uri(),
                                    "job",
                                    0,
                                    /* untracked= */ false,
                                    List.of(),
                                    /* guarded= */ false),
                            result),
                    storage,
                    config,
                    done -> {});
        }
    }
}
