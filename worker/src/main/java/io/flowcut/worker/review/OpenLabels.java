package io.flowcut.worker.review;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.CompleteFrames;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.corrections.Sample;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.worker.comparison.ComparedTracks;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.dataset.ClassCounts;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The labels of an output folder with their corrections, as they are stored now. When somebody else changes them, they are read again.
 * Thread-safe; whoever needs several calls to see the same state holds this object's monitor.
 */
final class OpenLabels {
    /** Videos whose masks stay in memory, as long as there is room. */
    private static final int OPEN = 4;

    final Output output;
    final Storage storage;
    private final ClassKeys keys;
    private Loaded loaded;

    /** Counts changes, so that a page can ask for those after its own state. */
    private long version = 1;

    private long revisions;

    /** One reading of the folder. */
    private final class Loaded {
        // Taken first, so that a change during the reading is noticed later.
        final Stamps stamps = new Stamps(storage.files(), output.root());
        final OutputSnapshot snapshot = output.snapshot();
        final Map<String, VideoResult> videos = new Outcomes(storage.artifacts()).byId(snapshot.found());
        final List<String> classes = videos.values().stream()
                .flatMap(video -> video.naming().map(Naming::classes).stream())
                .distinct()
                .flatMap(list -> ClassDefinitions.read(storage.artifacts(), list).names().stream())
                .distinct()
                .toList();
        final CheckedTracks checked = snapshot.corrections();
        final CompleteFrames complete = new CompleteFrames(storage.files(), output.root(), storage.artifacts());
        final ComparedTracks compared = new ComparedTracks(storage.files(), output.root(), videos);
        final long sinceVersion = version;
        final Map<String, Versioned> cards = new LinkedHashMap<>();
        final Set<String> withoutCard = new LinkedHashSet<>(videos.keySet());
        final Cache<String, OpenVideo> open =
                Caffeine.newBuilder().maximumSize(OPEN).softValues().build();

        Checked of(VideoInfo video) {
            return new Checked(checked.of(video), complete.of(video));
        }

        OpenVideo open(VideoResult video, List<Track> found, Checked said) {
            Provenance by = video.origin()
                    .map(origin -> Provenance.of(origin.labelledBy()))
                    .orElse(snapshot.summary().labelledBy());
            return OpenVideo.of(video, found, by.has(Provenance.Source.TRAINED_MODEL), said, storage.artifacts());
        }
    }

    /** What people said about a video. */
    record Checked(Corrections corrections, List<FrameRange> complete) {}

    private record Versioned(VideoCard card, long version) {}

    /**
     * What has changed after some version.
     *
     * @param whole whether the earlier cards are void
     * @param unread videos whose cards are still to come
     * @param keys as {@link ClassKeys} has them
     * @param compared as {@link ComparedTracks#change} says it
     */
    record Changes(
            long version,
            boolean whole,
            List<VideoCard> videos,
            int unread,
            List<String> classes,
            List<String> keys,
            String compared) {}

    /** @throws FlowCutException of type BadInput when the folder is no output of a labelling, or its artifacts are missing */
    OpenLabels(Output output, Storage storage) {
        this.output = output;
        this.storage = storage;
        keys = new ClassKeys(
                storage.files(), output.root().resolve(OutputNames.REVIEW).resolve("keys.txt"));
        loaded = new Loaded();
    }

    /** Reads the folder again if somebody else has changed it. */
    synchronized void refresh() {
        if (loaded.stamps.haveChanged()) {
            version++;
            revisions++;
            loaded = new Loaded();
        }
    }

    /** The version that was read last. The commits of this review have the same videos. */
    synchronized OutputSnapshot snapshot() {
        return loaded.snapshot;
    }

    /** How often the labels or their corrections have changed, by an edit here or by somebody else. */
    synchronized long revisions() {
        return revisions;
    }

    /** The stamps of the present reading; to be used under this object's monitor. */
    synchronized Stamps stamps() {
        return loaded.stamps;
    }

    /** The classes of the run, then those that people gave. */
    synchronized List<String> classes() {
        return Stream.concat(loaded.classes.stream(), loaded.checked.classes().stream())
                .filter(name -> !name.equals(Corrections.OBJECT))
                .distinct()
                .toList();
    }

    /** The classes that deserve a key. A detector knows far more than there are keys, so then those with most tracks come first. */
    private List<String> keyed() {
        List<String> all = new ArrayList<>(classes());
        if (all.size() > ClassKeys.KEYS) {
            Map<String, Long> tracks = Optional.ofNullable(
                            loaded.snapshot.summary().classes())
                    .map(ClassCounts::tracks)
                    .orElse(Map.of());
            List<String> given = loaded.checked.classes();
            all.removeIf(name -> tracks.getOrDefault(name, 0L) <= 0 && !given.contains(name));
            all.sort(Comparator.comparingLong(name -> -tracks.getOrDefault(name, 0L)));
        }
        return all;
    }

    /** Makes the card of one more video, without keeping requests waiting; false when all have one. */
    boolean readNext() {
        Loaded reading;
        VideoResult video;
        Checked checked;
        synchronized (this) {
            reading = loaded;
            if (reading.withoutCard.isEmpty()) {
                return false;
            }
            video = result(reading.withoutCard.iterator().next());
            checked = reading.of(video.info());
        }
        VideoCard card = VideoCard.of(reading.open(video, found(video), checked), reading.compared);
        synchronized (this) {
            if (reading.withoutCard.remove(card.id())) {
                reading.cards.put(card.id(), new Versioned(card, ++version));
            }
        }
        return true;
    }

    synchronized Changes after(long known) {
        boolean whole = known < loaded.sinceVersion;
        List<VideoCard> changed = loaded.cards.values().stream()
                .filter(card -> whole || card.version() > known)
                .map(Versioned::card)
                .toList();
        int unread = loaded.withoutCard.size();
        return new Changes(version, whole, changed, unread, classes(), keys.of(keyed()), loaded.compared.change());
    }

    synchronized VideoCard card(String id) {
        return Optional.ofNullable(loaded.cards.get(id)).map(Versioned::card).orElseGet(() -> note(video(id)));
    }

    synchronized OpenVideo video(String id) {
        VideoResult video = result(id);
        return loaded.open.get(id, key -> loaded.open(video, found(video), loaded.of(video.info())));
    }

    synchronized Optional<LabelledFrames> labelled(String id) {
        return Optional.ofNullable(loaded.videos.get(id))
                .map(video -> video.info().labelled());
    }

    /** The videos before any correction. */
    synchronized Collection<VideoResult> results() {
        return loaded.videos.values();
    }

    synchronized Optional<Sample> sample() {
        return Sample.read(storage.files(), output.root(), loaded.videos.values());
    }

    synchronized void save(Sample sample) {
        sample.write(storage.files(), output.root());
        loaded.stamps.watch(OutputNames.CHECKED);
    }

    private VideoResult result(String id) {
        return Optional.ofNullable(loaded.videos.get(id))
                .orElseThrow(() -> FlowCutException.badInput(id, "the labels have no such video"));
    }

    private List<Track> found(VideoResult video) {
        return VideoTracks.read(storage.artifacts(), video).tracks();
    }

    /**
     * Stores corrections, which also hold for the copies of their videos and may reach into other parts of them.
     *
     * @param edited no two are copies
     */
    synchronized void save(Map<VideoInfo, Checked> edited) {
        revisions++;
        keys.keep(keyed());
        // If the writing fails, the folder is read again: what was put must not be written with a later edit.
        loaded.stamps.distrust(OutputNames.CHECKED);
        Map<VideoInfo, Corrections> corrections = new LinkedHashMap<>();
        edited.forEach((video, one) -> corrections.put(video, one.corrections()));
        loaded.checked.put(corrections);
        loaded.checked.write();
        edited.forEach((video, one) -> loaded.complete.put(video, one.complete()));
        Set<String> digests = edited.keySet().stream().map(VideoInfo::digest).collect(Collectors.toSet());
        loaded.videos.forEach((id, video) -> {
            if (digests.contains(video.info().digest())) {
                OpenVideo before = loaded.open.getIfPresent(id);
                if (before != null) {
                    loaded.open.put(id, loaded.open(video, before.found(), loaded.of(video.info())));
                }
                note(video(id));
            }
        });
        loaded.stamps.watch(OutputNames.CHECKED);
    }

    private VideoCard note(OpenVideo video) {
        VideoCard card = VideoCard.of(video, loaded.compared);
        loaded.cards.put(card.id(), new Versioned(card, ++version));
        loaded.withoutCard.remove(card.id());
        return card;
    }
}
