package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.classes.TrackEmbeddings;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.worker.review.VideoCard.TrackCard;
import io.flowcut.worker.service.IdleTimer;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ModelUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How alike tracks look, by the embeddings that also name tracks by example. They are computed in the pauses of the person's work, and stay in
 * the artifact store. Thread-safe.
 */
final class Similarity implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(700);

    private final OpenLabels labels;
    private final ArtifactStore store;
    private final Frames frames;
    private final Encoder encoder;
    private final IdleTimer idle;
    private final Publisher publisher;
    private final BackgroundTask task;

    /** By the look of their track. */
    private final Map<String, Embedding> embeddings = new ConcurrentHashMap<>();

    /** The version of the labels up to which all tracks are embedded. */
    private volatile long version;

    record Example(String video, String look) {}

    /**
     * @param looks for each embedded track, its cosine similarity to the nearest example
     * @param missing tracks that are not embedded yet
     */
    record Scores(Map<String, Float> looks, int missing) {}

    /** @param idle since when the page has asked for nothing that takes the CPU */
    Similarity(
            OpenLabels labels,
            ArtifactStore store,
            Frames frames,
            Encoder encoder,
            IdleTimer idle,
            Publisher publisher) {
        this.publisher = publisher;
        this.labels = labels;
        this.store = store;
        this.frames = frames;
        this.encoder = encoder;
        this.idle = idle;
        task = new BackgroundTask("embeddings", "some tracks cannot be compared", this::embedChanges);
        task.start();
    }

    Scores to(List<Example> examples) {
        List<Embedding> wanted = new ArrayList<>();
        for (Example example : examples) {
            if (!embeddings.containsKey(example.look())) {
                VideoCard video = labels.card(example.video());
                embed(video, List.of(video.track(example.look())), () -> {});
            }
            wanted.add(Objects.requireNonNull(embeddings.get(example.look())));
        }
        Map<String, Float> scores = new HashMap<>();
        int missing = 0;
        for (VideoCard video : labels.after(0).videos()) {
            for (TrackCard track : video.tracks()) {
                Embedding own = embeddings.get(track.look());
                if (own == null) {
                    missing++;
                } else {
                    wanted.forEach(other -> scores.merge(track.look(), (float) own.similarity(other), Math::max));
                }
            }
        }
        return new Scores(scores, missing);
    }

    private void embedChanges() {
        OpenLabels.Changes changes = labels.after(version);
        if (changes.unread() > 0) {
            return;
        }
        FlowCutException failure = null;
        for (VideoCard video : changes.videos()) {
            List<TrackCard> missing = video.tracks().stream()
                    .filter(track -> !embeddings.containsKey(track.look()))
                    .sorted(Comparator.comparingInt(TrackCard::frame))
                    .toList();
            try {
                for (int first = 0; first < missing.size(); first += TrackEmbeddings.BATCH) {
                    awaitPause();
                    embed(
                            video,
                            missing.subList(first, Math.min(missing.size(), first + TrackEmbeddings.BATCH)),
                            this::awaitPause);
                }
            } catch (FlowCutException e) {
                // One missing video does not keep the others from being compared.
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        version = changes.version();
    }

    private void awaitPause() {
        // The person waits for the labels too, unless they cannot be written.
        task.await(() -> idle.isIdleFor(PAUSE)
                && (!publisher.isPending() || publisher.problem().isPresent()));
    }

    /** @param between run between pieces of the work that take a fraction of a second */
    private void embed(VideoCard video, List<TrackCard> tracks, Runnable between) {
        TrackEmbeddings stored = new TrackEmbeddings(
                store, video.info(), tracks.stream().map(TrackCard::views).toList(), new Pausing(encoder, between));
        stored.compute(() -> frames.open(video.info()), done -> between.run());
        List<Embedding> read = stored.read();
        for (int i = 0; i < read.size(); i++) {
            embeddings.put(tracks.get(i).look(), read.get(i));
        }
    }

    private record Pausing(Encoder encoder, Runnable between) implements Encoder {
        @Override
        public String identity() {
            return encoder.identity();
        }

        @Override
        public ModelUse model() {
            return encoder.model();
        }

        @Override
        public List<Embedding> embedEach(List<List<ObjectCrop>> objects) {
            List<Embedding> embedded = new ArrayList<>();
            for (List<ObjectCrop> views : objects) {
                between.run();
                embedded.add(encoder.embed(views));
            }
            return embedded;
        }

        @Override
        public void close() {}
    }

    Optional<String> problem() {
        return task.problem();
    }

    @Override
    public void close() {
        task.close();
    }
}
