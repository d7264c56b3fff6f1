package io.flowcut.activities.evaluation;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;

/**
 * The tracks of one video held against its true masks, frame by frame. Two empty masks have an IoU of 1. Void pixels of the
 * truth count for nobody.
 */
public final class TrackEvaluation {
    private final SortedMap<Integer, Tally> objects = new TreeMap<>();
    private final SortedMap<Integer, Tally> tracks = new TreeMap<>();

    /** All objects together, and all tracks. */
    private final Tally anyObject = new Tally();

    private final Tally anyTrack = new Tally();

    /** An object or a track over the frames. */
    private static final class Tally {
        private final BitSet frames = new BitSet();
        private long area;

        /** By the objects that a track meets: the pixels that they share, and their IoU summed over the frames. */
        private final Map<Tally, Long> shared = new HashMap<>();

        private final Map<Tally, Double> ious = new HashMap<>();

        void see(int frame, long pixels) {
            frames.set(frame, pixels > 0);
            area += pixels;
        }

        void meet(Tally object, long both, long ofObject, long own) {
            if (both > 0) {
                shared.merge(object, both, Long::sum);
                ious.merge(object, iou(both, ofObject, own), Double::sum);
            }
        }

        double pixelIou(Tally object) {
            return iou(shared.getOrDefault(object, 0L), object.area, area);
        }
    }

    private int frames;

    /**
     * @param frames number of frames with truth
     * @param bestTrack the one track that fits all objects together best; empty when there is none
     * @param bestTrackIou its mean IoU with them over the frames
     * @param firstTrackIou the same of track 1, which FlowCut ranks first
     * @param allTracksIou the same of all tracks together
     * @param unionIou the IoU of all tracks with all objects, over the pixels of all frames
     * @param objects by label
     * @param tracks by label
     */
    public record Result(
            int frames,
            OptionalInt bestTrack,
            double bestTrackIou,
            double firstTrackIou,
            double allTracksIou,
            double unionIou,
            List<ObjectScore> objects,
            List<TrackScore> tracks) {
        /** Mean J over the objects; 1 when the truth holds none. */
        public double meanJ() {
            double sum = objects.stream().mapToDouble(ObjectScore::meanJ).reduce(0, Double::sum);
            return objects.isEmpty() ? 1 : sum / objects.size();
        }
    }

    /**
     * Region similarity J of one object (Caelles et al., "The 2019 DAVIS Challenge on VOS", arXiv 1905.00737), where tracks
     * are given to objects one to one so that the sum of the means is largest.
     *
     * @param object its label in the truth
     * @param track the track that it was given; empty when there are fewer tracks than objects
     * @param meanJ its mean IoU with that track over the frames
     */
    public record ObjectScore(int object, OptionalInt track, double meanJ) {}

    /**
     * @param iou its best IoU with any object, over the pixels of all frames
     * @param stray whether less than a fifth of its pixels lie on objects
     */
    public record TrackScore(int track, double iou, boolean stray) {}

    /**
     * Evaluates label images whose files are named by frame. Frames without truth do not count. Truth of another
     * size is brought to that of the tracks.
     *
     * @param found the tracks, as {@code flowcut label} writes them
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when a frame with truth has no image of the
     *     tracks, or a file cannot be read
     */
    public static Result of(Path truth, Path found) {
        try (Predictions predictions = new Predictions()) {
            return of(truth, Optional.empty(), predictions.masksOfVideo(found), predictions.pairing());
        }
    }

    /** @param ignored folder of masks of the places that do not count, for some of the frames */
    public static Result of(Path truth, Optional<Path> ignored, Path found, Pairing pairing) {
        MaskFolder trueMasks = new MaskFolder(truth);
        MaskFolder foundMasks = new MaskFolder(found);
        Map<String, String> foundNames =
                pairing.frameNames(Location.of(found).name(), trueMasks.names(), foundMasks.names());
        Optional<MaskFolder> ignoredMasks = ignored.map(MaskFolder::new);
        if (foundNames.isEmpty()) {
            throw badInput(truth, "no file is named as a frame of " + found);
        }
        TrackEvaluation evaluation = new TrackEvaluation();
        FrameSize size = foundMasks.size();
        record Frame(LabelMap truth, LabelMap found) {}
        Function<String, Frame> read = frame -> {
            String tracks = foundNames.get(frame);
            if (tracks == null) {
                throw badInput(
                        found.resolve(frame + ".png"), "missing; every frame of the ground truth needs an image");
            }
            LabelMap labels = foundMasks.read(tracks, size);
            LabelMap judged = trueMasks.read(frame);
            if (ignoredMasks.isPresent() && ignoredMasks.get().has(frame)) {
                judged = without(ignoredMasks.get().read(frame), judged, trueMasks.file(frame));
            }
            return new Frame(judged.resized(size.width(), size.height()), labels);
        };
        trueMasks.names().stream()
                .gather(Parallel.mapOnAllCores(2L * size.width() * size.height(), read))
                .forEach(frame -> evaluation.add(frame.truth(), frame.found()));
        return evaluation.result();
    }

    private static LabelMap without(LabelMap places, LabelMap truth, Path file) {
        if (places.width() != truth.width() || places.height() != truth.height()) {
            throw badInput(file, "the places to ignore are given at another size");
        }
        IntUnaryOperator judged = i -> places.label(i) == 0 ? truth.label(i) : truth.voidLabel();
        return LabelMap.of(truth.width(), truth.height(), truth.isDeep(), judged);
    }

    /** Takes a frame: the labels of its true objects and, at the same size, those of the tracks. */
    public void add(LabelMap truth, LabelMap found) {
        Map<Integer, Rle> trueMasks = truth.objects();
        Rle unjudged = truth.mask(truth.voidLabel());
        long trueArea = trueMasks.values().stream().mapToLong(Rle::area).sum();
        trueMasks.forEach((label, mask) ->
                objects.computeIfAbsent(label, none -> new Tally()).see(frames, mask.area()));
        long foundArea = 0;
        long onAny = 0;
        for (Map.Entry<Integer, Rle> one : found.objects().entrySet()) {
            Rle mask = one.getValue().without(unjudged);
            if (mask.area() == 0) {
                continue;
            }
            Tally track = tracks.computeIfAbsent(one.getKey(), none -> new Tally());
            long onObjects = 0;
            for (Map.Entry<Integer, Rle> object : trueMasks.entrySet()) {
                Rle trueMask = object.getValue();
                long both = mask.box().meets(trueMask.box()) ? Rle.intersection(mask, trueMask) : 0;
                track.meet(Objects.requireNonNull(objects.get(object.getKey())), both, trueMask.area(), mask.area());
                onObjects += both;
            }
            track.see(frames, mask.area());
            track.meet(anyObject, onObjects, trueArea, mask.area());
            foundArea += mask.area();
            onAny += onObjects;
        }
        anyObject.see(frames, trueArea);
        anyTrack.see(frames, foundArea);
        anyTrack.meet(anyObject, onAny, trueArea, foundArea);
        frames++;
    }

    private static double iou(long shared, long area, long otherArea) {
        long union = area + otherArea - shared;
        return union == 0 ? 1 : (double) shared / union;
    }

    /** The mean IoU over the frames; track 0 stands for no track. */
    private double meanIou(Tally object, int track) {
        return meanIou(object, tracks.getOrDefault(track, new Tally()));
    }

    private double meanIou(Tally object, Tally track) {
        BitSet either = (BitSet) object.frames.clone();
        either.or(track.frames);
        return (track.ious.getOrDefault(object, 0.0) + (frames - either.cardinality())) / frames;
    }

    /** The metrics over the frames so far, at least one. */
    public Result result() {
        int best = 0;
        for (int track : tracks.keySet()) {
            best = best == 0 || meanIou(anyObject, track) > meanIou(anyObject, best) ? track : best;
        }
        List<TrackScore> trackScores = new ArrayList<>();
        tracks.forEach((label, track) -> {
            double iou = objects.values().stream().mapToDouble(track::pixelIou).reduce(0, Math::max);
            trackScores.add(new TrackScore(label, iou, 5 * track.shared.getOrDefault(anyObject, 0L) < track.area));
        });
        return new Result(
                frames,
                best == 0 ? OptionalInt.empty() : OptionalInt.of(best),
                meanIou(anyObject, best),
                meanIou(anyObject, 1),
                meanIou(anyObject, anyTrack),
                anyTrack.pixelIou(anyObject),
                objectScores(),
                trackScores);
    }

    private List<ObjectScore> objectScores() {
        List<Integer> ids = List.copyOf(tracks.keySet());
        int[] assignment = HungarianAssignment.solve(objects.values().stream()
                .map(object ->
                        ids.stream().mapToDouble(id -> -meanIou(object, id)).toArray())
                .toArray(double[][]::new));
        List<ObjectScore> scores = new ArrayList<>();
        objects.forEach((label, object) -> {
            int track = assignment[scores.size()] < 0 ? 0 : ids.get(assignment[scores.size()]);
            scores.add(new ObjectScore(
                    label, track == 0 ? OptionalInt.empty() : OptionalInt.of(track), meanIou(object, track)));
        });
        return scores;
    }
}
