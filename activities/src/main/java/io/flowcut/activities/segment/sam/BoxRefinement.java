package io.flowcut.activities.segment.sam;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives tracks the masks that SAM finds in their boxes. Neighbours share a pass of the encoder, so this suits many objects. The tracks keep their identities,
 * and a mask stays as it is where SAM is unsure or finds something else. SAM's memory is spent only where a track has lost its object. Not thread-safe.
 */
final class BoxRefinement implements FurtherFrames.Subject {
    /** The predicted IoU that a mask needs which no proposer has found. */
    private static final double EXTENDING = 0.7;

    /** The crops of a frame at most: while the budget lasts, and after that. */
    private static final int MOST_CROPS = 6;

    private static final int FEWEST_CROPS = 2;
    /** The share of the budget up to which further frames are segmented. They gain little here, and finding a crowd has taken longer. */
    private static final double FURTHER = 0.8;

    private static final int SAMPLES = 3;

    private final Budget segmenter;
    private final Shot shot;
    private final Crops crops;
    private final NavigableSet<Integer> keys;
    private final List<Refining> tracks;

    private final MasksByFrame<Track> given;

    /**
     * @param masks by the frames that were segmented; empty ones where SAM has none
     * @param ends its masks in the key frames beside which the track has none
     */
    private record Refining(Track track, NavigableMap<Integer, Rle> masks, List<End> ends) {
        Optional<Rle> at(int frame) {
            return Optional.ofNullable(masks.get(frame)).filter(mask -> mask.area() > 0);
        }

        boolean lacks(int frame) {
            return TrackMask.at(track.masks(), frame).isEmpty();
        }
    }

    /** @param beyond the key frames that the track lacks, the nearest first */
    private record End(SamMask mask, List<Integer> beyond) {}

    private record Question(Refining owner, Rle mask) {}

    /** @param others the further tracks of the shot */
    BoxRefinement(Budget segmenter, Shot shot, List<Track> tracks, List<Track> others) {
        keys = shot.keyFrames(segmenter.quality());
        given = new MasksByFrame<>(
                Stream.concat(tracks.stream(), others.stream()).toList(), Track::masks);
        this.segmenter = segmenter;
        this.shot = shot;
        this.tracks = tracks.stream()
                .map(track -> new Refining(track, new TreeMap<>(), new ArrayList<>()))
                .toList();
        crops = new Crops(shot.size().width(), shot.size().height(), segmenter.quality());
    }

    /** The tracks in their order. Their masks may overlap. */
    List<Track> process() {
        keys.forEach(this::segment);
        if (!shot.given().identified()) {
            tracks.forEach(one -> one.ends().forEach(end -> extend(one, end)));
        }
        // The crops of one frame are a batch already.
        FurtherFrames.segment(
                List.of(this),
                keys,
                () -> segmenter.isSpent(FURTHER) ? 0 : 1,
                gaps -> gaps.forEach(gap -> segment(gap.middle())));
        return tracks.stream().map(this::filled).toList();
    }

    /** The mean IoU of each track with what SAM makes of it in a few frames. It is 1 where SAM has nothing else to offer. */
    double[] agreement() {
        List<Integer> frames = List.copyOf(keys);
        int[] sample = IntStream.range(0, SAMPLES)
                .map(i -> frames.get((2 * i + 1) * frames.size() / (2 * SAMPLES)))
                .distinct()
                .toArray();
        IntStream.of(sample).forEach(this::segment);
        return tracks.stream()
                .mapToDouble(one -> IntStream.of(sample)
                        .boxed()
                        .flatMap(frame -> TrackMask.at(one.track().masks(), frame).stream())
                        .mapToDouble(own -> one.at(own.frame())
                                .map(shot.reduced(own.mask())::iou)
                                .orElse(1.0))
                        .average()
                        .orElse(1))
                .toArray();
    }

    private void segment(int frame) {
        List<Question> questions = new ArrayList<>();
        for (Refining one : tracks) {
            if (keys.contains(frame) || !one.lacks(frame)) {
                one.masks()
                        .put(frame, Rle.empty(shot.size().width(), shot.size().height()));
            }
            TrackMask.at(one.track().masks(), frame)
                    .map(mask -> shot.reduced(mask.mask()))
                    .filter(mask -> mask.area() > 0)
                    .ifPresent(mask -> questions.add(new Question(one, mask)));
        }
        List<Crop> views = crops.ofAll(
                frame,
                questions.stream().map(one -> one.mask().box()).toList(),
                segmenter.isSpent() ? FEWEST_CROPS : MOST_CROPS);
        segmenter.prepare(views.stream().distinct().toList());
        List<List<Integer>> batches = batches(views);
        List<List<Optional<SamMask>>> answers = Concurrently.map(
                batches,
                batch -> BoxPrompts.segment(
                        segmenter,
                        crops,
                        views.get(batch.get(0)),
                        batch.stream().map(i -> questions.get(i).mask()).toList()));
        Streams.forEachPair(
                batches.stream().flatMap(List::stream),
                answers.stream().flatMap(List::stream),
                (i, answer) -> answer.ifPresent(mask -> take(questions.get(i).owner(), mask)));
    }

    /** The indices of questions that share a crop, as many together as the device takes. */
    private List<List<Integer>> batches(List<Crop> views) {
        return IntStream.range(0, views.size()).boxed().collect(Collectors.groupingBy(views::get)).values().stream()
                .flatMap(sharing -> Lists.partition(sharing, segmenter.batch()).stream())
                .sorted(Comparator.comparing(batch -> batch.get(0)))
                .toList();
    }

    private void take(Refining owner, SamMask answer) {
        int frame = answer.frame();
        owner.masks().put(frame, answer.mask());
        Stream.of(keys.tailSet(frame, false), keys.headSet(frame, false).descendingSet())
                .map(side -> side.stream().takeWhile(owner::lacks).toList())
                .filter(beyond -> !beyond.isEmpty())
                .forEach(beyond -> owner.ends().add(new End(answer, beyond)));
    }

    /** Follows an object beyond its track, for as long as SAM is sure and no other track has it. */
    private void extend(Refining owner, End end) {
        ObjectFollower follower = ObjectFollower.ofFound(segmenter, crops, end.mask());
        for (int frame : end.beyond()) {
            if (segmenter.isSpent() || owner.at(frame).isPresent()) {
                return;
            }
            SamMask found = follower.next(frame, Optional.empty());
            Stream<Rle> others = Stream.concat(
                    given.at(frame).stream().map(seen -> shot.reduced(seen.pixels())),
                    tracks.stream().flatMap(one -> one.at(frame).stream()));
            if (!found.isReliable()
                    || found.proposal().score() < EXTENDING
                    || others.anyMatch(other -> found.mask().liesMostlyIn(other) || other.liesMostlyIn(found.mask()))) {
                return;
            }
            owner.masks().put(frame, found.mask());
        }
    }

    @Override
    public double change(int from, int to) {
        return tracks.stream()
                .filter(one -> !one.lacks((from + to) / 2))
                .filter(one -> one.at(from).isPresent() || one.at(to).isPresent())
                .mapToDouble(one -> FurtherFrames.change(one.at(from), one.at(to)))
                .average()
                .orElse(0);
    }

    private Track filled(Refining one) {
        Map<Integer, TrackMask> masks = new TreeMap<>();
        one.track().masks().forEach(own -> masks.put(own.frame(), own));
        shot.interpolate(one.masks()).forEach((frame, refined) -> {
            TrackMask own = masks.get(frame);
            if (own != null && refined.iou(own.mask()) >= BoxPrompts.SAME) {
                masks.put(frame, own.with(refined));
            } else if (own == null
                    && !shot.given().identified()
                    && Stream.of(one.masks().floorKey(frame), one.masks().ceilingKey(frame))
                            .allMatch(key -> one.at(key).isPresent())) {
                masks.put(frame, new TrackMask(frame, refined, one.track().score()));
            }
        });
        return one.track().with(List.copyOf(masks.values()));
    }
}
