package io.flowcut.activities.assembly;

import com.google.common.collect.Lists;
import io.flowcut.activities.assembly.LabelSorter.Sorted;
import io.flowcut.activities.assembly.SegmentSelector.SelectedSegment;
import io.flowcut.activities.assembly.VideoEvidence.Counts;
import io.flowcut.activities.assembly.VideoEvidence.Window;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the frames of one video whose confirmed pseudo-labels are taught. A few windows are held back. The rest is divided into equal periods, and each
 * gives its best frame, so that the dataset covers the video and does not grow with its length. Every frame with a person's label is taken.
 */
final class ConfirmedFrames {

    /** Unless {@code assembly.maxSegments} says otherwise. */
    private static final int PERIODS = 128;

    /** One frame in so many is held back, within the limits of the windows. A video with fewer frames has no window. */
    private static final int ONE_IN = 8;

    private static final int SHORTEST_WINDOW = 3;
    private static final int LONGEST_WINDOW = 24;
    private static final int MOST_WINDOWS = 4;

    /** From this share of confirmed masks on, the labelling suits the video, so that it can be trusted where it has found nothing. */
    private static final double RELIABLE = 0.75;

    private final SourceVideo video;
    private final LabelledFrames labelled;
    private final LabelSorter sorter;
    private final List<String> files;
    private final AssemblyConfig config;
    private final SortedMap<Integer, VideoEvidence.Frame> taken = new TreeMap<>();
    private final BitSet heldBack = new BitSet();
    private Counts counts = Counts.NONE;

    /**
     * A frame with an object to teach.
     *
     * @param worth its objects less its doubtful masks
     */
    private record Candidate(int frame, double worth, boolean given) {}

    /** @param files the file of each frame */
    ConfirmedFrames(SourceVideo video, LabelSorter sorter, List<String> files, AssemblyConfig config) {
        this.video = video;
        this.sorter = sorter;
        this.files = files;
        this.config = config;
        labelled = video.coverage().frames();
    }

    /** Called once. */
    VideoEvidence process(Consumer<SelectedSegment> sink, StepProgress progress) {
        List<Candidate> candidates = candidates(progress);
        List<Window> windows = windows(candidates);
        List<Candidate> open = candidates.stream()
                .filter(one -> !one.given() && !heldBack.get(one.frame()))
                .toList();
        int periods = Math.min(config.maxSegments() > 0 ? config.maxSegments() : PERIODS, (open.size() + 1) / 2);
        for (long i = 0; i < periods; i++) {
            List<Candidate> period =
                    open.subList((int) (i * open.size() / periods), (int) ((i + 1) * open.size() / periods));
            int best = period.indexOf(Collections.max(period, Comparator.comparingDouble(Candidate::worth)));
            int first = Math.max(0, Math.min(best, period.size() - 2));
            take(period.subList(first, Math.min(period.size(), first + 2)), sink);
        }
        for (List<Candidate> two :
                Lists.partition(candidates.stream().filter(Candidate::given).toList(), 2)) {
            take(two, sink);
            progress.finished(two.get(0).frame());
        }
        return new VideoEvidence(video.videoId(), counts, List.copyOf(taken.values()), windows);
    }

    /** Frames in a row with the very same masks count once, by their middle one: in slow motion, the masks were made for that. */
    private List<Candidate> candidates(StepProgress progress) {
        List<Candidate> candidates = new ArrayList<>();
        int frames = labelled.count();
        int first = 0;
        while (first < frames) {
            List<Rle> masks = sorter.labels(labelled.frame(first));
            int end = first + 1;
            while (end < frames
                    && isComplete(end) == isComplete(first)
                    && masks.equals(sorter.labels(labelled.frame(end)))) {
                progress.finished(end++);
            }
            int frame = labelled.frame((first + end - 1) / 2);
            Sorted sorted = sorter.at(frame);
            int objects = sorted.objects().size();
            long repeats = (long) end - first;
            counts = counts.plus(new Counts(
                    repeats * objects,
                    repeats * sorted.doubtful().size(),
                    repeats * sorted.refuted().size(),
                    0));
            if (objects > 0) {
                candidates.add(new Candidate(
                        frame,
                        objects - 0.5 * sorted.doubtful().size(),
                        !sorted.given().isEmpty()));
            }
            progress.finished(end);
            first = end;
        }
        return candidates;
    }

    private boolean isComplete(int position) {
        return FrameRanges.contain(video.complete(), labelled.frame(position));
    }

    /** They are spread over the frames with objects, of which a recording may have few. */
    private List<Window> windows(List<Candidate> candidates) {
        int share = candidates.size() / ONE_IN;
        int length = Math.max(SHORTEST_WINDOW, Math.min(LONGEST_WINDOW, share));
        int count = share == 0 ? 0 : Math.max(1, Math.min(MOST_WINDOWS, share / LONGEST_WINDOW));
        List<Window> windows = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            int middle = (int) ((2 * i + 1) * candidates.size() / (2L * count));
            int first = labelled.before(candidates.get(middle - length / 2).frame());
            windows.add(window(
                    IntStream.range(first, first + length).map(labelled::frame).toArray()));
        }
        return windows;
    }

    private Window window(int[] frames) {
        Map<Integer, List<TrackMask>> masks = new TreeMap<>();
        Map<Integer, Track> whole = new HashMap<>();
        List<VideoEvidence.Frame> described = new ArrayList<>();
        for (int frame : frames) {
            Sorted sorted = sorter.at(frame);
            sorted.objects().forEach(seen -> whole.put(seen.track().id(), seen.track()));
            sorted.objects()
                    .forEach(seen -> masks.computeIfAbsent(seen.track().id(), id -> new ArrayList<>())
                            .add(seen.mask()));
            described.add(describe(frame, sorted, List.of()));
            counts = counts.plus(new Counts(0, 0, 0, sorted.confirmed().size()));
            heldBack.set(frame);
        }
        List<Track> tracks = new ArrayList<>();
        masks.forEach((id, own) -> tracks.add(new Track(
                id,
                own.get(0).score(),
                own,
                Objects.requireNonNull(whole.get(id)).named())));
        return new Window(described, tracks);
    }

    /** @param hidden confirmed masks that are not taught */
    private VideoEvidence.Frame describe(int frame, Sorted sorted, List<Rle> hidden) {
        boolean reliable = counts.confirmed() >= RELIABLE * (double) (counts.confirmed() + counts.doubtful());
        List<Rle> doubtful = Stream.of(sorted.doubtful(), hidden, sorted.suspected())
                .flatMap(List::stream)
                .toList();
        // A person who labels some objects says nothing of the others.
        boolean exhaustive = reliable && !sorted.confirmed().isEmpty();
        return new VideoEvidence.Frame(frame, exhaustive, doubtful, sorted.refuted());
    }

    /** Two frames are a pair if they are near and have the same tracks. Otherwise each is a segment of its own. */
    private void take(List<Candidate> oneOrTwo, Consumer<SelectedSegment> sink) {
        int first = oneOrTwo.get(0).frame();
        int second = oneOrTwo.getLast().frame();
        List<Seen<Track>> before = teach(first);
        List<Seen<Track>> after = teach(second);
        boolean near =
                Math.round((labelled.before(second) - labelled.before(first)) / video.stride()) <= config.maxGap();
        if (near && Lists.transform(before, Seen::index).equals(Lists.transform(after, Seen::index))) {
            sink.accept(segment(before, after));
        } else {
            sink.accept(segment(before, before));
            sink.accept(segment(after, after));
        }
    }

    /** The objects of a frame. In a window, these are only those of a person. */
    private List<Seen<Track>> teach(int frame) {
        Sorted sorted = sorter.at(frame);
        boolean inWindow = heldBack.get(frame);
        taken.put(frame, describe(frame, sorted, inWindow ? LabelSorter.pixels(sorted.confirmed()) : List.of()));
        return inWindow ? sorted.given() : sorted.objects();
    }

    private SelectedSegment segment(List<Seen<Track>> before, List<Seen<Track>> after) {
        List<SegmentObject> objects = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            Track track = before.get(i).track();
            objects.add(new SegmentObject(
                    track.score(), List.of(before.get(i).pixels(), after.get(i).pixels()), track.className()));
        }
        List<Integer> frames = List.of(before.get(0).frame(), after.get(0).frame());
        return new SelectedSegment(frames.stream().map(files::get).toList(), new Segment(frames, objects));
    }
}
