package io.flowcut.activities.classes;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multiset;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.classes.Classifier.Prototype;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FramesOrGrey;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the centres of a collection's clusters with another network than the one that fitted them. Each new centre is the mean embedding of a
 * sample of its cluster's tracks, so the clusters keep their meaning.
 */
final class CentreMigration {
    private static final Logger LOG = LoggerFactory.getLogger(CentreMigration.class);

    /** The most tracks of a cluster that are embedded, in all videos and in one. */
    private static final int TRACKS = 50;

    private static final int TRACKS_PER_VIDEO = 10;

    private final ArtifactStore store;
    private final Encoder encoder;
    private final Function<VideoInfo, FrameSource> videos;
    private final StepProgress progress;
    private final ListMultimap<String, Embedding> members = ArrayListMultimap.create();

    /** The clusters that have tracks, even if their videos cannot be read. */
    private final Set<String> inUse = new HashSet<>();

    CentreMigration(
            ArtifactStore store, Encoder encoder, Function<VideoInfo, FrameSource> videos, StepProgress progress) {
        this.store = store;
        this.encoder = encoder;
        this.videos = videos;
        this.progress = progress;
    }

    /** Samples the tracks of a clustered video, unless its file has expired or the store has lost them. */
    void add(VideoResult video) {
        try {
            sample(video);
        } catch (FlowCutException e) {
            if (!FramesOrGrey.isUnreadable(e)) {
                e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            }
            LOG.info("the centres of the clusters are computed without {}", e.getMessage());
        }
    }

    private void sample(VideoResult video) {
        List<String> names = new ArrayList<>();
        List<List<TrackMask>> views = new ArrayList<>();
        Multiset<String> taken = HashMultiset.create();
        VideoTracks.forEach(store, video, progress, track -> {
            String name = track.className();
            inUse.add(name);
            if (taken.count(name)
                    < Math.min(TRACKS_PER_VIDEO, TRACKS - members.get(name).size())) {
                taken.add(name);
                names.add(name);
                views.add(TrackEmbeddings.views(track.masks()));
            }
        });
        TrackEmbeddings tracks = new TrackEmbeddings(store, video.info(), views, encoder);
        tracks.compute(() -> videos.apply(video.info()), progress);
        List<Embedding> embeddings = tracks.read();
        for (int i = 0; i < names.size(); i++) {
            members.put(names.get(i), embeddings.get(i));
        }
    }

    /** The new centres of those clusters that still have tracks in a readable video. */
    Centres centres(Centres earlier) {
        List<Prototype> centres = new ArrayList<>();
        List<String> lost = new ArrayList<>(earlier.lost());
        for (Prototype centre : earlier.prototypes()) {
            String name = centre.name();
            if (members.containsKey(name)) {
                centres.add(new Prototype(name, true, Embedding.mean(members.get(name))));
            } else if (inUse.isEmpty() || inUse.contains(name)) {
                lost.add(name);
            }
        }
        return new Centres(centres, encoder.identity(), lost);
    }
}
