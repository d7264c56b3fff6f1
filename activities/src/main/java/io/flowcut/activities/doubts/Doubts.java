package io.flowcut.activities.doubts;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** What remains of the doubts about a video when its labels change. A change never adds a doubt. */
public final class Doubts {
    static final Comparator<Doubt> MOST_SEVERE_FIRST =
            Comparator.comparingDouble(Doubt::severity).reversed();

    private Doubts() {}

    /** The severity of several doubts together, as if each took its share of what the others leave. */
    public static double severity(List<Doubt> doubts) {
        double trusted = 1;
        for (Doubt doubt : doubts) {
            trusted *= 1 - doubt.severity();
        }
        return rounded(1 - trusted);
    }

    static double rounded(double severity) {
        return Math.max(1, Math.round(100 * severity)) / 100.0;
    }

    /** The doubts about a video, without the frames that a person has marked as complete. */
    public static List<Doubt> outside(VideoInfo video, List<FrameRange> complete) {
        LabelledFrames labelled = video.labelled();
        ToIntFunction<FrameRange> size = range -> labelled.before(range.end()) - labelled.before(range.first());
        List<Doubt> remaining = new ArrayList<>();
        for (Doubt doubt : video.doubts()) {
            List<FrameRange> open = FrameRanges.without(doubt.frames(), complete).stream()
                    .filter(range -> size.applyAsInt(range) > 0)
                    .toList();
            if (!open.isEmpty()) {
                double share = (double) open.stream().mapToInt(size).sum()
                        / doubt.frames().stream().mapToInt(size).sum();
                remaining.add(new Doubt(
                        doubt.cause(), open, rounded(share * doubt.severity()), doubt.message(), doubt.advice()));
            }
        }
        remaining.sort(MOST_SEVERE_FIRST);
        return remaining;
    }

    /**
     * The doubts about a video whose tracks were corrected, or filtered by their class. Flawed tracks are counted again. A doubt about missing
     * objects is settled once half of them have been added, which is estimated without decoding the video.
     */
    public static List<Doubt> afterChange(VideoInfo video, List<Track> before, List<Track> after, ArtifactStore store) {
        return video.doubts().isEmpty()
                ? List.of()
                : afterChange(video, before, after, View.of(video, store), Checkpoint.none());
    }

    /** The same as a part of a step that resumes. The view is a resource of its checkpoint. */
    public static List<Doubt> afterChange(
            VideoInfo video, List<Track> before, List<Track> after, View view, Checkpoint checkpoint) {
        if (video.doubts().isEmpty()) {
            return List.of();
        }
        Change change = checkpoint.loop("tracks counted", before, () -> Change.of(video, view), Change::addBefore);
        checkpoint.forEach("tracks checked", after, change::addAfter);
        return change.remaining(video.doubts());
    }

    /** The same of stored tracks. */
    public static List<Doubt> afterChange(
            VideoInfo video, ArtifactRef before, ArtifactRef after, ArtifactStore store, StepProgress progress) {
        return Checkpoint.withinTask(
                store, "doubts " + before.sha256() + " " + after.sha256(), progress, checkpoint -> {
                    View view = checkpoint.resource(View.of(video, store));
                    Change change = VideoTracks.summarise(
                            store, before, checkpoint, () -> Change.of(video, view), Change::addBefore);
                    return VideoTracks.summarise(store, after, checkpoint, () -> change, Change::addAfter)
                            .remaining(video.doubts());
                });
    }

    /** What the checks have seen of the tracks before and after a change. */
    private record Change(View view, ObjectsPerFrame before, ObjectsPerFrame after, List<FlawedTracks> flaws) {
        static Change of(VideoInfo video, View view) {
            return new Change(
                    view, new ObjectsPerFrame(view), new ObjectsPerFrame(view), FlawedTracks.ofEachFlaw(video, view));
        }

        void addBefore(Track track) {
            before.add(TrackSummary.of(track, view));
        }

        void addAfter(Track track) {
            TrackSummary summary = TrackSummary.of(track, view);
            after.add(summary);
            flaws.forEach(flaw -> flaw.add(summary));
        }

        List<Doubt> remaining(List<Doubt> doubts) {
            Map<String, FlawedTracks> byCause =
                    Maps.uniqueIndex(flaws, flaw -> flaw.cause().key());
            List<Doubt> remaining = new ArrayList<>();
            for (Doubt doubt : doubts) {
                FlawedTracks flaw = byCause.get(doubt.cause());
                if (flaw != null) {
                    flaw.finding().ifPresent(finding -> remaining.add(finding.toDoubt(view, doubt.advice())));
                } else if (addedShare(doubt.frames(), view, before, after) < doubt.severity() / 2) {
                    remaining.add(doubt);
                }
            }
            remaining.sort(MOST_SEVERE_FIRST);
            return remaining;
        }
    }

    /** The masks that were added in some frames, as a share of all masks, or of the frames if these are more. */
    private static double addedShare(
            List<FrameRange> frames, View view, ObjectsPerFrame before, ObjectsPerFrame after) {
        long added = IntStream.range(0, view.frames())
                .filter(frame -> FrameRanges.contain(frames, view.place(frame)))
                .mapToLong(frame -> Math.max(0, after.masksAt(frame) - before.masksAt(frame)))
                .sum();
        return (double) added / Math.max(after.total(), view.labelled().count());
    }
}
