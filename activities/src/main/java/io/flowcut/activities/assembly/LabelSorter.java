package io.flowcut.activities.assembly;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sorts the pseudo-labels of a video into three kinds, by their scores and by the labels of a varied copy of the video.
 *
 * <ul>
 *   <li>A mask is <i>confirmed</i> if its track has a good score, its area and its shape are the usual ones, and the copy has the same mask, or has it inside a larger one.
 *       With a fair score, the two masks must be nearly equal.
 *   <li>A track is <i>refuted</i> if it has a low score and the other labelling has nothing there, or if it lies still with a very low score while the
 *       confirmed ones travel.
 *   <li>All else is <i>doubtful</i>: also what only the copy has, and the place of a track that is lost for a moment.
 * </ul>
 *
 * <p>What a person gave or checked is confirmed, and what a person deleted is refuted. Scores count relative to the best one of the video, and none
 * below {@code assembly.minScore} is good or fair.
 */
final class LabelSorter {

    /** The score of a good track. In a hard video, it is this share of the best one. */
    private static final double GOOD_SCORE = 0.5;

    private static final double OF_THE_BEST = 0.9;

    /** A fair score, as a share of a good one. */
    private static final double FAIR = 0.8;

    /** The IoU with a mask of the copy from which the two agree, and from which they are nearly equal. */
    private static final double AGREEING = 0.6;

    private static final double NEARLY_EQUAL = 0.75;

    /** The share of a mask inside one of the copy. Where only one labelling has separated two objects, that one is mostly right. */
    private static final double INSIDE = 0.8;

    /** The share of a track's pixels below which the other labelling hardly has it. */
    private static final double UNSEEN = 0.35;

    /** The score of what shows no sign of life, such as a stone. */
    private static final double LIFELESS = 0.25;

    /** The largest ratio of a mask's area to the median of so many masks before and after it. A larger one is a merge or a fragment. */
    private static final double USUAL_AREA = 1.3;

    private static final int NEIGHBOURS = 7;

    /** A mask may be so many times as ragged as the median one of its video, and a little more where all are ellipses. */
    private static final double USUAL_SHAPE = 2;

    private static final double LEAST_RAGGED = 0.01;

    /** The masks of a track that stand for all of it. */
    private static final int SAMPLES = 32;

    /** For so many labelled frames, an object may still be where its track was lost, or already where it is found. */
    private static final int LINGERING = 4;

    private enum Kind {
        CONFIRMED,
        DOUBTFUL,
        REFUTED
    }

    /**
     * The masks of a frame.
     *
     * @param given those that a person vouches for, which are not among the confirmed ones
     * @param suspected places without a label where an object may be
     */
    record Sorted(
            List<Seen<Track>> given,
            List<Seen<Track>> confirmed,
            List<Rle> doubtful,
            List<Rle> suspected,
            List<Rle> refuted) {

        List<Seen<Track>> objects() {
            return Stream.concat(given.stream(), confirmed.stream()).toList();
        }
    }

    /** The labels of a varied copy, in the frames and pixels of the video. */
    record Copy(List<Track> tracks, LabelledFrames frames) {

        static final Copy NONE = new Copy(List.of(), LabelledFrames.all(0));
    }

    private final SourceVideo video;
    private final LabelledFrames labelled;
    private final AssemblyConfig config;
    private final Copy copy;
    private final MasksByFrame<Track> masks;
    private final MasksByFrame<Track> masksOfCopy;
    private final MasksByFrame<List<TrackMask>> deleted;
    private final double goodScore;
    private final boolean objectsTravel;

    private final List<Kind> kinds;
    private final List<Kind> kindsOfCopy;

    /** For each track. The best quarter of its masks always passes, or a faint or unusual object would never be taught. */
    private final double[] mostRagged;

    /** @param deleted the masks of each track that a person deleted */
    LabelSorter(
            SourceVideo video, List<Track> tracks, Copy copy, List<List<TrackMask>> deleted, AssemblyConfig config) {
        this.video = video;
        this.config = config;
        this.copy = copy;
        this.deleted = new MasksByFrame<>(deleted, own -> own);
        labelled = video.coverage().frames();
        masks = new MasksByFrame<>(tracks, Track::masks);
        masksOfCopy = new MasksByFrame<>(copy.tracks(), Track::masks);
        double best = tracks.stream().mapToDouble(Track::score).max().orElse(1);
        goodScore = Math.max(config.minScore(), Math.min(GOOD_SCORE, OF_THE_BEST * best));
        List<Track> good =
                tracks.stream().filter(track -> track.score() >= goodScore).toList();
        objectsTravel = 2 * good.stream().filter(LabelSorter::travels).count() > good.size();
        double usual = LEAST_RAGGED + USUAL_SHAPE * raggedness(good, 0.5);
        mostRagged = tracks.stream()
                .mapToDouble(track -> Math.max(usual, raggedness(List.of(track), 0.25)))
                .toArray();
        kinds = tracks.stream().map(this::kind).toList();
        kindsOfCopy = copy.tracks().stream()
                .map(track -> isLifeless(track) ? Kind.REFUTED : Kind.DOUBTFUL)
                .toList();
    }

    private Kind kind(Track track) {
        if (track.score() >= Math.max(config.minScore(), FAIR * goodScore)) {
            return Kind.CONFIRMED;
        }
        return isLifeless(track) || shareInCopy(track) < UNSEEN ? Kind.REFUTED : Kind.DOUBTFUL;
    }

    private boolean isLifeless(Track track) {
        return objectsTravel && track.score() < LIFELESS && track.masks().size() > NEIGHBOURS && !travels(track);
    }

    /** Whether it leaves the place of its first mask. */
    private static boolean travels(Track track) {
        Box first = track.masks().get(0).mask().box();
        return sample(track).anyMatch(mask -> !mask.mask().box().meets(first));
    }

    /** It is 1 where the copy was not labelled. */
    private double shareInCopy(Track track) {
        return sample(track)
                .filter(mask ->
                        copy.frames().contains(mask.frame()) && mask.mask().area() > 0)
                .mapToDouble(mask -> shareIn(mask.mask(), pixels(masksOfCopy.at(mask.frame()))))
                .average()
                .orElse(1);
    }

    private static double shareIn(Rle mask, List<Rle> others) {
        long shared = others.stream()
                .filter(other -> other.box().meets(mask.box()))
                .mapToLong(other -> Rle.intersection(mask, other))
                .sum();
        return (double) shared / Math.max(1, mask.area());
    }

    private static Stream<TrackMask> sample(Track track) {
        List<TrackMask> all = track.masks();
        int count = Math.min(SAMPLES, all.size());
        return IntStream.range(0, count).mapToObj(i -> all.get((int) ((long) i * all.size() / count)));
    }

    static <T> List<Rle> pixels(List<Seen<T>> seen) {
        return seen.stream().map(Seen::pixels).toList();
    }

    /** The masks that the labels have in a frame, of any kind. */
    List<Rle> labels(int frame) {
        return pixels(masks.at(frame));
    }

    Sorted at(int frame) {
        Sorted sorted = new Sorted(
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(pixels(deleted.at(frame))));
        boolean complete = FrameRanges.contain(video.complete(), frame);
        List<Seen<Track>> inCopy = masksOfCopy.at(frame);
        for (Seen<Track> seen : masks.at(frame)) {
            Kind kind = kinds.get(seen.index());
            if (seen.pixels().area() == 0) {
                continue;
            }
            if (complete || Scores.isChecked(seen.track().score())) {
                sorted.given().add(seen);
            } else if (kind == Kind.CONFIRMED && hasUsualArea(seen) && hasUsualShape(seen) && agrees(seen, inCopy)) {
                sorted.confirmed().add(seen);
            } else {
                (kind == Kind.REFUTED ? sorted.refuted() : sorted.doubtful()).add(seen.pixels());
            }
        }
        if (!complete) {
            addUnlabelled(frame, inCopy, sorted);
        }
        return sorted;
    }

    private boolean hasUsualArea(Seen<Track> seen) {
        List<TrackMask> all = seen.track().masks();
        int index = TrackMask.before(all, seen.frame());
        double usual = Median.of(
                all.subList(Math.max(0, index - NEIGHBOURS), Math.min(all.size(), index + NEIGHBOURS + 1)).stream()
                        .mapToDouble(mask -> (double) mask.mask().area())
                        .toArray());
        double area = (double) seen.pixels().area();
        return area >= config.minArea() * video.width() * video.height()
                && Math.max(area, usual) <= USUAL_AREA * Math.min(area, usual);
    }

    /** The border of the frame may cut any shape. */
    private boolean hasUsualShape(Seen<Track> seen) {
        return seen.pixels().touchesBorder() || raggedness(seen.pixels()) <= mostRagged[seen.index()];
    }

    private static double raggedness(List<Track> tracks, double quantile) {
        double[] sorted = tracks.stream()
                .flatMap(LabelSorter::sample)
                .map(TrackMask::mask)
                .filter(mask -> mask.area() > 0)
                .mapToDouble(LabelSorter::raggedness)
                .sorted()
                .toArray();
        return sorted.length == 0 ? 0 : sorted[(int) (quantile * sorted.length)];
    }

    /** What a mask lacks of the area of the ellipse with its moments. It rises where two objects are merged, or one is found in pieces. */
    private static double raggedness(Rle mask) {
        Ellipse ellipse = Ellipse.of(mask);
        return 1 - mask.area() / (4 * Math.PI * Math.sqrt(ellipse.major() * ellipse.minor()));
    }

    private boolean agrees(Seen<Track> seen, List<Seen<Track>> inCopy) {
        Rle mask = seen.pixels();
        boolean good = seen.track().score() >= goodScore;
        if (!copy.frames().contains(seen.frame())) {
            return good;
        }
        return inCopy.stream()
                .map(Seen::pixels)
                .filter(other -> other.box().meets(mask.box()))
                .anyMatch(other -> good
                        ? mask.iou(other) >= AGREEING || shareIn(mask, List.of(other)) >= INSIDE
                        : mask.iou(other) >= NEARLY_EQUAL);
    }

    private void addUnlabelled(int frame, List<Seen<Track>> inCopy, Sorted sorted) {
        List<Rle> decided = new ArrayList<>(pixels(sorted.objects()));
        decided.addAll(sorted.refuted());
        for (Seen<Track> seen : inCopy) {
            if (shareIn(seen.pixels(), decided) < AGREEING) {
                boolean refuted = kindsOfCopy.get(seen.index()) == Kind.REFUTED
                        && shareIn(seen.pixels(), sorted.doubtful()) < UNSEEN;
                (refuted ? sorted.refuted() : sorted.suspected()).add(seen.pixels());
            }
        }
        Set<Integer> placed = masks.at(frame).stream().map(Seen::index).collect(Collectors.toCollection(HashSet::new));
        int position = labelled.before(frame);
        for (int distance = 1; distance <= LINGERING; distance++) {
            for (int near : List.of(Math.max(0, position - distance), position + distance)) {
                for (Seen<Track> seen : masks.at(labelled.frame(near))) {
                    if (kinds.get(seen.index()) != Kind.REFUTED
                            && !Scores.isChecked(seen.track().score())
                            && placed.add(seen.index())) {
                        sorted.suspected().add(seen.pixels());
                    }
                }
            }
        }
    }
}
