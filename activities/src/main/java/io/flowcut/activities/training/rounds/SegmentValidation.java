package io.flowcut.activities.training.rounds;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.TrackBuilder;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.Example;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Validation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compares a model with the labels of a dataset's validation segments by YouTube-VIS AP, with each segment as a video. Of
 * many segments it takes some, evenly spread. A model without masks is compared with the boxes of the labels.
 */
public record SegmentValidation(ValidationVideos videos, Storage storage, int most) {

    private static final Motion STILL = new Motion(FlowPair.NONE, Homography.IDENTITY);

    /** Neither links nor drops tracks: average precision needs the doubtful ones as well. */
    private static final MatchingConfig ALL_TRACKS = new MatchingConfig(1, MatchingConfig.DEFAULT.minIou(), 0, 1, 0, 0);

    /**
     * Scores a model; the result has no metrics where no segment with an object is left. Step, time and samples are left to the caller.
     *
     * @param minScore score of an object that counts as found
     * @param samples is offered every segment that is looked at
     * @param alive called after each segment; what it throws ends the work
     * @throws FlowCutException of type BadInput when the dataset has nothing to validate on
     */
    public Validation process(ScoredModel model, double minScore, ValidationSamples samples, Runnable alive) {
        List<Example> segments = Example.spread(videos.segments(), most);
        int count = segments.size();
        int scored = 0;
        boolean hasObjects = false;
        ValidationScores clips = new ValidationScores(model.classes());
        try (ScoredModel.Loaded loaded = model.open().apply(storage)) {
            for (int i = 0; i < count; i++) {
                Example segment = segments.get(i);
                DatasetVideo video = segment.video();
                Optional<List<List<FrameObject>>> clip =
                        videos.unreadable().tryReading(video, () -> loaded.predict(segment, minScore));
                if (clip.isEmpty()) {
                    continue;
                }
                List<Track> tracks = tracks(clip.get(), video.width(), video.height());
                Rle ignored = video.ignored();
                if (ignored != null) {
                    // Where nobody looked, a prediction is neither right nor wrong.
                    tracks.removeIf(track ->
                            track.masks().stream().allMatch(mask -> mask.mask().liesMostlyIn(ignored)));
                }
                // It reads the video itself, where the clip may have come from the scratch folder.
                int number = i;
                var _ = videos.unreadable().tryReading(video, () -> {
                    samples.offer(number, count, segment, tracks);
                    return number;
                });
                List<Track> truth = ComputedList.of(segment.flattened().objects(), object -> object.asTrack(1));
                clips.add(
                        segment.frames().size(),
                        model.masks() ? List.copyOf(truth) : boxes(truth),
                        model.masks() ? tracks : boxes(tracks));
                scored++;
                hasObjects |= !truth.isEmpty();
                alive.run();
            }
        }
        // On background alone, every model has an AP of 0.
        return clips.result(hasObjects ? scored : 0);
    }

    private static List<Track> boxes(List<Track> tracks) {
        return tracks.stream()
                .map(track -> track.with(
                        track.masks().stream().map(SegmentValidation::box).toList()))
                .toList();
    }

    private static TrackMask box(TrackMask mask) {
        Rle pixels = mask.mask();
        return pixels.area() == 0 ? mask : mask.with(Rle.ofBox(pixels.box(), pixels.width(), pixels.height()));
    }

    /** The tracks of one clip, from its frame 0: by the identities that the model gives, or else by overlap. */
    private static List<Track> tracks(List<List<FrameObject>> clip, int width, int height) {
        TrackBuilder overlapping = new TrackBuilder(ALL_TRACKS, TrackingRules.EVERY_FRAME, MaskSpill.temporary());
        Map<Integer, List<TrackMask>> identified = new TreeMap<>();
        for (int t = 0; t < clip.size(); t++) {
            List<FrameObject> unknown = new ArrayList<>();
            for (FrameObject object : clip.get(t)) {
                if (object.identity() == null) {
                    unknown.add(new FrameObject(object.mask(), object.score()).with(null, object.category(), null));
                } else {
                    identified
                            .computeIfAbsent(object.identity().number(), none -> new ArrayList<>())
                            .add(new TrackMask(t, object.mask(), object.score()));
                }
            }
            overlapping.add(new FrameObjects(t, width, height, unknown), STILL);
        }
        List<Track> tracks = new ArrayList<>(overlapping.finish());
        for (List<TrackMask> masks : identified.values()) {
            tracks.add(new Track(tracks.size() + 1, masks.get(0).score(), masks));
        }
        return tracks;
    }
}
