package io.flowcut.activities.prompts;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.instances.sam.PromptFollower;
import io.flowcut.activities.mask.FrameObject;
import io.flowcut.activities.mask.FrameObjects;
import io.flowcut.activities.mask.Identity;
import io.flowcut.activities.mask.KeyFrameCodec;
import io.flowcut.activities.step.Records;
import io.flowcut.activities.step.StepProgress;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The masks of the objects that SAM follows from their prompts: once forward through the video, and once backward. Each part of the way is
 * stored, and begins from nothing but the prompts and the stored masks before it. So a kill costs one part, and changes no byte.
 */
final class FollowedMasks {
    /** Key frames of a part, whose images are in memory. */
    private static final int PART = 32;

    /** Pixels that images are reduced to. */
    private static final double MOST_PIXELS = 1280 * 720;

    private static final long BYTES = 220L << 20;

    /** Only a mask that a person gave has the score 1. */
    private static final double BEST_SCORE = 0.99;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    private final ViewPrompts prompts;
    private final Schedule schedule;
    private final PromptStep.Tools tools;
    private final VideoInfo worked;
    private final StepKey key;
    private final int width;
    private final int height;
    private final List<FrameRange> parts = new ArrayList<>();

    /** The parts that have masks, by their first frames. */
    private final NavigableMap<Integer, List<StepKey>> stored = new TreeMap<>();

    /** Where the object of a leg was seen last, on the way so far. */
    private final Map<Integer, PromptFollower.Seed> recent = new HashMap<>();

    private final Map<Integer, List<FrameObject>> loaded = new HashMap<>();

    /** @param key covers the prompts, the video, its shots and SAM */
    FollowedMasks(ViewPrompts prompts, Schedule schedule, PromptStep.Tools tools, VideoInfo worked, StepKey key) {
        this.prompts = prompts;
        this.schedule = schedule;
        this.tools = tools;
        this.worked = worked;
        this.key = key;
        double scale = Math.min(1, Math.sqrt(MOST_PIXELS / worked.width() / worked.height()));
        width = (int) Math.ceil(scale * worked.width());
        height = (int) Math.ceil(scale * worked.height());
        int[] keys = schedule.keyFrames().stream().toArray();
        for (int i = 0; i < keys.length; i += PART) {
            parts.add(new FrameRange(keys[i], i + PART < keys.length ? keys[i + PART] : worked.frames()));
        }
    }

    /** Computes the parts that are not stored, and returns the seconds that this took. */
    double process(StepProgress progress) {
        double seconds = 0;
        int[] followed = IntStream.range(0, schedule.legs().size())
                .filter(i -> leg(i).way() == Schedule.Way.FOLLOW)
                .toArray();
        for (boolean forward : new boolean[] {true, false}) {
            for (int i = 0; i < parts.size(); i++) {
                FrameRange part = parts.get(forward ? i : parts.size() - 1 - i);
                List<Integer> legs = IntStream.of(followed)
                        .filter(number -> leg(number).isForward() == forward
                                && leg(number).first() < part.end()
                                && part.first() < leg(number).end())
                        .filter(number -> missed(number, part) < PromptFollower.PATIENCE)
                        .boxed()
                        .toList();
                if (!legs.isEmpty()) {
                    StepKey own = key.input(forward ? "forward" : "backward").frames(part);
                    seconds += tools.runner()
                            .runWhole(
                                    own,
                                    part,
                                    BYTES,
                                    alive -> follow(part, legs, forward, () -> alive.accept(0)),
                                    tools.store(),
                                    progress)
                            .seconds();
                    stored.computeIfAbsent(part.first(), none -> new ArrayList<>())
                            .add(own);
                    remember(own, part, forward);
                    progress.finished(0);
                }
            }
        }
        return seconds;
    }

    private Schedule.Leg leg(int number) {
        return schedule.legs().get(number);
    }

    /** The key frames before a part in which the object of a leg was looked for in vain. */
    private int missed(int number, FrameRange part) {
        int seen = recent.containsKey(number)
                ? recent.get(number).frame()
                : leg(number).from();
        int first = leg(number).isForward() ? seen + 1 : part.end();
        int end = leg(number).isForward() ? part.first() : seen;
        return first < end ? schedule.keyFrames().get(first, end).cardinality() : 0;
    }

    private void remember(StepKey own, FrameRange part, boolean forward) {
        read(
                own,
                part,
                (frame, object) -> recent.merge(
                        Objects.requireNonNull(object.identity()).number(),
                        new PromptFollower.Seed(frame, object, List.of()),
                        (one, other) -> other.frame() > one.frame() == forward ? other : one));
    }

    private void read(StepKey own, FrameRange part, BiConsumer<Integer, FrameObject> consumer) {
        try (Records records = Records.open(tools.store(), own)) {
            for (int frame = 0; frame < part.size(); frame++) {
                CODEC.decode(records.next())
                        .ifPresent(found -> found.objects().forEach(object -> consumer.accept(found.frame(), object)));
            }
        }
    }

    private List<byte[]> follow(FrameRange part, List<Integer> legs, boolean forward, Runnable alive) {
        List<Integer> keys = new ArrayList<>(IntStream.range(part.first(), part.end())
                .filter(frame -> schedule.keyFrames().get(frame)
                        && legs.stream().anyMatch(i -> leg(i).first() <= frame && frame < leg(i).end()))
                .boxed()
                .toList());
        Map<Integer, List<FrameObject>> found = new HashMap<>();
        try (FrameSource source = tools.frames().get()) {
            // A decoder is fast only forward. Images of earlier prompts are read when they are needed.
            Map<Integer, RgbImage> images = new HashMap<>();
            keys.forEach(frame -> images.put(frame, image(source, frame, alive)));
            IntFunction<RgbImage> all =
                    frame -> Objects.requireNonNullElseGet(images.get(frame), () -> image(source, frame, alive));
            try (PromptFollower follower =
                    new PromptFollower(tools.runtime(), tools.sam(), all, width, height, alive)) {
                legs.stream()
                        .filter(number ->
                                leg(number).from() < part.first() || leg(number).from() >= part.end())
                        .forEach(number -> follower.begin(
                                number, seed(number), Optional.ofNullable(recent.get(number)), missed(number, part)));
                keys.sort(forward ? Comparator.naturalOrder() : Comparator.reverseOrder());
                keys.forEach(frame -> found.put(frame, step(follower, frame, legs)));
            }
        }
        return IntStream.range(part.first(), part.end())
                .mapToObj(frame -> CODEC.encode(Optional.ofNullable(found.get(frame))
                        .map(objects -> new FrameObjects(frame, width, height, objects))))
                .toList();
    }

    /** The masks of a key frame, each with the number of its leg as its identity. */
    private List<FrameObject> step(PromptFollower follower, int frame, List<Integer> legs) {
        legs.stream()
                .filter(number ->
                        frame < leg(number).first() || frame >= leg(number).end())
                .forEach(follower::end);
        Map<Integer, FrameObject> seen = follower.next(frame);
        Map<Integer, PromptFollower.Seed> seeds = new TreeMap<>();
        legs.stream().filter(number -> leg(number).from() == frame).forEach(number -> seeds.put(number, seed(number)));
        follower.share(
                frame,
                seeds.values().stream().map(seed -> seed.object().mask().box()).toList());
        seeds.forEach((number, seed) -> follower.begin(number, seed, Optional.empty(), 0)
                .filter(mask -> !seed.points().isEmpty())
                .ifPresent(mask -> seen.put(number, mask)));
        return seen.entrySet().stream()
                .map(one -> one.getValue().with(new Identity(0, one.getKey(), true), null, null))
                .toList();
    }

    private ViewPrompts.Prompt prompt(int number) {
        return prompts.at(leg(number).from()).stream()
                .filter(prompt -> prompt.identity().equals(leg(number).identity()))
                .findFirst()
                .orElseThrow();
    }

    private PromptFollower.Seed seed(int number) {
        ViewPrompts.Prompt prompt = prompt(number);
        return new PromptFollower.Seed(prompt.frame(), prompt.object().resized(width, height), prompt.points());
    }

    private RgbImage image(FrameSource source, int frame, Runnable alive) {
        alive.run();
        RgbImage image = source.read(frame);
        return image.width() == width ? image : new RgbImage(width, height, PlaneFilter.pixels(image, width, height));
    }

    /** Is asked for all frames in order, after {@link #process}. */
    List<FrameObject> at(int frame) {
        Map<Integer, FrameObject> given = new HashMap<>();
        for (StepKey own : stored.getOrDefault(frame, List.of())) {
            read(own, parts.get(Bisection.count(parts.size(), i -> parts.get(i).first() < frame)), (at, mask) -> {
                FrameObject prompt = given.computeIfAbsent(
                        Objects.requireNonNull(mask.identity()).number(),
                        number -> prompt(number).object());
                loaded.computeIfAbsent(at, none -> new ArrayList<>())
                        .add(new FrameObject(mask.mask(), Math.min(BEST_SCORE, mask.score()))
                                .resized(worked.width(), worked.height())
                                .with(prompt.identity(), prompt.category(), null));
            });
        }
        return Objects.requireNonNullElse(loaded.remove(frame), List.of());
    }
}
