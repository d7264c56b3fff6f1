package io.flowcut.activities.segment.sam;

import com.google.common.collect.Maps;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Refines the tracks of a shot with SAM. Where objects are few, it {@linkplain ShotTracker follows} each by its memory, which also divides, joins and
 * extends tracks. All masks that this does not account for are {@linkplain BoxRefinement segmented in their boxes}.
 */
public final class ShotMasks {
    /** Memory for the crops that are kept as SAM sees them, so that further objects need not encode them again. */
    private static final long CROPS_BYTES = 190L << 20;

    /** Memory for the masks of a shot, and for the images that are decoded at a time. */
    private static final long MASKS_BYTES = 60L << 20;

    /** The mean number of objects in a frame up to which they are followed. */
    private static final double FEW = 4;

    /** The score of a track that stands out in a crowd. */
    private static final double SURE = 0.6;

    /** Share of a given mask, or of an object, that they have in common when the object takes its place. */
    private static final double REPLACED = 0.3;

    /** The mean IoU from which two tracks show the same object. */
    private static final double SAME = 0.5;

    /** The mean IoU with SAM's masks from which those of an individual stay as they are. */
    private static final double GOOD = 0.75;

    /** The share of an individual's frames in which SAM's memory has to stay with it. */
    private static final double STAYING = 0.85;

    private final Shot shot;
    private final Budget budget;

    ShotMasks(Shot shot, Segmenter segmenter) {
        this.shot = shot;
        budget = new Budget(segmenter, shot.frames());
    }

    /** The host's memory that a shot takes beside its images. A GPU holds the crops and the memories itself. */
    public static long bytes(ComputeDevice device) {
        return MASKS_BYTES + (device.isGpu() ? 0 : CROPS_BYTES + SamSegmenter.MEMORIES_BYTES);
    }

    /**
     * No pixel is in two of the tracks.
     *
     * @param images is called by several threads at a time
     * @param alive run before each question; may throw to end the work
     */
    public static List<RefinedTrack> of(
            Shot shot, IntFunction<RgbImage> images, Model<Sam> sam, SamQuality quality, Runnable alive) {
        try (SamSegmenter segmenter = new SamSegmenter(sam, quality, quality::cropSide, images, CROPS_BYTES, alive)) {
            return new ShotMasks(shot, segmenter).process();
        }
    }

    List<RefinedTrack> process() {
        List<Track> given = shot.given().tracks();
        return disjoint(shot.given().identified() ? withGivenIdentities(given) : withOwnIdentities(given));
    }

    private List<RefinedTrack> withOwnIdentities(List<Track> given) {
        List<Track> followed = new ArrayList<>(follow(worthFollowing(given)));
        MasksByFrame<Track> taken = new MasksByFrame<>(followed, Track::masks);
        List<Track> left = new ArrayList<>();
        for (Track track : given) {
            List<TrackMask> rest = track.masks().stream()
                    .filter(own ->
                            taken.at(own.frame()).stream().noneMatch(seen -> replaces(seen.pixels(), own.mask())))
                    .toList();
            Optional<Track> same = followed.stream()
                    .filter(object -> meanIou(object, track) >= SAME)
                    .findFirst();
            if (same.isPresent()) {
                // Where SAM has lost the object, the track still has it.
                followed.set(
                        followed.indexOf(same.get()),
                        same.get().with(merged(same.get().masks(), rest)));
            } else if (2 * rest.size() > track.masks().size()) {
                left.add(track.with(rest));
            }
        }
        return Stream.concat(
                        followed.stream().map(track -> new RefinedTrack(track, /* followed= */ true)),
                        unfollowed(new BoxRefinement(budget, shot, left, followed).process()))
                .toList();
    }

    /** Such tracks have a sharp mask in every frame, which is better than an interpolated one. Only those that SAM sees differently are refined. */
    private List<RefinedTrack> withGivenIdentities(List<Track> given) {
        double[] agreement = new BoxRefinement(budget, shot, given, List.of()).agreement();
        List<Track> finished = new ArrayList<>();
        List<Track> poor = new ArrayList<>();
        for (int i = 0; i < given.size(); i++) {
            (agreement[i] >= GOOD ? finished : poor).add(given.get(i));
        }
        List<Track> objects = perFrame(given) <= FEW ? follow(poor) : List.of();
        List<Track> left = new ArrayList<>();
        for (Track track : poor) {
            objects.stream()
                    .filter(object -> object.id() == track.id())
                    .flatMap(object -> alongside(object, track).stream())
                    .findFirst()
                    .ifPresentOrElse(finished::add, () -> left.add(track));
        }
        finished.addAll(new BoxRefinement(budget, shot, left, finished).process());
        return unfollowed(finished).toList();
    }

    /** A track with the masks of a followed object, unless that has strayed from it. */
    private static Optional<Track> alongside(Track object, Track track) {
        FrameRange span = track.span();
        List<TrackMask> near = object.masks().stream()
                .filter(mask -> span.first() <= mask.frame() && mask.frame() < span.end())
                .filter(mask -> TrackMask.at(track.masks(), mask.frame())
                        .map(own -> !own.hasDoubt() && replaces(mask.mask(), own.mask()))
                        .orElse(true))
                .toList();
        return near.size() >= STAYING * span.size()
                ? Optional.of(track.with(merged(near, track.masks())))
                : Optional.empty();
    }

    private static Stream<RefinedTrack> unfollowed(List<Track> tracks) {
        return tracks.stream().map(track -> new RefinedTrack(track, /* followed= */ false));
    }

    /** All tracks where these are few, or else the subjects in front of a crowd. */
    private List<Track> worthFollowing(List<Track> tracks) {
        if (perFrame(tracks) <= FEW) {
            return tracks;
        }
        List<Track> sure =
                tracks.stream().filter(track -> track.score() >= SURE).toList();
        return perFrame(sure) <= FEW / 2 ? sure : List.of();
    }

    private double perFrame(List<Track> tracks) {
        return tracks.stream().mapToDouble(track -> track.masks().size()).sum() / shot.frames();
    }

    private List<Track> follow(List<Track> tracks) {
        return new ShotTracker(budget, shot)
                .process(tracks).stream().map(this::filled).toList();
    }

    /** Over the frames that both have. */
    private static double meanIou(Track one, Track other) {
        return one.masks().stream()
                .flatMap(own ->
                        TrackMask.at(other.masks(), own.frame())
                                .map(mask -> mask.mask().iou(own.mask()))
                                .stream())
                .mapToDouble(Double::doubleValue)
                .average()
                .orElse(0);
    }

    private static List<TrackMask> merged(List<TrackMask> preferred, List<TrackMask> others) {
        Map<Integer, TrackMask> byFrame = new TreeMap<>();
        Stream.concat(preferred.stream(), others.stream()).forEach(mask -> byFrame.putIfAbsent(mask.frame(), mask));
        return List.copyOf(byFrame.values());
    }

    private Track filled(TrackedObject object) {
        List<TrackMask> masks = new ArrayList<>();
        shot.interpolate(Maps.transformValues(object.masks(), SamMask::mask))
                .forEach((frame, mask) -> masks.add(new TrackMask(frame, mask, Math.sqrt(object.score()))));
        return object.prompt().track().with(masks).scored(object.score());
    }

    private static boolean replaces(Rle segmented, Rle mask) {
        return Rle.intersection(segmented, mask) > REPLACED * Math.min(segmented.area(), mask.area());
    }

    /** A pixel goes to the first track that has it. A mask of which little is left was a second sight of the same object. */
    private static List<RefinedTrack> disjoint(List<RefinedTrack> tracks) {
        Map<Integer, Rle> taken = new HashMap<>();
        List<RefinedTrack> all = new ArrayList<>();
        for (RefinedTrack one : tracks) {
            List<TrackMask> visible = new ArrayList<>();
            for (TrackMask mask : one.track().masks()) {
                Rle own = Optional.ofNullable(taken.get(mask.frame()))
                        .map(mask.mask()::without)
                        .orElse(mask.mask());
                if (own.area() > REPLACED * mask.mask().area()) {
                    visible.add(mask.with(own));
                    taken.merge(mask.frame(), own, Rle::or);
                }
            }
            if (!visible.isEmpty()) {
                all.add(new RefinedTrack(one.track().with(visible), one.followed()));
            }
        }
        return all;
    }
}
