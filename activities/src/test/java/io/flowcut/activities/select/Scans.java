package io.flowcut.activities.select;

import io.flowcut.activities.select.Scan.MovingObject;
import io.flowcut.activities.select.Scan.Sample;
import io.flowcut.activities.select.Scan.Shot;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generated scans of videos with 25 frames a second. */
public final class Scans {
    private Scans() {}

    /** Signatures of different seeds are unrelated. */
    public static Signature signature(long seed) {
        return new Signature(new Random(seed).longs(Signature.WORDS).toArray());
    }

    /** @param objects gives the object that moves in each second, or null */
    public static Shot shot(int start, int end, Signature scene, IntFunction<Signature> objects) {
        List<Sample> samples = IntStream.range(start, end)
                .mapToObj(second -> {
                    List<MovingObject> moving = Stream.ofNullable(objects.apply(second))
                            .map(object -> new MovingObject(0.75f, object))
                            .toList();
                    return new Sample(25 * second + 10, second + 0.4, moving, scene, false);
                })
                .toList();
        return new Shot(new FrameRange(25 * start, 25 * end), start, end, false, samples);
    }

    /**
     * @param seconds a character for each: a dot where nothing moves, a # where the frame is blank, and else a letter for the kind of object
     * @param smaller the same for further objects
     */
    public static Scan of(int scene, String seconds, String... smaller) {
        List<Sample> samples = IntStream.range(0, seconds.length())
                .mapToObj(i -> {
                    List<MovingObject> moving = Stream.concat(Stream.of(seconds), Stream.of(smaller))
                            .filter(row -> i < row.length() && Character.isLetter(row.charAt(i)))
                            .map(row -> new MovingObject(0.75f, signature(row.charAt(i))))
                            .toList();
                    return new Sample(25 * i + 10, i + 0.4, moving, signature(scene), seconds.charAt(i) == '#');
                })
                .toList();
        return new Scan(
                List.of(new Shot(new FrameRange(0, 25 * seconds.length()), 0, seconds.length(), false, samples)));
    }
}
