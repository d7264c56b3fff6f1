package io.flowcut.activities.segment.sam;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Turns a person's clicks in one video into masks and tracks, with SAM 2.1. Masks have the size of its images. Not thread-safe. */
public final class ClickTracker implements AutoCloseable {
    /** Memory for encoded crops: those of the frame that is clicked in, and of the last ones that were tracked. */
    private static final long KEPT_BYTES = 80L << 20;

    private final Model<Sam> model;
    private final SamSegmenter segmenter;
    private final ClickChoice choice;

    private final int width;
    private final int height;

    /**
     * What a person did in one frame.
     *
     * @param box two opposite corners of a box around the object, or none
     * @param earlier the mask that the clicks fix, at any size; empty for a new object
     * @param choice 0 for SAM's likeliest answer, then its alternatives in turn
     */
    public record Clicks(int frame, List<Click> points, List<Click> box, Optional<Rle> earlier, int choice) {
        /** Whether they only point at an object. All other prompts also say where it ends, and propagation must not grow beyond that. */
        boolean leaveExtentOpen() {
            return box.isEmpty()
                    && earlier.isEmpty()
                    && choice == 0
                    && points.stream().allMatch(Click::on);
        }
    }

    /**
     * @param soft what propagation should start from in place of the mask, if anything
     * @param rough whether a crop of its own, which takes about a second, would give a finer mask
     */
    public record Answer(Rle mask, Optional<SoftMask> soft, boolean rough) {}

    /**
     * An object in one frame.
     *
     * @param mask at any size
     * @param soft as the {@link Answer} that gave the mask has it
     */
    public record Seen(int frame, Rle mask, Optional<SoftMask> soft) {}

    /**
     * @param name of the model in the cache, or its folder
     * @param frames the images of the video, all of the size given
     */
    public ClickTracker(ModelRuntime runtime, String name, IntFunction<RgbImage> frames, int width, int height) {
        this.width = width;
        this.height = height;
        model = SamSegmenter.open(runtime, name);
        segmenter = new SamSegmenter(
                model, SamQuality.FAST, Sam::side, SamSegmenter.oneAtATime(frames), KEPT_BYTES, () -> {});
        choice = new ClickChoice(segmenter, width, height);
    }

    /**
     * The mask that clicks mean; empty where SAM sees no object. Before the first click, it encodes the frame so that the click is quick.
     *
     * @param quick whether a rough mask will do
     */
    public Optional<Answer> mask(Clicks clicks, boolean quick) {
        Optional<Rle> earlier =
                clicks.earlier().map(mask -> mask.resized(width, height)).filter(mask -> mask.area() > 0);
        if (clicks.points().isEmpty() && clicks.box().isEmpty()) {
            choice.prepare(clicks.frame(), earlier);
            return Optional.empty();
        }
        return choice.first(clicks.frame(), clicks.points(), clicks.box(), earlier, clicks.choice())
                .map(rough -> quick ? rough : choice.refined(rough, clicks.points(), clicks.box()))
                .map(seed -> new Answer(
                        seed.mask(),
                        clicks.leaveExtentOpen() ? Optional.of(SoftMask.of(seed, model.identity())) : Optional.empty(),
                        quick && choice.isRough(seed)));
    }

    /**
     * Begins to carry an object through a range.
     *
     * @param seed says which object is meant
     * @param from where it was seen last, which is in the range; at first that is the seed
     */
    public Propagation propagate(Seen seed, Seen from, FrameRange range) {
        SamMask meant = known(seed);
        return new Propagation(choice.follower(meant), from.frame() == seed.frame() ? meant : known(from), range);
    }

    private SamMask known(Seen seen) {
        return seen.soft()
                .filter(soft -> soft.model().equals(model.identity()))
                .map(soft -> soft.in(seen.frame(), choice.crops()))
                .orElseGet(() -> choice.given(seen.frame(), seen.mask().resized(width, height)));
    }

    @Override
    public void close() {
        segmenter.close();
        model.close();
    }
}
