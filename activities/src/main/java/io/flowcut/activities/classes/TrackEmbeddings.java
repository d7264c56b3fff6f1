package io.flowcut.activities.classes;

import com.google.common.collect.Lists;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The embedding of each track of a video: the mean over two views. Each is stored under a key of its own masks, so neither a kill nor a
 * setting that changes other tracks computes it again.
 */
public final class TrackEmbeddings {

    /** To be raised when the same masks give other crops. */
    private static final int VERSION = 1;

    /** More views named no more tracks rightly. */
    private static final int VIEWS = 2;

    /** Tracks whose crops are cut in one pass through the video, and embedded together: the most that a kill costs. */
    public static final int BATCH = 16;

    /** Embeddings that are looked up or fetched at a time. */
    private static final int LOOKED_UP = 256;

    private final ArtifactStore store;
    private final Encoder encoder;
    private final List<Keyed> tracks;

    private record Keyed(StepKey key, List<TrackMask> views) {}

    public TrackEmbeddings(ArtifactStore store, VideoResult video, Encoder encoder, StepProgress progress) {
        this(store, video.info(), views(store, video, progress), encoder);
    }

    /** @param tracks the {@link #views(List)} of some tracks of the video */
    public TrackEmbeddings(ArtifactStore store, VideoInfo video, List<List<TrackMask>> tracks, Encoder encoder) {
        this.store = store;
        this.encoder = encoder;
        StepKey ofVideo =
                StepKey.of("track embedding", VERSION).input(video.digest()).input(encoder.identity());
        this.tracks = new ArrayList<>();
        for (List<TrackMask> views : tracks) {
            StepKey key = ofVideo;
            for (TrackMask view : views) {
                key = key.input(view.frame() + " " + view.mask().compressed());
            }
            this.tracks.add(new Keyed(key, views));
        }
    }

    private static List<List<TrackMask>> views(ArtifactStore store, VideoResult video, StepProgress progress) {
        List<List<TrackMask>> views = new ArrayList<>();
        StepProgress read = progress.counting("tracks read", video.trackCount());
        VideoTracks.forEach(store, video, progress, track -> {
            views.add(views(track.masks()));
            read.finished(views.size());
        });
        return views;
    }

    /** The largest mask of each half of a track, where least of the object is hidden. */
    public static List<TrackMask> views(List<TrackMask> masks) {
        int count = Math.min(VIEWS, masks.size());
        return IntStream.range(0, count)
                .mapToObj(i -> masks.subList(i * masks.size() / count, (i + 1) * masks.size() / count))
                .map(part -> Collections.max(
                        part, Comparator.comparingLong(mask -> mask.mask().area())))
                .toList();
    }

    public boolean areStored() {
        return missing().findAny().isEmpty();
    }

    private Stream<Keyed> missing() {
        return Lists.partition(tracks, LOOKED_UP).stream().flatMap(some -> {
            Map<String, ArtifactRef> found = lookUp(some);
            return some.stream().filter(track -> !found.containsKey(track.key().hex()));
        });
    }

    private Map<String, ArtifactRef> lookUp(List<Keyed> some) {
        return store.findAll(ComputedList.of(some, track -> track.key().hex()));
    }

    /** Computes and stores those that are missing. */
    public void compute(Supplier<FrameSource> video, StepProgress progress) {
        compute(video, progress, BATCH);
    }

    /** @param together how many tracks are embedded without a word to {@code progress} */
    public void compute(Supplier<FrameSource> video, StepProgress progress, int together) {
        List<Keyed> missing = missing()
                .sorted(Comparator.comparingInt(track -> track.views().get(0).frame()))
                .toList();
        for (List<Keyed> batch : Lists.partition(missing, BATCH)) {
            Map<Keyed, List<ObjectCrop>> crops = crops(batch, video, progress);
            for (List<Keyed> part : Lists.partition(batch, together)) {
                List<Embedding> embeddings =
                        encoder.embedEach(part.stream().map(crops::get).toList());
                for (int i = 0; i < part.size(); i++) {
                    StoredJson.keep(store, part.get(i).key().hex(), embeddings.get(i));
                }
                progress.finished(0);
            }
        }
    }

    private static Map<Keyed, List<ObjectCrop>> crops(
            List<Keyed> batch, Supplier<FrameSource> video, StepProgress progress) {
        Set<Integer> shown = new TreeSet<>();
        batch.forEach(track -> track.views().forEach(view -> shown.add(view.frame())));
        Map<Keyed, List<ObjectCrop>> crops = new HashMap<>();
        try (FrameSource frames = video.get()) {
            for (int index : shown) {
                RgbImage frame = frames.read(index);
                for (Keyed track : batch) {
                    List<ObjectCrop> own = crops.computeIfAbsent(track, none -> new ArrayList<>());
                    TrackMask.at(track.views(), index).ifPresent(view -> own.add(ObjectCrop.of(frame, view.mask())));
                }
                progress.finished(0);
            }
        }
        return crops;
    }

    /** The stored embeddings, in the order of the tracks. */
    public List<Embedding> read() {
        List<Embedding> embeddings = new ArrayList<>();
        for (List<ArtifactRef> some : Lists.partition(stored(), LOOKED_UP)) {
            store.prefetch(some);
            some.forEach(track -> embeddings.add(StoredJson.read(store, track, Embedding.class)));
        }
        return embeddings;
    }

    /** Where each lies, in the order of the tracks. */
    List<ArtifactRef> stored() {
        List<ArtifactRef> stored = new ArrayList<>();
        for (List<Keyed> some : Lists.partition(tracks, LOOKED_UP)) {
            Map<String, ArtifactRef> found = lookUp(some);
            for (Keyed track : some) {
                ArtifactRef embedding = found.get(track.key().hex());
                stored.add(embedding == null ? StoredJson.require(store, track.key()) : embedding);
            }
        }
        return stored;
    }
}
