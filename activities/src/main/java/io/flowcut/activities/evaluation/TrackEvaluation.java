package io.flowcut.activities.evaluation;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.activities.objects.LabelMap;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The tracks of one video held against its true masks, frame by frame. Two empty masks have an IoU of 1. Void pixels of the
 * truth count for nobody.
 */
public final class TrackEvaluation {
    private static final int LABELS = LabelMap.VOID;

    /** IoU of each object with each track, summed over the frames. Track 0 stands for no track. */
    private final double[][] similarity = new double[LABELS][LABELS];
    /** IoU of all objects together with each track, summed over the frames. */
    private final double[] foreground = new double[LABELS];

    /** Pixels that each object shares with each track, summed over the frames. 0 stands for neither. */
    private final long[][] pixels = new long[LABELS][LABELS];

    private final BitSet objects = new BitSet();
    private final BitSet tracks = new BitSet();
    private double allTracks;
    private int frames;

    /**
     * How well the video was found.
     *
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
            double sum = 0;
            for (ObjectScore object : objects) {
                sum += object.meanJ();
            }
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
     * How well a track fits any object.
     *
     * @param iou its best IoU with one, over the pixels of all frames
     * @param stray whether less than a fifth of its pixels lie on objects
     */
    public record TrackScore(int track, double iou, boolean stray) {}

    /**
     * Evaluates folders of palette PNGs whose files are named by frame. Frames without truth do not count. Truth of another
     * size is brought to that of the tracks.
     *
     * @param found the tracks, as {@code flowcut label} writes them
     * @throws io.flowcut.workflows.error.FlowCutException of type BadInput when a frame with truth has no image of the
     *     tracks, or a file cannot be read
     */
    public static Result of(Path truth, Path found) {
        return of(truth, Optional.empty(), found);
    }

    /**
     * Like {@link #of(Path, Path)}.
     *
     * @param ignored folder of masks of the places that do not count, for some of the frames
     */
    public static Result of(Path truth, Optional<Path> ignored, Path found) {
        MaskFolder trueMasks = new MaskFolder(truth);
        MaskFolder foundMasks = new MaskFolder(found);
        Map<String, Path> trueFiles = trueMasks.files();
        Map<String, Path> foundFiles = foundMasks.files();
        Optional<MaskFolder> ignoredMasks = ignored.map(MaskFolder::new);
        if (Collections.disjoint(trueFiles.keySet(), foundFiles.keySet())) {
            throw badInput(truth.toString(), "no file is named as a frame of " + found);
        }
        TrackEvaluation evaluation = new TrackEvaluation();
        FrameSize size = foundMasks.size();
        trueFiles.forEach((frame, file) -> {
            Path tracks = foundFiles.get(frame);
            if (tracks == null) {
                throw badInput(
                        found.resolve(frame + ".png").toString(),
                        "missing; every frame of the ground truth needs an image");
            }
            LabelMap labels = foundMasks.read(tracks, size);
            LabelMap judged = ignoredMasks
                    .flatMap(masks ->
                            Optional.ofNullable(masks.files().get(frame)).map(masks::read))
                    .map(places -> without(places, trueMasks.read(file), file))
                    .orElseGet(() -> trueMasks.read(file));
            evaluation.add(judged.resized(size.width(), size.height()), labels);
        });
        return evaluation.result();
    }

    private static LabelMap without(LabelMap places, LabelMap truth, Path file) {
        if (places.width() != truth.width() || places.height() != truth.height()) {
            throw badInput(file.toString(), "the places to ignore are given at another size");
        }
        byte[] labels = truth.labels().clone();
        for (int i = 0; i < labels.length; i++) {
            labels[i] = places.labels()[i] == 0 ? labels[i] : (byte) LabelMap.VOID;
        }
        return new LabelMap(truth.width(), truth.height(), labels);
    }

    /** Takes a frame: the labels of its true objects and, at the same size, those of the tracks. */
    public void add(LabelMap truth, LabelMap found) {
        long[][] shared = new long[LABELS][LABELS];
        long[] objectAreas = new long[LABELS];
        long[] trackAreas = new long[LABELS];
        for (int i = 0; i < truth.labels().length; i++) {
            int object = truth.labels()[i] & 0xff;
            int track = found.labels()[i] & 0xff;
            if (object != LabelMap.VOID) {
                objectAreas[object]++;
                pixels[object][track == LabelMap.VOID ? 0 : track]++;
                if (track != 0 && track != LabelMap.VOID) {
                    shared[object][track]++;
                    trackAreas[track]++;
                }
            }
        }
        long truthArea = Arrays.stream(objectAreas).skip(1).sum();
        long foundArea = Arrays.stream(trackAreas).sum();
        allTracks += iou(foundArea - Arrays.stream(shared[0]).sum(), truthArea, foundArea);
        for (int track = 0; track < LABELS; track++) {
            foreground[track] += iou(trackAreas[track] - shared[0][track], truthArea, trackAreas[track]);
            for (int object = 1; object < LABELS; object++) {
                similarity[object][track] += iou(shared[object][track], objectAreas[object], trackAreas[track]);
            }
        }
        for (int label = 1; label < LABELS; label++) {
            objects.set(label, objects.get(label) || objectAreas[label] > 0);
            tracks.set(label, tracks.get(label) || trackAreas[label] > 0);
        }
        frames++;
    }

    private static double iou(long shared, long area, long otherArea) {
        long union = area + otherArea - shared;
        return union == 0 ? 1 : (double) shared / union;
    }

    /** The metrics over the frames so far, at least one. */
    public Result result() {
        int best = 0;
        for (int track : tracks.stream().toArray()) {
            best = best == 0 || foreground[track] > foreground[best] ? track : best;
        }
        return new Result(
                frames,
                best == 0 ? OptionalInt.empty() : OptionalInt.of(best),
                foreground[best] / frames,
                foreground[1] / frames,
                allTracks / frames,
                unionIou(),
                objectScores(),
                tracks.stream().mapToObj(this::trackScore).toList());
    }

    private long objectArea(int object) {
        return Arrays.stream(pixels[object]).sum();
    }

    private long trackArea(int track) {
        return Arrays.stream(pixels).mapToLong(ofObject -> ofObject[track]).sum();
    }

    private double unionIou() {
        long found = tracks.stream().mapToLong(this::trackArea).sum();
        return iou(
                found - (objectArea(0) - pixels[0][0]),
                objects.stream().mapToLong(this::objectArea).sum(),
                found);
    }

    private TrackScore trackScore(int track) {
        long area = trackArea(track);
        double best = objects.stream()
                .mapToDouble(object -> iou(pixels[object][track], objectArea(object), area))
                .max()
                .orElse(0);
        return new TrackScore(track, best, 5 * (area - pixels[0][track]) < area);
    }

    private List<ObjectScore> objectScores() {
        int[] labels = objects.stream().toArray();
        int[] ids = tracks.stream().toArray();
        double[][] cost = new double[labels.length][ids.length];
        for (int i = 0; i < labels.length; i++) {
            for (int k = 0; k < ids.length; k++) {
                cost[i][k] = -similarity[labels[i]][ids[k]];
            }
        }
        int[] assignment = HungarianAssignment.solve(cost);
        List<ObjectScore> scores = new ArrayList<>();
        for (int i = 0; i < labels.length; i++) {
            int track = assignment[i] < 0 ? 0 : ids[assignment[i]];
            scores.add(new ObjectScore(
                    labels[i],
                    track == 0 ? OptionalInt.empty() : OptionalInt.of(track),
                    similarity[labels[i]][track] / frames));
        }
        return scores;
    }
}
