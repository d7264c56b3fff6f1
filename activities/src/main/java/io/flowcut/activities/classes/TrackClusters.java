package io.flowcut.activities.classes;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoResult;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.TermCriteria;

/** Groups the tracks of all videos by k-means on their embeddings, and names each after its cluster. */
public record TrackClusters(ArtifactStore store) {

    /** Tracks that the centres are fitted on, spread evenly over the dataset: 15 MB. */
    private static final int SAMPLE = 10_000;

    private static final int RESTARTS = 10;
    private static final int ITERATIONS = 50;

    /** The same outcomes with named tracks. Videos are in memory one page at a time, and another attempt goes on with the next page. */
    public ArtifactRef process(ArtifactRef recorded, PipelineConfig config, StepProgress progress) {
        Classifier classifier = givenCentres(store, config)
                .map(centres -> StoredJson.read(store, centres, Classifier.class))
                .orElseGet(() ->
                        classifier(sample(recorded, progress), config.classes().clusters()));
        ArtifactRef stored = StoredJson.write(store, classifier);
        TrackNaming naming = new TrackNaming(store, config, progress);
        return new Outcomes(store)
                .replace(recorded, video -> Optional.of(naming.cluster(video, classifier, stored)), progress);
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

    private static Classifier classifier(List<Embedding> sample, int clusters) {
        List<String> names = ClassDefinitions.clusters(clusters).names();
        List<Classifier.Prototype> centres = new ArrayList<>();
        for (Embedding centre : centres(sample, names.size())) {
            centres.add(new Classifier.Prototype(names.get(centres.size()), true, centre));
        }
        return new Classifier(centres, 0, -1);
    }

    private List<Embedding> sample(ArtifactRef recorded, StepProgress progress) {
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
            for (Embedding embedding : JsonLines.read(store, embeddings(video), Embedding.class)) {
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
