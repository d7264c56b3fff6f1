package io.flowcut.worker.review;

import com.google.common.collect.Lists;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.classes.TrackEmbeddings;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FramesOrGrey;
import io.flowcut.worker.review.VideoCard.TrackCard;
import io.flowcut.worker.service.IdleTimer;
import io.flowcut.workflows.error.FlowCutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How alike tracks look, by the embeddings that also name tracks by example. They are computed in the pauses of the person's work, and stay in
 * the artifact store. Thread-safe.
 */
final class Similarity extends BackgroundTask {
    private static final Duration PAUSE = Duration.ofMillis(700);

    private final OpenLabels labels;
    private final Frames frames;
    private final Encoder encoder;
    private final IdleTimer idle;
    private final Publisher publisher;

    /** By the appearance of their track. */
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
    Similarity(OpenLabels labels, Publisher publisher, Frames frames, Encoder encoder, IdleTimer idle) {
        super("embeddings", "some tracks cannot be compared");
        this.labels = labels;
        this.publisher = publisher;
        this.frames = frames;
        this.encoder = encoder;
        this.idle = idle;
        start();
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
                    missing += frames.isMissing(video.id()) ? 0 : 1;
                } else {
                    wanted.forEach(other -> scores.merge(track.look(), (float) own.similarity(other), Math::max));
                }
            }
        }
        return new Scores(scores, missing);
    }

    /** Embeds the tracks that have changed. */
    @Override
    void work() {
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
                for (List<TrackCard> batch : Lists.partition(missing, TrackEmbeddings.BATCH)) {
                    awaitPause();
                    embed(video, batch, this::awaitPause);
                }
            } catch (FlowCutException e) {
                // One video does not keep the others from being compared.
                if (FramesOrGrey.isUnreadable(e)) {
                    frames.noteMissing(video.info());
                } else {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        version = changes.version();
    }

    private void awaitPause() {
        // The person waits for the labels too.
        await(() -> idle.isIdleFor(PAUSE) && publisher.isSettled());
    }

    /** @param between run between pieces of the work that take a fraction of a second */
    private void embed(VideoCard video, List<TrackCard> tracks, Runnable between) {
        List<List<TrackMask>> views = ComputedList.of(tracks, TrackCard::views);
        TrackEmbeddings stored = new TrackEmbeddings(labels.storage.artifacts(), video.info(), views, encoder);
        stored.compute(() -> frames.open(video.info()), done -> between.run(), /* together= */ 1);
        List<Embedding> read = stored.read();
        for (int i = 0; i < read.size(); i++) {
            embeddings.put(tracks.get(i).look(), read.get(i));
        }
    }
}
