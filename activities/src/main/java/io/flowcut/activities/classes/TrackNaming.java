package io.flowcut.activities.classes;

import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.doubts.Doubts;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.Lineage;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives the tracks of a video their classes from stored embeddings, and leaves out those that have none. It runs no network. */
public record TrackNaming(ArtifactStore store, PipelineConfig config, StepProgress progress) {

    private static final String STEP = "classes";

    /** To be raised when the same embeddings give other names. */
    private static final int VERSION = 1;

    /** What is added to the key for each artifact of a result. */
    private static final List<String> PARTS = List.of(".tracks", ".segments", ".embeddings");

    /** What is stored under the step's key. */
    private record Named(
            ArtifactRef tracks,
            ArtifactRef segments,
            int masks,
            int trackCount,
            int segmentCount,
            ArtifactRef embeddings,
            int leftOut) {}

    /**
     * Names the tracks by text or by example. Tracks that are to be clustered all stay, without a name so far.
     *
     * @throws FlowCutException of type LostArtifact when an embedding is not stored
     */
    public VideoResult process(VideoResult video, Encoder encoder) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            ClassEmbeddings classes = new ClassEmbeddings(store, config.classes(), encoder);
            TrackEmbeddings tracks = new TrackEmbeddings(store, video, encoder, progress);
            List<ArtifactRef> sources = new ArrayList<>(List.of(video.tracks(), classes.definitions()));
            sources.addAll(classes.stored());
            sources.addAll(tracks.stored());
            Sha256 digest = new Sha256();
            sources.forEach(artifact -> digest.text(artifact.sha256()));
            StepKey plain = key(STEP, video)
                    .input(digest.hex())
                    .input("at least " + config.classes().minSimilarity() + ", keep " + keepsUnnamed());
            StepKey key = config.method().keepsClasses() || keepsIds()
                    ? plain.input("keep classes " + config.method().keepsClasses() + ", ids " + keepsIds())
                    : plain;
            Optional<ArtifactRef> known = find(key);
            ArtifactRef named = known.orElseGet(() -> compute(key, video, tracks.read(), classes.classifier()));
            ModelUse model = encoder.model();
            return result(video, named, model.name(), encoder.identity(), classes.definitions(), sources)
                    .after(stats(STEP, video, known, time).with(List.of(model)));
        }
    }

    /** Names each track of a video that went through {@link #process} after the nearest centre. */
    VideoResult cluster(VideoResult video, Classifier centres, ArtifactRef storedCentres) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            Naming before = video.naming().orElseThrow();
            StepKey key = key("clusters", video).input(before.embeddings()).input(storedCentres);
            Optional<ArtifactRef> known = find(key);
            ArtifactRef named = known.orElseGet(
                    () -> compute(key, video, JsonLines.read(store, before.embeddings(), Embedding.class), centres));
            return result(
                            video,
                            named,
                            before.model(),
                            before.encoder(),
                            before.classes(),
                            List.of(before.sources(), storedCentres))
                    .after(stats(key.step(), video, known, time));
        }
    }

    private boolean keepsIds() {
        return config.prompts().given();
    }

    private boolean keepsUnnamed() {
        return config.classes().keepUnnamed() || config.classes().clusters() > 0;
    }

    private StepKey key(String step, VideoResult video) {
        // Segments depend on the repeated frames and the shots as well.
        return StepKey.of(step, VERSION)
                .input(video.tracks())
                .input(video.info().view().digest())
                .input(video.shots().toString())
                .config(config.matching());
    }

    /** The stored result, unless a part of it was lost. */
    private Optional<ArtifactRef> find(StepKey key) {
        return store.find(key.hex()).filter(any -> PARTS.stream().allMatch(part -> store.has(key.hex() + part)));
    }

    private ArtifactRef compute(StepKey key, VideoResult video, List<Embedding> embeddings, Classifier classifier) {
        List<Track> found = tracksOf(video);
        List<Track> tracks = new ArrayList<>();
        List<Embedding> kept = new ArrayList<>();
        for (int i = 0; i < found.size(); i++) {
            Track track = found.get(i);
            Embedding embedding = embeddings.get(i);
            Optional<TrackClass> named = Optional.ofNullable(track.named())
                    .filter(given -> config.method().keepsClasses())
                    .or(() -> classifier.classify(embedding));
            if (named.isPresent() || keepsUnnamed()) {
                // Ids stay consecutive, since a palette PNG has room for few.
                int id = keepsIds() ? track.id() : tracks.size() + 1;
                tracks.add(new Track(id, track.score(), track.masks(), named.orElse(null)));
                kept.add(embedding);
            }
        }
        VideoResult replaced = VideoTracks.replace(
                store, video, Lineage.carry(tracks, List.of(found)), config.matching(), Optional.empty());
        ArtifactRef stored = JsonLines.store(store, kept);
        List<ArtifactRef> parts = List.of(replaced.tracks(), replaced.segments(), stored);
        for (int i = 0; i < parts.size(); i++) {
            store.link(key.hex() + PARTS.get(i), parts.get(i));
        }
        int masks = replaced.maskCount();
        int leftOut = found.size() - tracks.size();
        Named named = new Named(
                replaced.tracks(), replaced.segments(), masks, tracks.size(), replaced.segmentCount(), stored, leftOut);
        return StoredJson.keep(store, key.hex(), named);
    }

    private VideoResult result(
            VideoResult video,
            ArtifactRef stored,
            String model,
            String encoder,
            ArtifactRef classes,
            List<ArtifactRef> sources) {
        Named named = StoredJson.read(store, stored, Named.class);
        ArtifactRef kept = StoredJson.write(
                store, Stream.concat(sources.stream(), Stream.of(stored)).toList());
        Optional<Naming> naming = Optional.of(
                new Naming(model, classes, named.embeddings(), kept, named.leftOut(), Optional.empty(), encoder));
        VideoResult result = video.with(
                named.tracks(), named.segments(), named.masks(), named.trackCount(), named.segmentCount(), naming);
        if (named.leftOut() == 0 || video.info().doubts().isEmpty()) {
            return result;
        }
        // The doubtful tracks may be those that are none of the classes.
        return result.withDoubts(Doubts.afterChange(video.info(), tracksOf(video), tracksOf(result), store));
    }

    private List<Track> tracksOf(VideoResult video) {
        return VideoTracks.read(store, video, MaskSpill.beside(store, progress)).tracks();
    }

    private static StepStats stats(String step, VideoResult video, Optional<ArtifactRef> known, SharedTime.Share time) {
        int frames = video.info().view().frames();
        int reused = known.isPresent() ? frames : 0;
        return new StepStats(step, frames - reused, reused, time.seconds());
    }
}
