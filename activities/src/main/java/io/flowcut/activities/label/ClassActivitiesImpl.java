package io.flowcut.activities.label;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.classes.ClassEmbeddings;
import io.flowcut.activities.classes.TrackClusters;
import io.flowcut.activities.classes.TrackEmbeddings;
import io.flowcut.activities.classes.TrackNaming;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.video.ClassActivities;
import io.flowcut.workflows.video.ClassActivities.NamingRequest;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.function.Consumer;
import java.util.function.Function;

/** Embedding, naming and clustering tracks. Thread-safe. */
public final class ClassActivitiesImpl implements ClassActivities {

    private final ArtifactStore store;
    private final FileSystem files;
    private final Function<VideoInfo, FrameSource> videos;
    private final Function<ClassesConfig, Encoder> encoders;

    /** Held while classes are embedded: videos that arrive together would all compute the same. */
    private final Object embeddingClasses = new Object();

    /** @param encoders opens the encoder that the settings ask for */
    public ClassActivitiesImpl(
            ArtifactStore store,
            FileSystem files,
            Function<VideoInfo, FrameSource> videos,
            Function<ClassesConfig, Encoder> encoders) {
        this.store = store;
        this.files = files;
        this.videos = videos;
        this.encoders = encoders;
    }

    @Override
    public boolean hasEmbeddings(NamingRequest request) {
        ClassesConfig config = request.config().classes();
        return VideoSteps.call(request.video().info(), progress -> {
            try (Encoder encoder = encoders.apply(config)) {
                return new ClassEmbeddings(store, config, encoder).areStored()
                        && new TrackEmbeddings(store, request.video(), encoder, progress).areStored();
            }
        });
    }

    @Override
    public StepStats embedTracks(NamingRequest request) {
        ClassesConfig config = request.config().classes();
        VideoInfo info = request.video().info();
        return VideoSteps.call(info, progress -> {
            try (SharedTime.Share time = SharedTime.PROCESS.begin();
                    Encoder encoder = encoders.apply(config)) {
                synchronized (embeddingClasses) {
                    new ClassEmbeddings(store, config, encoder)
                            .compute(progress.tally("classes and examples embedded"));
                }
                TrackEmbeddings tracks = new TrackEmbeddings(store, request.video(), encoder, progress);
                int frames = info.view().frames();
                int reused = request.video().trackCount() > 0 && tracks.areStored() ? frames : 0;
                tracks.compute(() -> videos.apply(info), progress.tally("frames and batches of tracks embedded"));
                return new StepStats(RequestedMethod.Step.EMBEDDINGS.label(), frames - reused, reused, time.seconds());
            }
        });
    }

    @Override
    public VideoResult nameTracks(NamingRequest request) {
        return VideoSteps.call(request.video().info(), progress -> {
            try (Encoder encoder = encoders.apply(request.config().classes())) {
                return new TrackNaming(store, request.config(), progress).process(request.video(), encoder);
            }
        });
    }

    @Override
    public ArtifactRef clusterTracks(ClusterRequest request) {
        return ActivityBoundary.call(progress -> {
            try (Encoder encoder = encoders.apply(request.config().classes())) {
                return new TrackClusters(store, this::forEachPublished, encoder, videos).process(request, progress);
            }
        });
    }

    private void forEachPublished(Location output, Consumer<VideoResult> action) {
        new OutputSnapshot(files, store, output).forEachStored(action);
    }
}
