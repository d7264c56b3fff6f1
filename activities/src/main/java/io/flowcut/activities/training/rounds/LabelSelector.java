package io.flowcut.activities.training.rounds;

import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.MaskSpill;
import io.flowcut.activities.matching.Segment;
import io.flowcut.activities.matching.SegmentBuilder;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackClass;
import io.flowcut.activities.matching.TrackMask;
import io.flowcut.activities.matching.VideoTracks;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.prediction.VideoPredictor;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.JsonLines;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.storage.StoredJson;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Predicts the training videos of a dataset and selects the tracks that become the next labels: those of at least
 * {@code rounds.minConfidence} that agree with the present labels by at least {@code minAgreement}. A track that
 * passes becomes the label of all its frames, even where the present labels miss the object. Labels with score 1 are true, such as
 * those that people checked: they stay in every round.
 */
public final class LabelSelector {
    /** To be raised when other tracks are selected from the same predictions. */
    private static final int VERSION = 7;

    private final InstanceModel model;
    private final ArtifactStore store;
    private final LabelledVideos videos;
    private final PredictionConfig prediction;
    private final RoundsConfig rounds;

    public LabelSelector(InstanceModel model, Storage storage, PredictionConfig prediction, RoundsConfig rounds) {
        this.model = model;
        this.store = storage.artifacts();
        videos = new LabelledVideos(storage);
        this.prediction = prediction;
        this.rounds = rounds;
    }

    /**
     * What was selected of a video.
     *
     * @param segments the segments of the selected tracks, in the store
     * @param unsure tracks that were not sure enough
     * @param disagreeing tracks that agreed too little with the labels
     */
    record Selection(ArtifactRef segments, int segmentCount, int tracks, int unsure, int disagreeing) {}

    /** The classes that selected tracks may have: those of true labels, and those that the model gives. */
    List<String> classes(AssembledDataset dataset) {
        return Stream.concat(dataset.train().classes().stream(), model.summary().classes().stream())
                .distinct()
                .toList();
    }

    /** Selects from every training video that has labels, in the order of the dataset. */
    Map<DatasetVideo, Selection> select(AssembledDataset dataset, Runnable alive) {
        DatasetSide train = dataset.train();
        Map<String, List<Integer>> byVideo = new LinkedHashMap<>();
        for (int index = 0; index < train.size(); index++) {
            byVideo.computeIfAbsent(train.origin(index).videoId(), name -> new ArrayList<>())
                    .add(index);
        }
        Map<DatasetVideo, Selection> selections = new LinkedHashMap<>();
        for (DatasetVideo video : dataset.videos().values()) {
            List<Integer> segments = byVideo.getOrDefault(video.name(), List.of());
            if (!segments.isEmpty()) {
                selections.put(video, select(dataset, train, video, segments, alive));
                alive.run();
            }
        }
        return selections;
    }

    private Selection select(
            AssembledDataset dataset, DatasetSide train, DatasetVideo video, List<Integer> segments, Runnable alive) {
        String key = StepKey.of("round-labels", VERSION)
                .input(dataset.digest())
                .input(video.name())
                .input(video.digest())
                .input(model.summary().digest())
                .config(prediction)
                .config(rounds)
                .hex();
        Optional<Selection> known = StoredJson.find(store, key, Selection.class);
        if (known.isPresent()) {
            return known.get();
        }
        if (video.annotated()) {
            return unchanged(train, segments);
        }
        TrackAgreement labels = new TrackAgreement();
        TrueTracks sure = new TrueTracks();
        for (int index : segments) {
            Segment segment = train.segment(index).segment();
            labels.add(segment);
            sure.add(segment);
        }
        VideoInfo info = videos.info(video);
        View view = View.of(info, store);
        VideoTracks predicted = new VideoPredictor(model, videos::open, prediction).process(info.view(), alive);
        List<Track> kept = sure.tracks();
        int unsure = 0;
        int disagreeing = 0;
        for (Track track : predicted.tracks().stream()
                .flatMap(found -> found.inWhole(view, 0, MaskSpill.temporary()).stream())
                .toList()) {
            if (sure.has(track)) {
                continue;
            }
            if (track.score() < rounds.minConfidence()) {
                unsure++;
            } else if (labels.of(track) < rounds.minAgreement()) {
                disagreeing++;
            } else {
                kept.add(new Track(kept.size() + 1, track.score(), track.masks(), track.named()));
            }
        }
        VideoTracks selected = new VideoTracks(video.name(), video.frames(), video.width(), video.height(), kept);
        try (JsonLines writer = new JsonLines(store)) {
            SegmentBuilder.build(selected, view, List.of(0), MatchingConfig.DEFAULT, writer::write);
            int count = writer.count();
            Selection selection = new Selection(writer.commit(), count, kept.size(), unsure, disagreeing);
            StoredJson.keep(store, key, selection);
            return selection;
        }
    }

    /** An annotated dataset has all its objects, so a model can only add mistakes. */
    private Selection unchanged(DatasetSide train, List<Integer> segments) {
        TrueTracks tracks = new TrueTracks();
        try (JsonLines writer = new JsonLines(store)) {
            for (int index : segments) {
                Segment segment = train.segment(index).segment();
                tracks.add(segment);
                writer.write(segment);
            }
            return new Selection(
                    writer.commit(), segments.size(), tracks.tracks().size(), 0, 0);
        }
    }

    /** The true tracks of a video, put together again from its segments: a mask belongs to one track. */
    private static final class TrueTracks {
        private static final double SAME_OBJECT = 0.5;

        private record Place(int frame, Rle mask) {}

        private final Map<Place, NavigableMap<Integer, Rle>> trackOf = new HashMap<>();
        private final Map<Rle, String> classes = new HashMap<>();
        private final TrackAgreement masks = new TrackAgreement();

        void add(Segment segment) {
            List<Segment.SegmentObject> objects = segment.objects().stream()
                    .filter(Segment.SegmentObject::isTrue)
                    .toList();
            for (Segment.SegmentObject object : objects) {
                NavigableMap<Integer, Rle> track = new TreeMap<>();
                for (int t = 0; t < object.masks().size(); t++) {
                    int frame = segment.frames().get(t);
                    Rle mask = object.masks().get(t);
                    classes.put(mask, object.className());
                    track.putAll(trackOf.getOrDefault(new Place(frame, mask), new TreeMap<>(Map.of(frame, mask))));
                }
                track.forEach((frame, mask) -> trackOf.put(new Place(frame, mask), track));
            }
            if (!objects.isEmpty()) {
                masks.add(new Segment(segment.frames(), objects));
            }
        }

        List<Track> tracks() {
            Set<NavigableMap<Integer, Rle>> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
            List<Track> tracks = new ArrayList<>();
            trackOf.entrySet().stream()
                    .sorted(Comparator.comparing((Map.Entry<Place, NavigableMap<Integer, Rle>> entry) ->
                                    entry.getKey().frame())
                            .thenComparing(entry -> entry.getKey().mask().compressed()))
                    .filter(entry -> distinct.add(entry.getValue()))
                    .forEach(entry -> tracks.add(new Track(
                            tracks.size() + 1,
                            1,
                            entry.getValue().entrySet().stream()
                                    .map(mask -> new TrackMask(mask.getKey(), mask.getValue(), 1))
                                    .toList(),
                            new TrackClass(classes.getOrDefault(entry.getKey().mask(), ClassNames.NONE), null))));
            return tracks;
        }

        /** Whether a track shows one of these objects. */
        boolean has(Track track) {
            return masks.of(track) >= SAME_OBJECT;
        }
    }

    /** The labels of a video, and how well tracks agree with them. */
    static final class TrackAgreement {
        private final Map<Integer, Set<Rle>> labels = new HashMap<>();

        /** Adds the labels of a segment; a mask that several segments hold counts once. */
        void add(Segment segment) {
            for (Segment.SegmentObject object : segment.objects()) {
                for (int t = 0; t < object.masks().size(); t++) {
                    labels.computeIfAbsent(segment.frames().get(t), frame -> new LinkedHashSet<>())
                            .add(object.masks().get(t));
                }
            }
        }

        /**
         * Mean, over the frames of a track that have labels, of the IoU with the label that fits best.
         *
         * @return in [0, 1]; 0 where the track has no frame with labels
         */
        double of(Track track) {
            double sum = 0;
            int frames = 0;
            for (TrackMask mask : track.masks()) {
                Set<Rle> inFrame = labels.getOrDefault(mask.frame(), Set.of());
                if (!inFrame.isEmpty()) {
                    double best = 0;
                    for (Rle label : inFrame) {
                        best = Math.max(best, mask.mask().iou(label));
                    }
                    sum += best;
                    frames++;
                }
            }
            return frames == 0 ? 0 : sum / frames;
        }
    }
}
