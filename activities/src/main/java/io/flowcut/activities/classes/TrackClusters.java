package io.flowcut.activities.classes;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.classes.Classifier.Prototype;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.output.KeptCentres;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.ClassActivities.ClusterRequest;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.TermCriteria;

/**
 * Groups the tracks of all videos by k-means on their embeddings, and names each after its cluster. Embeddings and centres that another network
 * computed are computed again.
 *
 * @param published passes each video of an output to a consumer
 */
public record TrackClusters(
        ArtifactStore store,
        BiConsumer<Location, Consumer<VideoResult>> published,
        Encoder encoder,
        Function<VideoInfo, FrameSource> videos) {

    /** Tracks that the centres are fitted on, spread evenly over the dataset: 15 MB. */
    private static final int SAMPLE = 10_000;

    private static final int RESTARTS = 10;
    private static final int ITERATIONS = 50;

    /** Returns the outcomes with named tracks. Videos are in memory one page at a time, and another attempt goes on with the next page. */
    public ArtifactRef process(ClusterRequest request, StepProgress progress) {
        PipelineConfig config = request.config();
        TrackNaming naming = new TrackNaming(store, config, progress);
        Centres given = givenCentres(store, config)
                .map(earlier -> comparable(earlier, request.output(), progress))
                .orElseGet(() -> new Centres(List.of(), encoder.identity(), List.of()));
        List<Prototype> centres = given.prototypes().isEmpty()
                ? fit(
                        sample(request.outcomes(), naming, progress),
                        config.classes().clusters())
                : given.prototypes();
        ArtifactRef stored = StoredJson.write(store, new Centres(centres, encoder.identity(), given.lost()));
        Classifier classifier = new Classifier(centres, 0, -1);
        return new Outcomes(store)
                .replace(
                        request.outcomes(),
                        video -> Optional.of(naming.cluster(embedded(video, naming), classifier, stored)),
                        progress);
    }

    private Centres comparable(ArtifactRef given, String output, StepProgress progress) {
        Centres centres = StoredJson.read(store, given, Centres.class);
        if (encoder.identity().equals(centres.encoder())) {
            return centres;
        }
        String key = StepKey.of("migrated centres", 1)
                .input(given)
                .input(encoder.identity())
                .hex();
        Centres migrated =
                StoredJson.find(store, key, Centres.class).orElseGet(() -> migrate(centres, output, progress));
        // If no video could be read, their disk may be back the next time.
        if (!migrated.prototypes().isEmpty()) {
            KeptCentres.keep(store, output, StoredJson.keep(store, key, migrated));
        }
        return migrated;
    }

    private Centres migrate(Centres earlier, String output, StepProgress progress) {
        CentreMigration migration =
                new CentreMigration(store, encoder, videos, progress.tally("earlier tracks embedded"));
        published.accept(Location.of(OutputManifest.published(output)), video -> {
            if (video.origin().orElseThrow().clustered()) {
                migration.add(video);
            }
        });
        return migration.centres(earlier);
    }

    /** The video with the embeddings of this encoder. It has others if it was finished before an upgrade. */
    private VideoResult embedded(VideoResult video, TrackNaming naming) {
        if (video.naming().orElseThrow().encoder().equals(encoder.identity())) {
            return video;
        }
        new TrackEmbeddings(store, video, encoder, naming.progress())
                .compute(
                        () -> videos.apply(video.info()),
                        naming.progress().tally("frames and batches of tracks embedded"));
        return naming.process(video, encoder);
    }

    /** The centres of the collection that a job adds to, if it has some. */
    public static Optional<ArtifactRef> givenCentres(ArtifactStore store, PipelineConfig config) {
        return config.classes()
                .definitions()
                .filter(any -> config.dataset().append())
                .map(stored -> ClassDefinitions.read(store, stored).centres());
    }

    /** The centres that the tracks of a clustered video were named after; empty where the store has lost them. */
    public static Optional<ArtifactRef> centresOf(ArtifactStore store, VideoResult video) {
        return video.naming()
                .flatMap(naming -> store.present(naming.sources()))
                .map(sources -> StoredJson.read(store, sources, ArtifactRef[].class))
                // TrackNaming lists them second. A video that was restored from its labels has no sources.
                .filter(sources -> sources.length > 1)
                .flatMap(sources -> store.present(sources[1]));
    }

    /** The collection's clusters that the tracks of a clustered video could not join, because their centres were lost when the network changed. */
    public static List<String> lostClusters(ArtifactStore store, VideoResult video) {
        return centresOf(store, video)
                .map(stored -> StoredJson.read(store, stored, Centres.class).lost())
                .orElse(List.of());
    }

    private static List<Prototype> fit(List<Embedding> sample, int clusters) {
        List<String> names = ClassDefinitions.clusters(clusters).names();
        List<Prototype> centres = new ArrayList<>();
        for (Embedding centre : centres(sample, names.size())) {
            centres.add(new Prototype(names.get(centres.size()), true, centre));
        }
        return centres;
    }

    private List<Embedding> sample(ArtifactRef recorded, TrackNaming naming, StepProgress progress) {
        Outcomes outcomes = new Outcomes(store);
        long tracks = outcomes.from(0, recorded)
                .flatMap(outcome -> outcome.result().stream())
                .mapToLong(VideoResult::trackCount)
                .sum();
        long stride = Math.max(1, (tracks + SAMPLE - 1) / SAMPLE);
        List<Embedding> sample = new ArrayList<>();
        long seen = 0;
        StepProgress sampled = progress.tally("videos sampled");
        for (VideoResult video :
                Outcomes.prefetched(store, outcomes.labelled(recorded), one -> List.of(embeddings(one)))) {
            for (Embedding embedding : JsonLines.read(store, embeddings(embedded(video, naming)), Embedding.class)) {
                if (seen++ % stride == 0) {
                    sample.add(embedding);
                }
            }
            sampled.finished(0);
        }
        return sample;
    }

    private static ArtifactRef embeddings(VideoResult video) {
        return video.naming().orElseThrow().embeddings();
    }

    /** The centres of at most so many clusters, that of the largest first. The same embeddings give the same centres. */
    static List<Embedding> centres(List<Embedding> embeddings, int most) {
        if (embeddings.size() <= most) {
            return embeddings;
        }
        NativeLibraries.load();
        int dimension = embeddings.get(0).values().length;
        try (Mat data = new Mat(embeddings.size(), dimension, opencv_core.CV_32F);
                Mat labels = new Mat();
                TermCriteria end = new TermCriteria(TermCriteria.COUNT + TermCriteria.EPS, ITERATIONS, 0)) {
            FloatBuffer values = data.createBuffer();
            embeddings.forEach(embedding -> values.put(embedding.values()));
            // The generator is this thread's own.
            opencv_core.setRNGSeed(1);
            opencv_core.kmeans(data, most, labels, end, RESTARTS, opencv_core.KMEANS_PP_CENTERS);
            IntBuffer clusters = labels.createBuffer();
            Map<Integer, List<Embedding>> members = new LinkedHashMap<>();
            embeddings.forEach(embedding -> members.computeIfAbsent(clusters.get(), cluster -> new ArrayList<>())
                    .add(embedding));
            return members.values().stream()
                    .sorted(Comparator.comparingInt(cluster -> -cluster.size()))
                    .map(Embedding::mean)
                    .toList();
        }
    }
}
