package io.flowcut.activities.propose.fixed;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Says whether background subtraction is the better way for a shot, by what it finds in a sample of 25 frames. It is where it leaves a quiet
 * background, and finds whole objects. People and vehicles are partly lighter and partly darker than what is behind them, fall into pieces,
 * and come and go; motion and objectness do better there.
 */
public final class FixedCamera {
    /** Part of the keys of stored verdicts. */
    public static final int VERSION = 1;

    private static final double LEAST_EXPLAINED = 2 / 3.0;
    private static final double MOST_CLUTTER = 0.2;
    private static final double MOST_MIXTURE = 0.008;
    private static final double MOST_UNSTEADINESS = 0.19;

    /** Fewer frames do not tell the background from the objects. */
    private static final int FEWEST_FRAMES = 8;

    /** A camera plainly moves if this share of the pixels has changed by so many grey levels, within so many frames. */
    private static final double MOVED = 0.25;

    private static final int CHANGED = 20;
    private static final int GLANCE = 24;
    private static final int GLANCE_PIXELS = 100_000;

    private FixedCamera() {}

    /**
     * @param suits whether subtraction is the better way
     * @param objects the mean number of blobs in a frame
     * @param explained the share of the changed pixels that lie in or beside them
     * @param clutter the change that 2% of the other pixels exceed, relative to that of the objects
     * @param mixture 0 where each object differs from the ground in one direction of colour, up to 1 where its differences cancel
     * @param unsteadiness the geometric mean of how much the areas of single blobs vary, and that of all together, as logarithms
     */
    public record Verdict(
            boolean suits, double objects, double explained, double clutter, double mixture, double unsteadiness) {
        /** Of a shot without objects, and of a camera that plainly moves. */
        static final Verdict NOTHING = new Verdict(false, 0, 0, 1, 1, 1);

        static Verdict of(double objects, double explained, double clutter, double mixture, double unsteadiness) {
            boolean whole = mixture < MOST_MIXTURE || unsteadiness < MOST_UNSTEADINESS;
            return new Verdict(
                    isSteady(explained, clutter) && whole, objects, explained, clutter, mixture, unsteadiness);
        }

        /** Whether objects explain the change before a quiet background, so that subtraction can work at all. */
        @JsonIgnore
        public boolean isSteady() {
            return isSteady(explained, clutter);
        }

        private static boolean isSteady(double explained, double clutter) {
            return explained > LEAST_EXPLAINED && clutter < MOST_CLUTTER;
        }
    }

    /** @param alive run for each frame that is read */
    public static Verdict judge(VideoInfo view, Host host, FrameRange shot, Runnable alive) {
        try (FrameSource source = host.videos().apply(view)) {
            IntFunction<RgbImage> read = t -> {
                alive.run();
                return source.read(t);
            };
            return isWorthASample(shot, new FrameSize(view.width(), view.height()), read)
                    ? Scene.of(view, shot, read).verdict()
                    : Verdict.NOTHING;
        }
    }

    static boolean isWorthASample(FrameRange shot, FrameSize frame, IntFunction<RgbImage> read) {
        return shot.size() >= FEWEST_FRAMES && !plainlyMoves(shot, frame, read);
    }

    /** Three frames spare most videos the sample. They are not the first ones, in which a hand may still place the animals. */
    private static boolean plainlyMoves(FrameRange shot, FrameSize frame, IntFunction<RgbImage> read) {
        FrameSize size = frame.withinPixels(GLANCE_PIXELS);
        int step = Math.min(GLANCE, shot.size() / 4);
        List<PlanarImage> frames = IntStream.of(0, 1, 2)
                .mapToObj(i -> PlanarImage.of(read.apply(shot.first() + shot.size() / 4 + i * step), size))
                .toList();
        Alignment middle = new Alignment(frames.get(1));
        return Stream.of(frames.get(0), frames.get(2))
                .allMatch(other ->
                        other.smoothDifference(middle.referenceAt(other)).quantile(1 - MOVED) > CHANGED);
    }
}
