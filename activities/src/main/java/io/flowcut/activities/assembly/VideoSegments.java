package io.flowcut.activities.assembly;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import io.flowcut.activities.assembly.DatasetVideos.DatasetVideo;
import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.assembly.DatasetVideos.Source;
import io.flowcut.activities.assembly.SegmentSelector.SelectedSegment;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Segment;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.assembly.AssemblyResult.LeftOut;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the segments of a dataset's videos from local files of the selections. Where several label outputs hold one video, or one output holds
 * it under several ids, each frame is taken from one of them: that with the most objects that people gave or checked, and of equal ones that
 * with the higher mean score in the video. Masks are never held, only some numbers for each frame of one video.
 *
 * @param folder has the segments of each selection, in a file that is named by their SHA-256
 */
record VideoSegments(Path folder, AssemblyConfig config) {
    private static final ObjectReader READER = Json.COMPACT.readerFor(SelectedSegment.class);

    interface Visitor {
        void visit(SelectedSegment segment) throws IOException;
    }

    /**
     * The source that a frame is taken from.
     *
     * @param given its objects in that frame that people gave or checked
     */
    private record Choice(long given, double meanScore, Source source) {

        private static final Comparator<Source> ORDER = Comparator.comparing(Source::segments)
                .thenComparingLong(source -> source.video().offset());
        private static final Comparator<Choice> BEST_LAST = Comparator.comparingLong(Choice::given)
                .thenComparingDouble(Choice::meanScore)
                .thenComparing(Choice::source, ORDER.reversed());
    }

    /** Passes on the segments of a video, the files named by the video's folder, and returns what it left out. */
    Dropped forEach(DatasetVideo video, Visitor visitor) throws IOException {
        Map<Integer, Choice> choices = video.sources().size() == 1 ? Map.of() : choose(video);
        Predicate<Segment> limit = limit(video, choices);
        FrameCounts offered = new FrameCounts();
        FrameCounts taken = new FrameCounts();
        Dropped duplicates = readChosen(video, choices, segment -> {
            offered.add(segment.segment());
            if (limit.test(segment.segment())) {
                taken.add(segment.segment());
                visitor.visit(named(segment, video.folder()));
            }
        });
        LeftOut objects = new LeftOut(0, 0, 0, 0, 0, offered.objects() - taken.objects());
        return duplicates.plus(new Dropped(0, 0, 0, 0, 0, 0, offered.segments() - taken.segments(), 0, objects));
    }

    /** The frames that some segments of a source have, ascending. */
    IntStream frames(Source source, Predicate<Segment> wanted) {
        BitSet frames = new BitSet();
        scan(source, segment -> {
            if (wanted.test(segment)) {
                segment.frames().forEach(frames::set);
            }
        });
        return frames.stream();
    }

    /** The frames in which a source has objects of each class. */
    Map<String, BitSet> framesByClass(Source source) {
        Map<String, BitSet> frames = new HashMap<>();
        scan(
                source,
                segment -> segment.objects()
                        .forEach(object -> segment.frames()
                                .forEach(frames.computeIfAbsent(object.className(), name -> new BitSet())::set)));
        return frames;
    }

    private void scan(Source source, Consumer<Segment> action) {
        try {
            read(source, selected -> action.accept(selected.segment()));
        } catch (IOException e) {
            throw FlowCutException.storage(folder.resolve(source.segments()), "cannot be read: " + e.getMessage(), e);
        }
    }

    /** That of each source of a video whose labels were sorted. */
    List<VideoEvidence> evidence(DatasetVideo video) throws IOException {
        List<VideoEvidence> all = new ArrayList<>();
        for (Source source : video.sources()) {
            Long offset = source.video().evidence();
            if (offset != null) {
                try (FileChannel channel = FileChannel.open(folder.resolve(source.segments()))) {
                    all.add(Json.COMPACT.readValue(
                            Channels.newInputStream(channel.position(offset)), VideoEvidence.class));
                }
            }
        }
        return all;
    }

    /** Says of one chosen segment after the other whether it is taken. Those with true objects come first where not all are. */
    private Predicate<Segment> limit(DatasetVideo video, Map<Integer, Choice> choices) throws IOException {
        if (config.maxSegments() == 0) {
            return segment -> true;
        }
        LongAdder checked = new LongAdder();
        LongAdder others = new LongAdder();
        readChosen(video, choices, segment -> (trueObjects(segment.segment()) > 0 ? checked : others).increment());
        long wanted = Math.min(config.maxSegments(), checked.sum());
        BooleanSupplier ofTrue = spread(checked.sum(), wanted);
        BooleanSupplier ofOthers = spread(others.sum(), Math.min(config.maxSegments() - wanted, others.sum()));
        return segment -> (trueObjects(segment) > 0 ? ofTrue : ofOthers).getAsBoolean();
    }

    /**
     * Passes on what is chosen of each source, and returns the duplicates. A pair that loses one of its frames leaves the other as a single one.
     *
     * @param choices none for a video with one source
     */
    private Dropped readChosen(DatasetVideo video, Map<Integer, Choice> choices, Visitor visitor) throws IOException {
        LongAdder segments = new LongAdder();
        long objects = 0;
        BitSet passed = new BitSet();
        for (Source source : video.sources()) {
            Predicate<Integer> own = frame ->
                    !choices.containsKey(frame) || choices.get(frame).source().equals(source);
            FrameCounts lost = new FrameCounts();
            read(source, segment -> {
                List<Integer> frames = segment.segment().frames();
                if (frames.stream().allMatch(own.and(video::has))) {
                    frames.forEach(passed::set);
                    visitor.visit(segment);
                    return;
                }
                if (!frames.stream().filter(video::has).allMatch(own)) {
                    segments.increment();
                }
                for (int side = 0; side < frames.size(); side++) {
                    if (!video.has(frames.get(side))) {
                        continue;
                    }
                    if (!own.test(frames.get(side))) {
                        lost.add(alone(segment, side).segment());
                    } else if (!passed.get(frames.get(side))) {
                        passed.set(frames.get(side));
                        visitor.visit(alone(segment, side));
                    }
                }
            });
            objects += lost.objects();
        }
        return new Dropped(0, 0, 0, 0, 0, segments.sum(), 0, 0, new LeftOut(0, 0, 0, 0, objects, 0));
    }

    /** One frame of a segment, twice. */
    private static SelectedSegment alone(SelectedSegment segment, int side) {
        List<Segment.SegmentObject> objects = segment.segment().objects().stream()
                .map(object -> new Segment.SegmentObject(
                        object.score(), Collections.nCopies(2, object.masks().get(side)), object.category()))
                .toList();
        return new SelectedSegment(
                Collections.nCopies(2, segment.files().get(side)),
                new Segment(Collections.nCopies(2, segment.segment().frames().get(side)), objects));
    }

    private Map<Integer, Choice> choose(DatasetVideo video) throws IOException {
        Map<Integer, Choice> choices = new HashMap<>();
        for (Source source : video.sources()) {
            boolean prompted = source.video().labelledBy().has(Provenance.Source.PROMPTS);
            Map<Integer, Long> given = new HashMap<>();
            DoubleSummaryStatistics scores = new DoubleSummaryStatistics();
            read(source, selected -> {
                Segment segment = selected.segment();
                long count = prompted ? segment.objects().size() : trueObjects(segment);
                segment.frames().forEach(frame -> given.merge(frame, count, Math::max));
                segment.objects().forEach(object -> scores.accept(object.score()));
            });
            given.forEach((frame, count) -> choices.merge(
                    frame, new Choice(count, scores.getAverage(), source), BinaryOperator.maxBy(Choice.BEST_LAST)));
        }
        return choices;
    }

    private static long trueObjects(Segment segment) {
        return segment.objects().stream().filter(Segment.SegmentObject::isTrue).count();
    }

    private void read(Source source, Visitor visitor) throws IOException {
        Path file = folder.resolve(source.segments());
        IndexedVideo video = source.video();
        try (FileChannel channel = FileChannel.open(file);
                MappingIterator<SelectedSegment> segments =
                        READER.readValues(Channels.newInputStream(channel.position(video.offset())))) {
            for (int i = 0; i < video.segments(); i++) {
                if (!segments.hasNextValue()) {
                    String cause = "ends before the segments of " + video.videoId();
                    throw FlowCutException.storage(file, cause, new EOFException());
                }
                visitor.visit(segments.nextValue());
            }
        }
    }

    private static SelectedSegment named(SelectedSegment segment, String name) {
        Stream<String> files = segment.files().stream().map(file -> file.substring(file.lastIndexOf('/') + 1));
        return new SelectedSegment(files.map(file -> name + "/" + file).toList(), segment.segment());
    }

    /** Says of one thing after the other whether it is among so many that are spread evenly over all. */
    private static BooleanSupplier spread(long count, long wanted) {
        AtomicLong position = new AtomicLong();
        return () -> position.get() * wanted / count < position.incrementAndGet() * wanted / count;
    }
}
