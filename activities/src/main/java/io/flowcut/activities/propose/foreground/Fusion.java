package io.flowcut.activities.propose.foreground;

import com.google.common.primitives.Floats;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.objects.BinaryMask;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The last word on each pixel of a shot. Where something moves, the {@link FusionNetwork} has it. The network sees little of other
 * frames, so it cannot tell a man who waits from a statue. The rules know the whole shot: what they found stays where it stands still,
 * and a region goes that stands still and is the network's alone. Thread-safe.
 */
public record Fusion(FusionNetwork network) {
    /** Speeds against the camera, in cells a frame, up to which a pixel stands still, and from which it moves. */
    private static final float STILL = 0.1f;

    private static final float MOVING = 0.2f;
    /** How much surer the rules must be of a pixel that stands still, since objectness spreads beyond an object's outline. */
    private static final float MARGIN = 0.35f;
    /** The log-odds that a pixel gains where the rules are sure of it. The network underrates kinds that objectness does not know. */
    private static final float AGREEMENT = 1;
    /** The probability that the network's surest pixel in a frame is raised to, and the most log-odds that this may add. */
    private static final float SURE = 0.98f;

    private static final double MOST_RAISED = 3.5;
    /** Share of a region that has to move, or be found by the rules. */
    private static final float BACKED = 0.25f;

    /** How surely each pixel of each frame is an object, from 0 to 1. */
    public float[][] process(ShotForeground shot) {
        // The network learned with objectness. By motion alone, and in a shot too short to be asked, the rules decide.
        if (shot.scores().tokens().stream().allMatch(frame -> frame.objectness().length == 0)) {
            return shot.objects();
        }
        Cues cues = new Cues(shot);
        return IntStream.range(0, shot.objects().length)
                .parallel()
                .mapToObj(t -> decide(shot, cues, t))
                .toArray(float[][]::new);
    }

    private float[] decide(ShotForeground shot, Cues cues, int frame) {
        float[] objects = network.process(cues.of(frame), shot.width(), shot.height());
        float[] found = shot.objects()[frame];
        float[] speed = cues.speed(frame);
        raiseWhereUnsure(objects, found);
        for (int i = 0; i < objects.length; i++) {
            float still = Math.min(1, (MOVING - speed[i]) / (MOVING - STILL));
            objects[i] = Math.max(combined(objects[i], found[i]), Math.min(still, found[i] - MARGIN));
        }
        byte[] inside = BinaryMask.likely(objects, shot.width(), shot.height()).pixels();
        int[] regions = PlaneFilter.regions(inside, shot.width(), shot.height());
        float[] surplus = new float[1 + Arrays.stream(regions).max().orElse(0)];
        for (int i = 0; i < regions.length; i++) {
            boolean backed = found[i] > 0.5f || speed[i] > MOVING;
            surplus[regions[i]] += (backed ? 1 : 0) - BACKED;
        }
        for (int i = 0; i < regions.length; i++) {
            objects[i] = regions[i] > 0 && surplus[regions[i]] < 0 ? 0 : objects[i];
        }
        return objects;
    }

    /** In a frame with only unknown kinds, the network still ranks the pixels well, but is sure of none. What the rules found then gains. */
    private static void raiseWhereUnsure(float[] byNetwork, float[] byRules) {
        float peak = Math.max(1e-6f, Floats.max(byNetwork));
        float factor = Math.clamp(SURE / (1 - SURE) * (1 - peak) / peak, 1, (float) Math.exp(MOST_RAISED));
        for (int i = 0; i < byNetwork.length; i++) {
            if (byRules[i] > 0.5f) {
                byNetwork[i] = withOddsTimes(byNetwork[i], factor);
            }
        }
    }

    private static float withOddsTimes(float probability, float factor) {
        float raised = probability * factor;
        return raised / (raised + 1 - probability);
    }

    private static float combined(float byNetwork, float byRules) {
        if (byRules <= 0.5f) {
            return byNetwork;
        }
        return withOddsTimes(byNetwork, (float) Math.exp(AGREEMENT * Math.min(1, 2 * byRules - 1)));
    }
}
