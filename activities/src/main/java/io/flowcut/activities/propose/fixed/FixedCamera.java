package io.flowcut.activities.propose.fixed;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.Blob;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Says whether background subtraction is the better way for a shot, by what it finds in a sample of 25 frames. It is where it leaves a quiet
 * background, and finds whole objects. People and vehicles are partly lighter and partly darker than what is behind them, fall into pieces,
 * and come and go; motion and objectness do better there.
 */
record FixedCamera(VideoKeys keys, Host host, StepProgress progress) {
    /** Part of the keys of stored verdicts. */
    static final int VERSION = 1;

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

    /** A shot with less of both is over before its objects have left their places, so its background is never seen. */
    private static final double BRIEF_SECONDS = 0.5;

    private static final int BRIEF_FRAMES = 50;

    /**
     * @param suits whether subtraction is the better way
     * @param objects the mean number of blobs in a frame
     * @param explained the share of the changed pixels that lie in or beside them
     * @param clutter the change that 2% of the other pixels exceed, relative to that of the objects
     * @param mixture 0 where each object differs from the ground in one direction of colour, up to 1 where its differences cancel
     * @param unsteadiness the geometric mean of how much the areas of single blobs vary, and that of all together, as logarithms
     */
    record Verdict(
            boolean suits, double objects, double explained, double clutter, double mixture, double unsteadiness) {
        /** Of a shot without objects, and of a camera that plainly moves. */
        static final Verdict NOTHING = new Verdict(false, 0, 0, 1, 1, 1);

        static Verdict of(List<Evidence> frames) {
            List<Blob> blobs =
                    frames.stream().flatMap(frame -> frame.blobs().stream()).toList();
            if (blobs.isEmpty()) {
                return NOTHING;
            }
            Function<ToDoubleFunction<Evidence>, Double> sum =
                    value -> frames.stream().mapToDouble(value).sum();
            double pixels = sum.apply(Evidence::pixels);
            double middle = Examples.area(blobs, 0.5);
            double single = blobs.stream()
                    .mapToDouble(blob -> Math.abs(Math.log(blob.area() / middle)) * blob.area() / pixels)
                    .sum();
            double[] totals = frames.stream()
                    .mapToDouble(Evidence::pixels)
                    .filter(total -> total > 0)
                    .toArray();
            double usual = Median.of(totals);
            double together = Arrays.stream(totals)
                    .map(total -> Math.abs(Math.log(total / usual)))
                    .sum();
            double explained = sum.apply(Evidence::explained) / sum.apply(Evidence::changed);
            double residue =
                    Median.of(frames.stream().mapToDouble(Evidence::residue).toArray());
            double clutter = residue * pixels / sum.apply(Evidence::differences);
            double mixture = 1 - sum.apply(Evidence::coherent) / pixels;
            double unsteadiness = Math.sqrt(single * (together / totals.length));
            boolean suits =
                    isSteady(explained, clutter) && (mixture < MOST_MIXTURE || unsteadiness < MOST_UNSTEADINESS);
            return new Verdict(suits, (double) blobs.size() / frames.size(), explained, clutter, mixture, unsteadiness);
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

    /** The shots that get subtraction. The choice is stored as a whole, since several steps ask for it, and a video may have thousands of shots. */
    List<FrameRange> chosen() {
        List<Integer> starts = new Shots(host.store(), keys).starts();
        List<FrameRange> shots = new ComputedList<>(
                starts.size(), i -> PartWriter.shot(starts, i, keys.video().frames()));
        if (keys.config().fixed().forced()) {
            return shots;
        }
        StepKey key = StepKey.of("fixed shots", VERSION).input(keys.video().digest());
        Supplier<FrameRange[]> choose = () -> shots.stream().filter(this::suits).toArray(FrameRange[]::new);
        return List.of(StoredJson.computeIfAbsent(
                host.store(), key.input(starts.toString()).hex(), FrameRange[].class, choose));
    }

    boolean suits(FrameRange shot) {
        IntToDoubleFunction seconds = VideoIndex.seconds(keys.video(), host.store());
        double duration = seconds.applyAsDouble(shot.end() - 1) - seconds.applyAsDouble(shot.first());
        return (duration >= BRIEF_SECONDS || shot.size() >= BRIEF_FRAMES)
                && verdict(shot).suits();
    }

    /** It is stored, so that each shot is judged once. */
    Verdict verdict(FrameRange shot) {
        VideoInfo view = keys.video();
        StepKey key = StepKey.of("fixed camera", VERSION).input(view.digest()).frames(shot);
        StepProgress looked = progress.tally("frames tested for a fixed camera");
        looked.finished(0);
        return StoredJson.computeIfAbsent(host.store(), key.hex(), Verdict.class, () -> {
            try (FrameSource source = host.videos().apply(view)) {
                IntFunction<RgbImage> read = t -> {
                    looked.finished(0);
                    return source.read(t);
                };
                boolean worth = isWorthASample(shot, new FrameSize(view.width(), view.height()), read);
                return worth ? Scene.of(view, shot, read).verdict() : Verdict.NOTHING;
            }
        });
    }

    /** Three frames spare most videos the sample. They are not the first ones, in which a hand may still place the animals. */
    static boolean isWorthASample(FrameRange shot, FrameSize frame, IntFunction<RgbImage> read) {
        if (shot.size() < FEWEST_FRAMES) {
            return false;
        }
        FrameSize size = frame.withinPixels(GLANCE_PIXELS);
        int step = Math.min(GLANCE, shot.size() / 4);
        List<PlanarImage> frames = IntStream.of(0, 1, 2)
                .mapToObj(i -> PlanarImage.of(read.apply(shot.first() + shot.size() / 4 + i * step), size))
                .toList();
        Alignment middle = new Alignment(frames.get(1));
        return Stream.of(frames.get(0), frames.get(2))
                .map(other -> other.smoothDifference(middle.referenceAt(other)))
                .anyMatch(change -> change.quantile(1 - MOVED) <= CHANGED);
    }
}
