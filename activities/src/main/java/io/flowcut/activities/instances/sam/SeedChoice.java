package io.flowcut.activities.instances.sam;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.matching.TrackMask;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Chooses the mask that an object is followed from. SAM draws a prompt in some frames all over the shot, and looks for each of these
 * masks in the other frames. The one wins that it finds again most surely, and where the prompt is.
 */
final class SeedChoice {
    /** Frames that are compared for the first object of a shot, and for others: the time grows with the square. */
    private static final int PROBES = 4;

    private static final int FEWER_PROBES = 3;

    /** Power of SAM's own score beside the IoU with the prompt. */
    private static final int SURE = 3;

    /** Share of a mask that other objects may have. */
    private static final double MOST_TAKEN = 0.3;

    private final Segmenter segmenter;
    private final Crops crops;

    SeedChoice(Segmenter segmenter, Crops crops) {
        this.segmenter = segmenter;
        this.crops = crops;
    }

    /** @param fit from 0 to 1 */
    record Seed(SamMask drawn, double fit) {}

    /**
     * Chooses; nothing where SAM sees no object of its own.
     *
     * @param others objects that are followed already
     */
    Optional<Seed> process(PromptTrack prompt, List<TrackedObject> others) {
        List<TrackMask> probes = probes(prompt, others.isEmpty() ? PROBES : FEWER_PROBES);
        return probes.stream()
                .flatMap(probe -> segmenter.ask(crop(probe), probe.mask()).stream())
                .filter(drawn -> drawn.isSeen() && TrackedObject.taken(drawn, others) <= MOST_TAKEN)
                .map(drawn -> new Seed(drawn, fit(drawn, probes)))
                .max(Comparator.comparingDouble(Seed::fit));
    }

    /** Evenly spread over the masks that are not much smaller than usual, as those of a hidden object are. */
    private static List<TrackMask> probes(PromptTrack prompt, int most) {
        double usual = Median.of(prompt.masks().values().stream()
                .mapToDouble(mask -> (double) mask.mask().area())
                .toArray());
        List<TrackMask> whole = prompt.masks().values().stream()
                .filter(mask -> mask.mask().area() > usual / 2)
                .toList();
        int count = Math.min(most, (whole.size() + 1) / 2);
        return IntStream.range(0, count)
                .mapToObj(i -> whole.get((2 * i + 1) * whole.size() / (2 * count)))
                .toList();
    }

    private Crop crop(TrackMask probe) {
        return crops.of(probe.frame(), probe.mask().box());
    }

    private double fit(SamMask seed, List<TrackMask> probes) {
        double sum = 0;
        for (TrackMask probe : probes) {
            SamMask found = probe.frame() == seed.frame() ? seed : segmenter.follow(crop(probe), seed, List.of());
            sum += Math.pow(found.proposal().score(), SURE) * found.mask().iou(probe.mask());
        }
        return sum / probes.size();
    }
}
