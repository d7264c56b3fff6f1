package io.flowcut.activities.training.input;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Doubles;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.Examples.Example;
import io.flowcut.activities.video.WorkingFrames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Chooses the few whole frames of a dataset that the model of a scene learns from. */
record WholeFrameChoice(Collection<DatasetVideo> videos, Examples examples, DatasetFrames frames) {
    /** So many examples are looked at, of a dataset that has more. */
    private static final int CANDIDATES = 2048;

    /** How much more a complete frame is worth than one with the same objects that is not. */
    private static final double COMPLETE = 4;

    /**
     * The most instructive first: complete frames, and those with classes, videos and moments of which few are chosen yet. Every fourth one is chosen for
     * its negatives.
     */
    List<WholeFrame> labelled(int most) {
        int count = Math.min(CANDIDATES, examples.size());
        List<Example> open = new ArrayList<>(IntStream.range(0, count)
                .mapToObj(i -> examples.spread(i, count))
                .toList());
        Map<List<Object>, Example> byPlace = new HashMap<>();
        open.forEach(example -> byPlace.put(place(example), example));
        List<Example> negatives = videos.stream()
                .flatMap(video -> video.negatives().stream().map(mask -> empty(video, mask.frame())))
                .filter(example -> !byPlace.containsKey(place(example)))
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        List<Example> chosen = new ArrayList<>();
        while (chosen.size() < most && !(open.isEmpty() && negatives.isEmpty())) {
            List<Example> from = open.isEmpty() || (chosen.size() % 4 == 1 && !negatives.isEmpty()) ? negatives : open;
            Multiset<String> classes = HashMultiset.create();
            chosen.forEach(example -> example.objects().forEach(object -> classes.add(object.className())));
            double[] worths = from.stream()
                    .mapToDouble(example -> worth(example, chosen, classes))
                    .toArray();
            chosen.add(from.remove(Doubles.indexOf(worths, Doubles.max(worths))));
        }
        return chosen.stream().map(this::whole).toList();
    }

    private static double worth(Example example, List<Example> chosen, Multiset<String> classes) {
        double rarity = example.objects().stream()
                .mapToDouble(object -> object.score() / (1 + classes.count(object.className())))
                .sum();
        double distance = chosen.stream()
                .filter(other -> other.video().name().equals(example.video().name()))
                .mapToDouble(other ->
                        Math.abs(other.frames().get(0) - example.frames().get(0)))
                .min()
                .orElse(example.video().frames());
        return (example.objects().isEmpty() ? 1 : rarity)
                * (example.complete() ? COMPLETE : 1)
                * Math.log(2 + distance);
    }

    /** Frames that are spread evenly over the videos, as if nobody had labelled them. */
    List<WholeFrame> unlabelled(int most) {
        List<DatasetVideo> moving =
                videos.stream().filter(video -> video.frames() > 1).toList();
        return IntStream.range(0, moving.isEmpty() ? 0 : most)
                .mapToObj(i -> {
                    double at = (i + 0.5) * moving.size() / most;
                    DatasetVideo video = moving.get((int) at);
                    return empty(video, (int) (at % 1 * video.frames()));
                })
                .distinct()
                .map(this::whole)
                .toList();
    }

    private static Example empty(DatasetVideo video, int frame) {
        return new Example(video, List.of(frame), List.of(), false);
    }

    private static List<Object> place(Example example) {
        return List.of(example.video().name(), example.frames().get(0));
    }

    private WholeFrame whole(Example example) {
        DatasetVideo video = example.video();
        int frame = example.frames().get(0);
        FrameSize size = WorkingFrames.size(video.width(), video.height());
        return new WholeFrame(
                video.name(),
                size.width(),
                size.height(),
                example.objects().stream()
                        .map(object -> new FrameObject(object.masks().get(0), object.score())
                                .with(null, object.className(), null))
                        .toList(),
                example.complete(),
                video.negatives().stream()
                        .filter(mask -> mask.frame() == frame)
                        .map(TrackMask::mask)
                        .toList(),
                Optional.ofNullable(video.ignored()),
                () -> frames.decode(video, frame));
    }
}
