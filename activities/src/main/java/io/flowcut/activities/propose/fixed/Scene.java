package io.flowcut.activities.propose.fixed;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;

/** What a sample of a shot says about it: its background, what its objects are like, and how well subtraction finds them. */
record Scene(Background background, Levels levels, Examples examples, FixedCamera.Verdict verdict) {
    /** Compression alone changes the edges of a still image by nearly so many grey levels. */
    private static final int LEAST_CONTRAST = 20;

    /** Frames are worked on with at most so many pixels, or with the second number where objects are tiny. */
    private static final int PIXELS = 960 * 540;

    private static final int PIXELS_IF_TINY = 1920 * 1080;

    /** In a longer shot, the light may change too much for one background. */
    private static final int LONG = 1000;

    /** The scene that a shot was judged by is soon needed to find its objects, often in the same process. */
    private static final Cache<String, Scene> RECENT =
            Caffeine.newBuilder().maximumSize(8).build();

    static Scene of(VideoInfo view, FrameRange shot, IntFunction<RgbImage> read) {
        String key = view.digest() + shot;
        Scene scene = RECENT.getIfPresent(key);
        if (scene == null) {
            // Not inside the cache's lock, where another shot would wait without a sign of life.
            scene = of(shot, new FrameSize(view.width(), view.height()), read);
            RECENT.put(key, scene);
        }
        return scene;
    }

    /** @param read gives a frame of the video */
    static Scene of(FrameRange shot, FrameSize frame, IntFunction<RgbImage> read) {

        Scene whole = atFittingSize(shot, frame, read);
        if (whole.verdict.suits() || shot.size() <= LONG) {
            return whole;
        }
        int middle = shot.first() + shot.size() / 2;
        Scene window = atFittingSize(new FrameRange(middle - LONG / 4, middle + LONG / 4), frame, read);
        return window.verdict.suits() ? window : whole;
    }

    /** The size that frames are worked on at. */
    FrameSize size() {
        return background.image().size();
    }

    private static Scene atFittingSize(FrameRange range, FrameSize frame, IntFunction<RgbImage> read) {
        FrameSize small = reduced(frame, PIXELS);
        Scene scene = of(Sample.of(range, t -> PlanarImage.of(read.apply(t), small)));
        if (small.equals(frame) || !scene.examples.areTiny(small)) {
            return scene;
        }
        FrameSize large = reduced(frame, PIXELS_IF_TINY);
        return of(Sample.of(range, t -> PlanarImage.of(read.apply(t), large)));
    }

    /** A whole factor is much faster than any other. */
    private static FrameSize reduced(FrameSize frame, int pixels) {
        int factor = (int) Math.ceil(Math.sqrt((double) frame.width() * frame.height() / pixels));
        return new FrameSize(Math.max(1, frame.width() / factor), Math.max(1, frame.height() / factor));
    }

    private static Scene of(Sample sample) {
        Background background = Background.of(sample, 0);
        Levels levels = sample.change(background.image(), 0).levels();
        Subtraction subtraction = new Subtraction(background, levels, 0);
        // A hand or a flash may disturb one frame in twelve.
        List<Evidence> frames = sample.frames().stream()
                .map(frame -> Evidence.of(subtraction.process(frame), levels))
                .sorted(Comparator.comparingInt(Evidence::changed))
                .limit(sample.frames().size() - sample.frames().size() / 12)
                .toList();
        FixedCamera.Verdict verdict =
                levels.contrast() < LEAST_CONTRAST ? FixedCamera.Verdict.NOTHING : FixedCamera.Verdict.of(frames);
        return new Scene(background, levels, Examples.of(frames, background.image()), verdict);
    }
}
