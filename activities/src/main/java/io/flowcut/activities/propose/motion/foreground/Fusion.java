package io.flowcut.activities.propose.motion.foreground;

import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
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
    /** What a pixel that stands still gains where it surely looks like an object. */
    private static final float GAINED = 0.15f;
    /** Share of a region that has to move, or be found by the rules. */
    private static final float BACKED = 0.25f;

    /**
     * How surely each pixel of each frame is an object, from 0 to 1.
     *
     * @param flows of each frame, on the coarse grid
     */
    public float[][] process(ShotForeground shot, List<FlowPair> flows, List<FrameTokens> tokens) {
        // The network learned with objectness. By motion alone, and in a shot too short to be asked, the rules decide.
        if (tokens.stream().allMatch(frame -> frame.objectness().length == 0)) {
            return shot.objects();
        }
        Cues cues = new Cues(shot, flows, tokens);
        return IntStream.range(0, tokens.size())
                .parallel()
                .mapToObj(t -> decide(shot, cues, t))
                .toArray(float[][]::new);
    }

    private float[] decide(ShotForeground shot, Cues cues, int frame) {
        List<float[]> planes = cues.of(frame);
        float[] objects = network.process(planes, shot.width(), shot.height());
        float[] found = shot.objects()[frame];
        float[] speed = cues.speed(frame);
        float[] objectness = cues.objectness(frame);
        for (int i = 0; i < objects.length; i++) {
            float still = Math.min(1, (MOVING - speed[i]) / (MOVING - STILL));
            objects[i] = Math.max(objects[i], Math.min(still, found[i] + GAINED * Math.max(0, objectness[i])));
        }
        Box all = new Box(0, 0, shot.width(), shot.height());
        byte[] inside = BinaryMask.where(all.width(), all.height(), all, i -> objects[i] > 0.5f)
                .pixels();
        int[] regions = PlaneFilter.regions(inside, shot.width(), shot.height());
        dropUnbacked(objects, regions, i -> found[i] > 0.5f || speed[i] > MOVING);
        return objects;
    }

    /** Takes the regions out of which too few pixels are backed. */
    private static void dropUnbacked(float[] objects, int[] regions, IntPredicate isBacked) {
        float[] surplus = new float[1 + Arrays.stream(regions).max().orElse(0)];
        for (int i = 0; i < regions.length; i++) {
            surplus[regions[i]] += (isBacked.test(i) ? 1 : 0) - BACKED;
        }
        for (int i = 0; i < regions.length; i++) {
            objects[i] = regions[i] > 0 && surplus[regions[i]] < 0 ? 0 : objects[i];
        }
    }
}
