package io.flowcut.activities.select;

import io.flowcut.activities.select.Scan.Sample;
import io.flowcut.activities.select.Scan.Shot;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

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
                    Optional<Signature> object = Optional.ofNullable(objects.apply(second));
                    return new Sample(25 * second + 10, second + 0.4, object.isPresent() ? 0.75f : 0, object, scene);
                })
                .toList();
        return new Shot(new FrameRange(25 * start, 25 * end), start, end, false, samples);
    }

    /** @param seconds a character for each: a dot where nothing moves, and else a letter for the kind of object */
    public static Scan of(int scene, String seconds) {
        return new Scan(List.of(shot(
                0,
                seconds.length(),
                signature(scene),
                i -> seconds.charAt(i) == '.' ? null : signature(seconds.charAt(i)))));
    }
}
