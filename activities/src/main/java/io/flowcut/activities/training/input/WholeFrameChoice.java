package io.flowcut.activities.training.input;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Doubles;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.video.WorkingFrames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Chooses the few whole frames of a dataset that the model of a scene learns from. */
record WholeFrameChoice(
        AssembledDataset dataset, List<Example> examples, DatasetFrames frames, UnreadableVideos unreadable) {
    /** So many examples are looked at, of a dataset that has more. */
    private static final int CANDIDATES = 2048;

    /** How much more a complete frame is worth than one with the same objects that is not. */
    private static final double COMPLETE = 4;

    /**
     * The most instructive first: complete frames, and those with classes, videos and moments of which few are chosen yet. Every fourth one is chosen for
     * its negatives, or is a background image.
     */
    List<WholeFrame> labelled(int most) {
        List<Example> open = new ArrayList<>(dataset.load(Example.spread(examples, CANDIDATES)));
        Set<Example> withNegatives = new LinkedHashSet<>();
        videos().forEach(video -> video.negatives().forEach(mask -> withNegatives.add(empty(video, mask.frame()))));
        open.forEach(one -> withNegatives.remove(empty(one.video(), one.frames().get(0))));
        List<Example> negatives = new ArrayList<>(withNegatives);
        open.stream().filter(one -> one.objects().isEmpty()).forEach(negatives::add);
        open.removeIf(one ->
                one.objects().isEmpty() || unreadable.contains(one.video().name()));
        List<Example> chosen = new ArrayList<>();
        Multiset<String> classes = HashMultiset.create();
        Set<String> tried = new HashSet<>();
        while (chosen.size() < most && !(open.isEmpty() && negatives.isEmpty())) {
            List<Example> from = open.isEmpty() || (chosen.size() % 4 == 1 && !negatives.isEmpty()) ? negatives : open;
            double[] worths = from.stream()
                    .mapToDouble(example -> worth(example, chosen, classes))
                    .toArray();
            Example best = from.remove(Doubles.indexOf(worths, Doubles.max(worths)));
            if (isReadable(best, tried)) {
                chosen.add(best);
                best.objects().forEach(object -> classes.add(object.className()));
            }
        }
        if (classes.isEmpty()) {
            throw unreadable.nothingLeft(dataset);
        }
        return chosen.stream().map(this::whole).toList();
    }

    /** The learner decodes only as many frames as it has room for, so here one frame stands for its video. */
    private boolean isReadable(Example example, Set<String> tried) {
        DatasetVideo video = example.video();
        if (tried.add(video.name())) {
            var _ = unreadable.tryReading(
                    video, () -> frames.whole(video, example.frames().get(0)));
        }
        return !unreadable.contains(video.name());
    }

    private static double worth(Example example, List<Example> chosen, Multiset<String> classes) {
        double rarity = example.objects().stream()
                .mapToDouble(object -> object.score() / (1 + classes.count(object.className())))
                .sum();
        int frame = example.frames().get(0);
        double distance = chosen.stream()
                .filter(other -> other.video().name().equals(example.video().name()))
                .mapToDouble(other -> Math.abs(other.frames().get(0) - frame))
                .min()
                .orElse(example.video().frames());
        double content = example.objects().isEmpty() ? 1 : rarity;
        return content * (example.complete() ? COMPLETE : 1) * Math.log(2 + distance);
    }

    /** Frames that are spread evenly over the videos, as if nobody had labelled them. */
    List<WholeFrame> unlabelled(int most) {
        List<DatasetVideo> moving = videos().filter(video -> video.frames() > 1).toList();
        Set<Example> spread = new LinkedHashSet<>();
        for (int i = 0; i < most && !moving.isEmpty(); i++) {
            double at = (i + 0.5) * moving.size() / most;
            DatasetVideo video = moving.get((int) at);
            spread.add(empty(
                    video, video.range().first() + (int) (at % 1 * video.range().size())));
        }
        spread.removeIf(
                one -> dataset.evidence(one.video()).holdsBack(one.frames().get(0)));
        Set<String> tried = new HashSet<>();
        return spread.stream()
                .filter(one -> isReadable(one, tried))
                .map(this::whole)
                .toList();
    }

    private Stream<DatasetVideo> videos() {
        return dataset.videos(Split.TRAIN).stream().filter(video -> !unreadable.contains(video.name()));
    }

    private static Example empty(DatasetVideo video, int frame) {
        return new Example(video, List.of(frame), List.of(), false);
    }

    private WholeFrame whole(Example example) {
        DatasetVideo video = example.video();
        int frame = example.frames().get(0);
        FrameSize size = WorkingFrames.size(video.width(), video.height());
        List<FrameObject> objects = new ArrayList<>();
        for (Segment.SegmentObject object : example.flattened().objects()) {
            objects.add(new FrameObject(object.masks().get(0), object.score()).with(null, object.className(), null));
        }
        VideoEvidence.Frame evidence = dataset.evidence(example).get(0);
        Stream<Rle> deleted =
                video.negatives().stream().filter(mask -> mask.frame() == frame).map(TrackMask::mask);
        List<Rle> negatives =
                Stream.concat(deleted, evidence.refuted().stream()).toList();
        boolean complete = example.complete() || (!objects.isEmpty() && evidence.exhaustive());
        Optional<Rle> ignored = Optional.ofNullable(video.ignored());
        Supplier<RgbImage> image = () -> frames.whole(video, frame);
        return new WholeFrame(
                video.name(),
                size.width(),
                size.height(),
                objects,
                complete,
                negatives,
                evidence.doubtful(),
                ignored,
                image);
    }
}
