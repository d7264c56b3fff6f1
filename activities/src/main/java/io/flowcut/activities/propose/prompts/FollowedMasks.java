package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.propose.prompts.Schedule.Span;
import io.flowcut.activities.segment.sam.PromptFollower;
import io.flowcut.activities.segment.sam.PromptFollower.Seed;
import io.flowcut.activities.segment.sam.SamQuality;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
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

    private static final long BYTES = 380L << 20;

    /** Only a mask that a person gave has the score 1. */
    private static final double BEST_SCORE = 0.99;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    private final Schedule schedule;
    private final VideoInfo video;
    private final Host host;
    private final PromptProposer proposer;
    private final StepKey key;
    private final int width;
    private final int height;
    /** Each begins with the key frame that the one before ends with. */
    private final List<FrameRange> parts = new ArrayList<>();

    /** The records of the parts that have masks, by their first frames. */
    private final Map<Integer, List<Stored>> stored = new HashMap<>();
    /** Where the object of a span was seen last, on the way so far. */
    private final Map<Integer, Seed> recent = new HashMap<>();

    private final Map<Integer, List<FrameObject>> loaded = new HashMap<>();

    private record Stored(StepKey key, FrameRange part) {}

    /** @param key covers the prompts, the video, its shots and SAM */
    FollowedMasks(Schedule schedule, VideoInfo video, Host host, PromptProposer proposer, StepKey key) {
        this.schedule = schedule;
        this.video = video;
        this.host = host;
        this.proposer = proposer;
        this.key = key;
        VideoInfo worked = schedule.prompts.worked;
        boolean full = proposer.segmenter().quality() == SamQuality.FULL;
        // SAM stretches a frame to a square anyway.
        FrameSize size = full
                ? new FrameSize(Math.min(worked.width(), Sam.TRAINED_SIDE), Math.min(worked.height(), Sam.TRAINED_SIDE))
                : new FrameSize(worked.width(), worked.height()).withinPixels(MOST_PIXELS);
        int steps = full ? PART * PromptFollower.STEPS : PART;
        width = size.width();
        height = size.height();
        int[] keys = schedule.keyFrames.stream().toArray();
        for (int i = 0; i < Math.max(1, keys.length - 1); i += steps) {
            parts.add(new FrameRange(keys[i], keys[Math.min(i + steps, keys.length - 1)] + 1));
        }
    }

    /** Computes the parts that are not stored, and returns the seconds that this took. */
    double process(StepProgress progress) {
        double seconds = 0;
        for (boolean forward : new boolean[] {true, false}) {
            for (int i = 0; i < parts.size(); i++) {
                FrameRange part = parts.get(forward ? i : parts.size() - 1 - i);
                List<Span> spans = schedule.spans.stream()
                        .filter(span -> span.method() == Schedule.Method.FOLLOW && span.isForward() == forward)
                        .filter(span -> hasWork(span, part)
                                && missed(span, part)
                                        < proposer.segmenter().quality().patience())
                        .toList();
                if (!spans.isEmpty()) {
                    Stored own = new Stored(
                            key.input(forward ? "forward" : "backward").frames(part), part);
                    Function<IntConsumer, List<byte[]>> step =
                            alive -> follow(part, spans, forward, () -> alive.accept(0));
                    seconds += host.runner()
                            .runWhole(own.key, part, BYTES, "calls of the network", step, host.store(), progress)
                            .seconds();
                    stored.computeIfAbsent(part.first(), none -> new ArrayList<>())
                            .add(own);
                    BinaryOperator<Seed> later = (one, other) -> other.frame() > one.frame() == forward ? other : one;
                    read(own, (number, seen) -> recent.merge(number, seen, later));
                    progress.finished(0);
                }
            }
        }
        return seconds;
    }

    /** A span that only touches a part has none, unless its points need their mask. */
    private boolean hasWork(Span span, FrameRange part) {
        int shared = Math.min(span.end(), part.end()) - Math.max(span.first(), part.first());
        return shared > 1 || (shared == 1 && span.from() == span.last());
    }

    /** The key frames up to a part in which the object of a span was looked for in vain. */
    private int missed(Span span, FrameRange part) {
        Seed last = recent.get(span.number());
        int seen = last == null ? span.from() : last.frame();
        int first = span.isForward() ? seen + 1 : part.end() - 1;
        int end = span.isForward() ? part.first() + 1 : seen;
        return first < end ? schedule.keyFrames.get(first, end).cardinality() : 0;
    }

    /** Hands over each mask of a part with the number of its span. */
    private void read(Stored own, BiConsumer<Integer, Seed> consumer) {
        try (Records records = Records.open(host.store(), own.key)) {
            for (int frame = own.part.first(); frame < own.part.end(); frame++) {
                Optional<FrameObjects> found = CODEC.decode(records.next());
                for (FrameObject object : found.map(FrameObjects::objects).orElse(List.of())) {
                    int span = Objects.requireNonNull(object.identity()).number();
                    consumer.accept(span, new Seed(frame, object, List.of()));
                }
            }
        }
    }

    private List<byte[]> follow(FrameRange part, List<Span> spans, boolean forward, Runnable alive) {
        List<Integer> keys = IntStream.range(part.first(), part.end())
                .filter(schedule.keyFrames::get)
                .boxed()
                .sorted(forward ? Comparator.naturalOrder() : Comparator.reverseOrder())
                .toList();
        Map<Integer, Map<Integer, FrameObject>> found = new HashMap<>();
        try (FrameSource source = host.videos().apply(video)) {
            IntFunction<RgbImage> read = frame -> {
                alive.run();
                return source.read(frame).resized(width, height);
            };
            // A decoder is fast only forward. Images of earlier prompts are read when they are needed.
            Map<Integer, RgbImage> images = new HashMap<>();
            IntStream.range(1, keys.size())
                    .flatMap(i -> IntStream.rangeClosed(0, PromptFollower.STEPS)
                            .map(steps -> PromptFollower.between(keys.get(i - 1), keys.get(i), steps)))
                    .filter(frame -> spans.stream().anyMatch(span -> span.first() <= frame && frame < span.end()))
                    .sorted()
                    .distinct()
                    .forEachOrdered(frame -> images.put(frame, read.apply(frame)));
            IntFunction<RgbImage> all = frame -> images.containsKey(frame) ? images.get(frame) : read.apply(frame);
            String sam = proposer.segmenter().sam().orElseThrow();
            try (PromptFollower follower = new PromptFollower(
                    proposer.runtime(), sam, proposer.segmenter().quality(), all, width, height, alive)) {
                for (int i = 0; i < keys.size(); i++) {
                    int frame = keys.get(i);
                    if (i > 0) {
                        found.putAll(follower.advance(keys.get(i - 1), frame));
                    }
                    boolean start = i == 0;
                    List<Span> beginning = spans.stream()
                            .filter(span -> span.from() == frame || (start && span.from() < frame == forward))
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
    private Map<Integer, FrameObject> begin(PromptFollower follower, List<Span> spans, int frame, FrameRange part) {
        List<Seed> seeds = new ArrayList<>();
        for (Span span : spans) {
            ViewPrompts.Prompt prompt = prompt(span);
            seeds.add(new Seed(span.from(), prompt.object().resized(width, height), prompt.points()));
        }
        // Objects whose masks are of one frame share its crops.
        Map<Integer, List<Box>> boxes = new TreeMap<>();
        Stream<Seed> lastSeen = spans.stream().flatMap(span -> Stream.ofNullable(recent.get(span.number())));
        for (Seed seed : Stream.concat(seeds.stream(), lastSeen).toList()) {
            Box box = seed.object().mask().box();
            boxes.computeIfAbsent(seed.frame(), none -> new ArrayList<>()).add(box);
        }
        boxes.forEach(follower::share);
        Map<Integer, FrameObject> masks = new TreeMap<>();
        for (int i = 0; i < spans.size(); i++) {
            Span span = spans.get(i);
            Seed seed = seeds.get(i);
            Optional<Seed> last = Optional.ofNullable(recent.get(span.number()));
            follower.begin(span.number(), seed, new FrameRange(span.first(), span.end()), last, missed(span, part))
                    .filter(mask -> seed.frame() == frame && !seed.points().isEmpty())
                    .ifPresent(mask -> masks.put(span.number(), mask));
        }
        return masks;
    }

    /** Each object has the number of its span as its identity. */
    private FrameObjects numbered(int frame, Map<Integer, FrameObject> objects) {
        List<FrameObject> numbered = new ArrayList<>();
        objects.forEach((span, one) -> numbered.add(one.with(new Identity(0, span, /* whole= */ true), null, null)));
        return new FrameObjects(frame, width, height, numbered);
    }

    private ViewPrompts.Prompt prompt(Span span) {
        return ViewPrompts.of(span.identity(), schedule.prompts.at(span.from()));
    }

    /** Is asked for all frames in order, after {@link #process}. */
    List<FrameObject> at(int frame) {
        Map<Span, ViewPrompts.Prompt> given = new HashMap<>();
        VideoInfo worked = schedule.prompts.worked;
        for (Stored own : stored.getOrDefault(frame, List.of())) {
            read(own, (number, seen) -> {
                ViewPrompts.Prompt prompt = given.computeIfAbsent(schedule.spans.get(number), this::prompt);
                FrameObject found = seen.object().resized(worked.width(), worked.height());
                FrameObject object = new FrameObject(found.mask(), Math.min(BEST_SCORE, found.score()))
                        .with(prompt.identity(), prompt.object().category(), null);
                loaded.computeIfAbsent(seen.frame(), none -> new ArrayList<>()).add(object);
            });
        }
        return Objects.requireNonNullElse(loaded.remove(frame), List.of());
    }
}
