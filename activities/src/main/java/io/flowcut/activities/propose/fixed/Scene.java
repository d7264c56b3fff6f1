package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.track.Blob;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * What a sample of a shot says about it: its background, what its objects are like, and how well subtraction finds them.
 *
 * @param withoutMotionless the background without what looks like the objects, but never stirs
 */
record Scene(Background background, Background withoutMotionless, Levels levels, Examples examples, Verdict verdict) {
    /** Frames are worked on with at most so many pixels, or with the second number where objects are tiny. */
    private static final int PIXELS = 960 * 540;

    private static final int PIXELS_IF_TINY = 1920 * 1080;

    /** Objects that hold a disc of this radius lose little of their outline at half the size. */
    private static final int THICK = 18;

    /** In a longer shot, the ground may change too much for one background. It is then judged in so many windows of so many frames. */
    private static final int LONG = 1000;

    private static final int WINDOWS = 5;
    private static final int WINDOW = 200;

    /** Objects of this area are smoothed more on a plain ground, which brings the dim ones out of the noise. */
    private static final int LARGE = 150;

    /** @param read gives a frame of the video */
    static Scene of(FrameRange shot, FrameSize frame, IntFunction<RgbImage> read) {
        Scene whole = atFittingSize(shot, frame, read);
        if (whole.verdict.suits() || shot.size() <= LONG || !CameraStillness.isStillThroughout(shot, frame, read)) {
            return whole;
        }
        List<Scene> suited = new ArrayList<>();
        int unsuited = 0;
        for (int i = 0; i < WINDOWS; i++) {
            int first = shot.first() + (int) ((long) i * (shot.size() - WINDOW) / (WINDOWS - 1));
            Scene window = atFittingSize(new FrameRange(first, first + WINDOW), frame, read);
            if (window.verdict.suits()) {
                suited.add(window);
            } else if (window.verdict.objects() > 0) {
                unsuited++;
            }
        }
        return suited.size() > unsuited ? suited.get(suited.size() / 2) : whole;
    }

    /** The size that frames are worked on at. */
    FrameSize size() {
        return background.image().size();
    }

    private static Scene atFittingSize(FrameRange range, FrameSize frame, IntFunction<RgbImage> read) {
        Function<FrameSize, Sample> atSize = size -> Sample.of(
                Sample.greyIfAllAre(Sample.frames(range, t -> PlanarImage.of(read.apply(t), size, /* grey= */ false))));
        FrameSize small = reduced(frame, PIXELS);
        if (small.equals(frame)) {
            Sample sample = atSize.apply(frame);
            Scene scene = of(sample);
            return scene.verdict.suits() && scene.examples.thickness() > THICK
                    ? of(sample.halved()).judged(scene.verdict)
                    : scene;
        }
        Scene scene = of(atSize.apply(small));
        return scene.examples.areTiny(small) ? of(atSize.apply(reduced(frame, PIXELS_IF_TINY))) : scene;
    }

    private Scene judged(Verdict other) {
        return new Scene(background, withoutMotionless, levels, examples, other);
    }

    /** A whole factor is much faster than any other. */
    private static FrameSize reduced(FrameSize frame, int pixels) {
        int factor = (int) Math.ceil(Math.sqrt((double) frame.width() * frame.height() / pixels));
        return new FrameSize(Math.max(1, frame.width() / factor), Math.max(1, frame.height() / factor));
    }

    private static Scene of(Sample sample) {
        Background background = Background.of(sample);
        Levels levels = Levels.of(sample, background.image(), 1, background.plain());
        List<Evidence> frames = Evidence.of(sample, background, levels);
        Examples examples = Examples.of(frames, background.image(), levels);
        boolean allRest = background.resting().stream().mapToInt(Blob::area).sum() > 0.7 * examples.together();
        // On a plain ground, the only corners are those of objects, which may drift together.
        boolean cameraMoves = sample.pans() && !background.plain();
        // Alignment is never exact, so stains and road markings stir like sleeping animals when the camera shifts.
        boolean mayBeEmpty = allRest && sample.shifts();
        Verdict verdict = cameraMoves || mayBeEmpty ? Verdict.NOTHING : Verdict.of(frames, levels, background.plain());
        if (background.plain() && examples.area() > LARGE) {
            levels = Levels.of(sample, background.image(), 2, background.plain());
        }

        // What only rests is too weak an example for what does not even stir.
        List<Blob> motionless = allRest ? List.of() : RestingObjects.motionless(background.image(), levels, examples);
        return new Scene(background, background.without(motionless, levels), levels, examples, verdict);
    }
}
