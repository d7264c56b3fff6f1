package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.segment.sam.PromptFollower;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The masks of the objects that SAM follows from their prompts: once forward through the video, and once backward. Each part of the way is
 * stored, and begins from nothing but the prompts and the stored masks before it. So a kill costs one part, and changes no byte.
 */
final class FollowedMasks {
    /** Steps from key frame to key frame that a part has. Its images are in memory. */
    private static final int PART = 16;

    /** Pixels that images are reduced to. */
    private static final double MOST_PIXELS = 1024 * 576;

    private static final long BYTES = 220L << 20;

    /** Only a mask that a person gave has the score 1. */
    private static final double BEST_SCORE = 0.99;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    private final ViewPrompts prompts;
    private final Schedule schedule;
    private final PromptStep step;
    private final VideoInfo worked;
    private final StepKey key;
    private final int width;
    private final int height;
    /** Each begins with the key frame that the one before ends with. */
    private final List<FrameRange> parts = new ArrayList<>();

    /** The parts that have masks, by their first frames. */
    private final NavigableMap<Integer, List<StepKey>> stored = new TreeMap<>();

    /** Where the object of a leg was seen last, on the way so far. */
    private final Map<Integer, PromptFollower.Seed> recent = new HashMap<>();

    private final Map<Integer, List<FrameObject>> loaded = new HashMap<>();

    /** @param key covers the prompts, the video, its shots and SAM */
    FollowedMasks(ViewPrompts prompts, Schedule schedule, PromptStep step, VideoInfo worked, StepKey key) {
        this.prompts = prompts;
        this.schedule = schedule;
        this.step = step;
        this.worked = worked;
        this.key = key;
        FrameSize size = new FrameSize(worked.width(), worked.height()).withinPixels(MOST_PIXELS);
        width = size.width();
        height = size.height();
        int[] keys = schedule.keyFrames().stream().toArray();
        for (int i = 0; i < Math.max(1, keys.length - 1); i += PART) {
            parts.add(new FrameRange(keys[i], keys[Math.min(i + PART, keys.length - 1)] + 1));
        }
    }

    /** Computes the parts that are not stored, and returns the seconds that this took. */
    double process(StepProgress progress) {
        double seconds = 0;
        int[] followed = IntStream.range(0, schedule.legs().size())
                .filter(i -> leg(i).method() == Schedule.Method.FOLLOW)
                .toArray();
        for (boolean forward : new boolean[] {true, false}) {
            for (int i = 0; i < parts.size(); i++) {
                FrameRange part = parts.get(forward ? i : parts.size() - 1 - i);
                List<Integer> legs = IntStream.of(followed)
                        .filter(number -> leg(number).isForward() == forward && hasWork(leg(number), part))
                        .filter(number -> missed(number, part) < PromptFollower.PATIENCE)
                        .boxed()
                        .toList();
                if (!legs.isEmpty()) {
                    StepKey own = key.input(forward ? "forward" : "backward").frames(part);
                    Host host = step.host();
                    seconds += host.runner()
                            .runWhole(
                                    own,
                                    part,
                                    BYTES,
                                    alive -> follow(part, legs, forward, () -> alive.accept(0)),
                                    host.store(),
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

    /** A leg that only touches a part has none, unless its points need their mask. */
    private boolean hasWork(Schedule.Leg leg, FrameRange part) {
        int shared = Math.min(leg.end(), part.end()) - Math.max(leg.first(), part.first());
        return shared > 1 || (shared == 1 && leg.from() == leg.last());
    }

    private Schedule.Leg leg(int number) {
        return schedule.legs().get(number);
    }

    /** The key frames up to a part in which the object of a leg was looked for in vain. */
    private int missed(int number, FrameRange part) {
        int seen = recent.containsKey(number)
                ? recent.get(number).frame()
                : leg(number).from();
        int first = leg(number).isForward() ? seen + 1 : part.end() - 1;
        int end = leg(number).isForward() ? part.first() + 1 : seen;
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
        try (Records records = Records.open(step.host().store(), own)) {
            for (int frame = 0; frame < part.size(); frame++) {
                CODEC.decode(records.next())
                        .ifPresent(found -> found.objects().forEach(object -> consumer.accept(found.frame(), object)));
            }
        }
    }

    private List<byte[]> follow(FrameRange part, List<Integer> legs, boolean forward, Runnable alive) {
        List<Integer> keys = IntStream.range(part.first(), part.end())
                .filter(schedule.keyFrames()::get)
                .boxed()
                .sorted(forward ? Comparator.naturalOrder() : Comparator.reverseOrder())
                .toList();
        Map<Integer, Map<Integer, FrameObject>> found = new HashMap<>();
        try (FrameSource source = step.host().videos().apply(step.keys().video())) {
            // A decoder is fast only forward. Images of earlier prompts are read when they are needed.
            Map<Integer, RgbImage> images = new HashMap<>();
            IntStream.range(1, keys.size())
                    .flatMap(i -> IntStream.rangeClosed(0, PromptFollower.STEPS)
                            .map(steps -> PromptFollower.between(keys.get(i - 1), keys.get(i), steps)))
                    .filter(frame -> legs.stream().anyMatch(i -> leg(i).first() <= frame && frame < leg(i).end()))
                    .sorted()
                    .distinct()
                    .forEachOrdered(frame -> images.put(frame, image(source, frame, alive)));
            IntFunction<RgbImage> all =
                    frame -> Objects.requireNonNullElseGet(images.get(frame), () -> image(source, frame, alive));
            String sam = step.segmenter().sam().orElseThrow();
            try (PromptFollower follower = new PromptFollower(step.runtime(), sam, all, width, height, alive)) {
                for (int i = 0; i < keys.size(); i++) {
                    int frame = keys.get(i);
                    if (i > 0) {
                        found.putAll(follower.advance(keys.get(i - 1), frame));
                    }
                    boolean start = i == 0;
                    List<Integer> beginning = legs.stream()
                            .filter(number -> leg(number).from() == frame
                                    || (start && leg(number).from() < frame == forward))
                            .toList();
                    found.computeIfAbsent(frame, none -> new TreeMap<>())
                            .putAll(begin(follower, beginning, frame, part));
                }
            }
        }
        return IntStream.range(part.first(), part.end())
                .mapToObj(frame ->
                        CODEC.encode(Optional.ofNullable(found.get(frame)).map(objects -> numbered(frame, objects))))
                .toList();
    }

    /** Returns the masks that points have got in this frame. */
    private Map<Integer, FrameObject> begin(PromptFollower follower, List<Integer> legs, int frame, FrameRange part) {
        Map<Integer, PromptFollower.Seed> seeds = new TreeMap<>();
        legs.forEach(number -> seeds.put(number, seed(number)));
        // Objects whose masks are of one frame share its crops.
        Stream.concat(seeds.values().stream(), legs.stream().flatMap(number -> Stream.ofNullable(recent.get(number))))
                .collect(Collectors.groupingBy(
                        PromptFollower.Seed::frame,
                        TreeMap::new,
                        Collectors.mapping(seed -> seed.object().mask().box(), Collectors.toList())))
                .forEach(follower::share);
        Map<Integer, FrameObject> masks = new TreeMap<>();
        seeds.forEach((number, seed) -> follower.begin(
                        number,
                        seed,
                        new FrameRange(leg(number).first(), leg(number).end()),
                        Optional.ofNullable(recent.get(number)),
                        missed(number, part))
                .filter(mask -> seed.frame() == frame && !seed.points().isEmpty())
                .ifPresent(mask -> masks.put(number, mask)));
        return masks;
    }

    /** Each object has the number of its leg as its identity. */
    private FrameObjects numbered(int frame, Map<Integer, FrameObject> objects) {
        List<FrameObject> numbered = objects.entrySet().stream()
                .map(one -> one.getValue().with(new Identity(0, one.getKey(), /* whole= */ true), null, null))
                .toList();
        return new FrameObjects(frame, width, height, numbered);
    }

    private ViewPrompts.Prompt prompt(int number) {
        return ViewPrompts.of(leg(number).identity(), prompts.at(leg(number).from()));
    }

    private PromptFollower.Seed seed(int number) {
        ViewPrompts.Prompt prompt = prompt(number);
        return new PromptFollower.Seed(prompt.frame(), prompt.object().resized(width, height), prompt.points());
    }

    private RgbImage image(FrameSource source, int frame, Runnable alive) {
        alive.run();
        return source.read(frame).resized(width, height);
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
