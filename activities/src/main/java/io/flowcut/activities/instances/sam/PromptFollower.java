package io.flowcut.activities.instances.sam;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.FrameObject;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.models.sam2.Sam;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Follows several objects of a video from their prompts, as a review follows one from its clicks. Objects near each other share SAM's encoder. Not thread-safe. */
public final class PromptFollower implements AutoCloseable {
    /** Key frames in a row without an object, after which it is not looked for any more. */
    public static final int PATIENCE = ObjectFollower.PATIENCE;

    /** Memory for encoded crops. Each serves the objects of one frame, and then their memories for the next one. */
    private static final long KEPT_BYTES = 80L << 20;

    private final Model<Sam> model;
    private final Segmenter segmenter;
    private final Crops crops;
    private final ObjectSearch search;
    private final ClickChoice clicks;
    private final Map<Integer, ObjectFollower> objects = new TreeMap<>();

    /**
     * What says which object is meant, on the grid of the images.
     *
     * @param object a mask or a box; not used where there are points
     */
    public record Seed(int frame, FrameObject object, List<Click> points) {}

    /**
     * @param name of the model in the cache, or its folder
     * @param frames the images of the video, all of the size given
     * @param alive run before each question; may throw to end the work
     */
    public PromptFollower(
            ModelRuntime runtime, String name, IntFunction<RgbImage> frames, int width, int height, Runnable alive) {
        model = SamSegmenter.open(runtime, name);
        segmenter = new SamSegmenter(model, Sam::fastSide, frames, KEPT_BYTES, alive);
        crops = new Crops(width, height);
        search = new ObjectSearch(segmenter, crops);
        clicks = new ClickChoice(segmenter, crops, width, height);
    }

    /** Prepares the crops for objects of one frame. */
    public void share(int frame, List<Box> boxes) {
        crops.share(frame, boxes);
    }

    /**
     * Begins to follow an object, and returns its mask in the frame of its prompt; empty where SAM sees nothing there.
     *
     * @param recent where it was seen last, if that was not in this frame
     * @param missed key frames in which it was looked for since
     */
    public Optional<FrameObject> begin(int number, Seed seed, Optional<Seed> recent, int missed) {
        return mask(seed).map(first -> {
            objects.put(
                    number,
                    new ObjectFollower(search, first, recent.flatMap(this::mask).orElse(first), missed));
            return object(first);
        });
    }

    public void end(int number) {
        objects.remove(number);
    }

    /** The objects that are seen in the next key frame, by their numbers. */
    public Map<Integer, FrameObject> next(int frame) {
        objects.values().removeIf(ObjectFollower::isLost);
        crops.share(
                frame,
                objects.values().stream()
                        .flatMap(object -> object.expected().stream())
                        .toList());
        Map<Integer, FrameObject> seen = new TreeMap<>();
        objects.forEach((number, object) -> Optional.of(object.next(frame))
                .filter(SamMask::isSeen)
                .ifPresent(mask -> seen.put(number, object(mask))));
        return seen;
    }

    private static FrameObject object(SamMask mask) {
        return new FrameObject(
                mask.mask(), Math.max(0, Math.min(1, mask.proposal().score())));
    }

    private Optional<SamMask> mask(Seed seed) {
        if (!seed.points().isEmpty()) {
            return clicks.first(seed.frame(), seed.points(), Optional.empty(), 0)
                    .map(mask -> clicks.isRough(mask) ? clicks.closer(mask, seed.points()) : mask);
        }
        Rle given = seed.object().mask();
        Box box = given.box();
        Crop crop = crops.of(seed.frame(), box);
        float across = 4f * segmenter.logits() / crop.box().width();
        float down = 4f * segmenter.logits() / crop.box().height();
        Box in = box.moved(-crop.box().left(), -crop.box().top());
        List<Proposal> answers = segmenter.propose(
                crop, Prompt.box(in.left() * across, in.top() * down, in.right() * across, in.bottom() * down));
        if (seed.object().boxOnly()) {
            return answers.stream()
                    .map(answer -> crops.mask(crop, answer))
                    .filter(SamMask::isSeen)
                    .max(Comparator.comparingDouble(
                            mask -> mask.proposal().score() * mask.mask().box().iou(box)));
        }
        // SAM remembers the given mask. Its own answer that is most like it tells what kind of object that is.
        Proposal nearest = Collections.max(
                answers,
                Comparator.comparingDouble(
                        answer -> crops.mask(crop, answer).mask().iou(given)));
        return Optional.of(crops.mask(crop, new Proposal(logits(given, crop), 1, 1, nearest.pointer())))
                .filter(SamMask::isSeen);
    }

    /** From the share of each cell that a mask covers. A little less than half is enough, so that thin parts stay. */
    private float[] logits(Rle mask, Crop crop) {
        int side = segmenter.logits();
        byte[] fine = Rle.encode(mask.decode().cut(crop.box()))
                .resized(4 * side, 4 * side)
                .decode()
                .pixels();
        float[] logits = new float[side * side];
        for (int i = 0; i < fine.length; i++) {
            logits[i / (4 * side) / 4 * side + i % (4 * side) / 4] += fine[i] / 16f;
        }
        for (int i = 0; i < logits.length; i++) {
            logits[i] = SamMask.SUREST * (2 * logits[i] - 0.9f);
        }
        return logits;
    }

    @Override
    public void close() {
        model.close();
    }
}
