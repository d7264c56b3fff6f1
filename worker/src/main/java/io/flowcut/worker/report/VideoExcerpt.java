package io.flowcut.worker.report;

import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** What the report shows of the tracks of a video. It takes them one at a time, and keeps only their masks in its images. */
final class VideoExcerpt {
    /** Tracks that a report lists, the first ones, besides those in its images. */
    static final int MOST_TRACKS = 2000;

    static final int HISTOGRAM_BINS = 20;

    /** Steps of time in which a report says where a track is seen; its timeline has no more pixels. */
    private static final int MOST_STEPS = 4000;

    private final NavigableSet<Integer> images;
    private final NavigableSet<Integer> onSheet;
    private final int step;
    private final MaskSpill spill;
    private final Overview.Builder overview;

    private final List<Track> listed = new ArrayList<>();
    private final List<TrackTimeline> timelines = new ArrayList<>();
    private final List<Track> sheetTracks = new ArrayList<>();
    private final int[] histogram = new int[HISTOGRAM_BINS];
    private int tracks;

    /**
     * @param images the frames that the player has
     * @param onSheet those of the contact sheet
     * @param videos how many share the page
     */
    record Layout(List<Integer> images, List<Integer> onSheet, int videos) {}

    private static final class Tally {
        private int tracks;
        private long listedMasks;
    }

    private VideoExcerpt(VideoInfo video, Layout layout, long listedMasks, MaskSpill spill) {
        images = new TreeSet<>(layout.images());
        onSheet = new TreeSet<>(layout.onSheet());
        step = (video.frames() + MOST_STEPS - 1) / MOST_STEPS;
        this.spill = spill;
        overview = new Overview.Builder(video.labelled(), listedMasks, layout.videos());
    }

    static VideoExcerpt read(
            ArtifactStore store, VideoResult video, Layout layout, MaskSpill spill, Checkpoint checkpoint) {
        long masks =
                video.trackCount() <= MOST_TRACKS ? video.maskCount() : listedMasks(store, video, layout, checkpoint);
        return VideoTracks.summarise(
                store,
                video.tracks(),
                checkpoint,
                () -> new VideoExcerpt(video.info(), layout, masks, spill),
                VideoExcerpt::add);
    }

    /** The paths of the listed tracks share a number of points, so their masks are counted first. */
    private static long listedMasks(ArtifactStore store, VideoResult video, Layout layout, Checkpoint checkpoint) {
        NavigableSet<Integer> images = new TreeSet<>(layout.images());
        Tally all = VideoTracks.summarise(store, video.tracks(), checkpoint, Tally::new, (tally, track) -> {
            if (isListed(tally.tracks++, track, images)) {
                tally.listedMasks += track.masks().size();
            }
        });
        return all.listedMasks;
    }

    private static boolean isListed(int index, Track track, NavigableSet<Integer> images) {
        return index < MOST_TRACKS || !masksIn(images, track).isEmpty();
    }

    private static List<TrackMask> masksIn(NavigableSet<Integer> frames, Track track) {
        FrameRange span = track.span();
        return frames.subSet(span.first(), span.end()).stream()
                .flatMap(frame -> TrackMask.at(track.masks(), frame).stream())
                .toList();
    }

    private void add(Track track) {
        boolean isListed = isListed(tracks++, track, images);
        overview.add(track, isListed);
        track.masks().forEach(mask -> histogram[Math.min(HISTOGRAM_BINS - 1, (int) (mask.score() * HISTOGRAM_BINS))]++);
        if (isListed) {
            List<TrackMask> shown = masksIn(images, track);
            // A track needs a mask, even if no image shows it.
            listed.add(with(track, shown.isEmpty() ? track.masks().subList(0, 1) : shown));
            timelines.add(TrackTimeline.of(track, step, images));
        }
        List<TrackMask> ofSheet = masksIn(onSheet, track);
        if (!ofSheet.isEmpty()) {
            sheetTracks.add(with(track, ofSheet));
        }
    }

    private Track with(Track track, List<TrackMask> masks) {
        MaskSpill.Builder kept = spill.builder();
        masks.forEach(kept::add);
        return new Track(track.id(), track.score(), kept.build(), track.named(), track.parent());
    }

    /** With their masks in the player's images. */
    List<Track> listed() {
        return listed;
    }

    /** One for each listed track. */
    List<TrackTimeline> timelines() {
        return timelines;
    }

    boolean listsAll() {
        return listed.size() == tracks;
    }

    /** With their masks on the contact sheet. */
    List<Track> sheetTracks() {
        return sheetTracks;
    }

    /** Of the scores of all masks. */
    int[] histogram() {
        return histogram;
    }

    Overview overview(FrameClock clock) {
        return overview.build(clock);
    }
}
