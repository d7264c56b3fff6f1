package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelSpill;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The labels of a video in its own frames and pixels. They lie in a temporary file, so that they may be larger than memory. */
public final class VideoPrompts implements AutoCloseable {

    /** Share of the objects that may lie wholly outside the frame before the labels are taken for those of a larger copy. */
    private static final double MOST_OUTSIDE = 0.1;

    private final String file;
    final VideoInfo video;
    private final StoredPrompts prompts;
    private final LabelSpill spill;
    private final NavigableMap<Integer, List<Label>> frames = new TreeMap<>();

    /** The ids of the tracks by the identities of the labels. */
    private final Map<Long, Integer> ids = new HashMap<>();

    private boolean complete;

    /**
     * An object in a frame.
     *
     * @param id that of its track; 0 where the labels have no identities
     * @param pixels its mask, or its box filled
     * @param points x and y in pixels, where only points are given
     * @param score 1 if a person gave it
     */
    record Given(int id, @Nullable String category, Shape.Kind kind, Rle pixels, List<double[]> points, double score) {
        boolean isMask() {
            return kind == Shape.Kind.MASK || kind == Shape.Kind.POLYGONS;
        }
    }

    /**
     * @param video the whole video, which has prompts
     * @throws FlowCutException of type BadInput when they do not fit it, with the option that decides where there is one
     */
    public VideoPrompts(VideoInfo video, ArtifactStore store, StepProgress progress) {
        this.video = video;
        PromptsConfig.Labels labels = video.source().prompts().orElseThrow();
        file = "prompts " + labels.file();
        prompts = StoredPrompts.read(store, labels);
        spill = new LabelSpill(store);
        FrameNumbers numbers = new FrameNumbers(file, prompts, video.frames(), VideoIndex.fileNames(video, store));
        StepProgress read = progress.tally("labels read");
        forEach(store, read, label -> numbers.note(label.image()));
        try {
            place(store, read, numbers);
        } catch (RuntimeException e) {
            spill.close();
            throw e;
        }
    }

    /** Those of the video that this is a view of. */
    static VideoPrompts ofView(VideoInfo view, ArtifactStore store, StepProgress progress) {
        return new VideoPrompts(VideoIndex.whole(view, store), store, progress);
    }

    private void forEach(ArtifactStore store, StepProgress read, Consumer<Label> consumer) {
        try (JsonLines.Reader<Label> reader = JsonLines.open(store, prompts.labels(), Label.class)) {
            reader.forEachRemaining(label -> {
                consumer.accept(label);
                read.finished(0);
            });
        }
    }

    private void place(ArtifactStore store, StepProgress read, FrameNumbers numbers) {
        Set<Integer> listed = new HashSet<>();
        Map<Long, Integer> firstSeen = new TreeMap<>();
        IntSummaryStatistics outside = new IntSummaryStatistics();
        forEach(store, read, label -> {
            int frame = numbers.of(label.image());
            listed.add(frame);
            if (label.shape().kind() == Shape.Kind.NONE) {
                return;
            }
            List<Label> ofFrame = frames.computeIfAbsent(frame, none -> spill.newList());
            if (label.shape().kind() != Shape.Kind.IGNORED) {
                Shape shape = inPixels(label);
                ofFrame.add(new Label(label.image(), label.identity(), label.category(), shape, label.confidence()));
                if (shape.showsObject()) {
                    double[] box = shape.bounds();
                    boolean beyond = box[0] >= video.width() || box[1] >= video.height();
                    outside.accept(beyond && !shape.points().isEmpty() ? 1 : 0);
                }
                if (label.identity() != null) {
                    complete |= firstSeen.computeIfAbsent(label.identity(), none -> frame) != frame;
                }
            }
        });
        if (outside.getCount() == 0) {
            throw FlowCutException.badInput(
                    file,
                    "no labels for this video; with --add-missing, FlowCut finds the objects of such videos itself");
        }
        if (outside.getAverage() > MOST_OUTSIDE) {
            throw FlowCutException.badInput(
                    file,
                    outside.getSum() + " of " + outside.getCount() + " objects are outside the frame of "
                            + video.width() + "x" + video.height()
                            + "; if they were drawn on a larger copy, give its size with --prompts-size WIDTHxHEIGHT");
        }
        complete = (complete || firstSeen.isEmpty()) && !prompts.marksOutside();
        number(firstSeen.keySet());
        addEmptyFrames(listed);
    }

    /** Tracks count from 1, so an identity of 0, or a huge one, gets the lowest number that is free. */
    private void number(Set<Long> identities) {
        long free = 0;
        for (long identity : identities) {
            boolean usable = identity >= 1 && identity < Integer.MAX_VALUE / 2;
            while (!usable && identities.contains(++free)) {
                // That number is taken.
            }
            ids.put(identity, (int) (usable ? identity : free));
        }
    }

    /** Exports list the images that nobody labelled just as those without objects. So an empty one counts only where most have labels. */
    private void addEmptyFrames(Set<Integer> listed) {
        if (complete && frames.size() > 1) {
            long inARow = frames.keySet().stream()
                    .filter(frame -> frames.containsKey(frame + 1))
                    .count();
            Set<Integer> empty = new HashSet<>(listed.size() <= 2 * frames.size() ? listed : Set.of());
            if (2 * inARow >= frames.size()) {
                IntStream.range(frames.firstKey(), frames.lastKey()).forEach(empty::add);
            }
            empty.forEach(frame -> frames.putIfAbsent(frame, List.of()));
        }
    }

    private Shape inPixels(Label label) {
        FrameSize drawn = new FrameSize(label.image().width(), label.image().height());
        boolean normalised = label.image().normalised();
        if (!prompts.size().isEmpty() && !normalised) {
            String[] sides = prompts.size().split("x");
            drawn = new FrameSize(Integer.parseInt(sides[0]), Integer.parseInt(sides[1]));
        } else if (drawn.width() == 0 || drawn.height() == 0) {
            return label.shape();
        } else if (!normalised && !drawn.hasShapeOf(video.width(), video.height())) {
            String advice =
                    "if they are stretched, and neither cropped nor padded, say so with --prompts-size " + drawn;
            throw FlowCutException.badInput(
                    file,
                    "drawn on images of " + drawn + ", whose aspect ratio differs from the video's " + video.width()
                            + "x" + video.height() + "; " + advice);
        }
        return label.shape().scaled((double) video.width() / drawn.width(), (double) video.height() / drawn.height());
    }

    /** The frames that have labels, which may say that there is no object. */
    NavigableSet<Integer> frames() {
        return frames.navigableKeySet();
    }

    /** @throws FlowCutException of type BadInput when the range that is labelled has no prompt */
    public void requireSomeIn(LabelledFrames range) {
        if (frames.subMap(range.first(), range.end()).values().stream().allMatch(List::isEmpty)) {
            throw FlowCutException.badInput(
                    file,
                    "the labels are for frames " + frames.firstKey() + " to " + frames.lastKey()
                            + ", and none is in the range from " + range.first() + " to " + (range.end() - 1));
        }
    }

    /** The highest id that the labels give. */
    int lastId() {
        return ids.values().stream().reduce(0, Math::max);
    }

    /** The id of the parent that the labels give a track; 0 for none. */
    int parent(int id) {
        // An identity that can have a parent is the id of its track.
        return ids.getOrDefault(prompts.parents().getOrDefault((long) id, -1L), 0);
    }

    /** Whether an object is gone where a frame with labels lacks it. It is not where each object is given only once. */
    boolean isComplete() {
        return complete;
    }

    /** The objects of a frame, in an order that does not depend on that of the file. Labels of one identity are parts of one object. */
    List<Given> at(int frame) {
        List<Given> all = new ArrayList<>();
        Map<Integer, Given> identified = new TreeMap<>();
        for (Label label : frames.getOrDefault(frame, List.of())) {
            Shape shape = label.shape();
            int id = label.identity() == null ? 0 : Objects.requireNonNull(ids.get(label.identity()));
            Rle pixels = shape.showsObject()
                    ? shape.pixels(video.width(), video.height())
                    : Rle.empty(video.width(), video.height());
            List<double[]> points = shape.kind() == Shape.Kind.POINTS ? shape.points() : List.of();
            double score = Objects.requireNonNullElse(label.confidence(), 1.0);
            Given one = new Given(id, label.category(), shape.kind(), pixels, points, score);
            if (id > 0) {
                identified.merge(id, one, VideoPrompts::joined);
            } else {
                all.add(one);
            }
        }
        all.sort(Comparator.comparing(one -> one.pixels().compressed()));
        all.addAll(identified.values());
        return all;
    }

    private static Given joined(Given one, Given other) {
        if (one.kind() != other.kind() && !(one.isMask() && other.isMask())) {
            return one.kind().compareTo(other.kind()) > 0 ? one : other;
        }
        List<double[]> points =
                Stream.concat(one.points.stream(), other.points.stream()).toList();
        return new Given(
                one.id, one.category, one.kind, one.pixels.or(other.pixels), points, Math.min(one.score, other.score));
    }

    @Override
    public void close() {
        spill.close();
    }
}
