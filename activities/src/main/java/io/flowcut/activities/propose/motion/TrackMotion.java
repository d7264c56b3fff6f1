package io.flowcut.activities.propose.motion;

import com.google.common.primitives.Doubles;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.flow.RigidScene.Match;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.VideoRecords;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/** Measures how far the finished tracks of a video depart from a {@link RigidScene}, and their objectness. It holds the flow of a few frames at a time. */
final class TrackMotion {
    /** Frames from one window to the next. */
    private static final int STEP = 4;

    /** A track moves if it does so in a quarter of its windows, or in so many, which is about a second. */
    private static final int ENOUGH_WINDOWS = 6;

    /** The share of a track's windows that must tell something. */
    private static final double LEAST_SHARE = 0.25;

    private final View view;
    private final List<Track> tracks;
    private final MasksByFrame<Track> masks;
    private final List<List<Double>> departures = new ArrayList<>();
    private final List<List<Double>> outrunning = new ArrayList<>();
    /** The windows of each track, with those that told nothing. */
    private final int[] windows;

    private final List<DoubleSummaryStatistics> objectness = new ArrayList<>();

    /**
     * @param departure the larger of {@link RigidScene#departure} and {@link Looming#departure}; empty where the flow could not follow the track or its background, or the shot is too short
     * @param objectness the mean under its masks; empty where none of their frames has any
     * @param outrunning the median of {@link RigidScene#outrunning}; 0 where it was never measured
     */
    record Measured(Track track, OptionalDouble departure, OptionalDouble objectness, double outrunning) {}

    /** @param tracks in frames and pixels of the whole video */
    TrackMotion(View view, List<Track> tracks) {
        this.view = view;
        this.tracks = tracks;
        masks = new MasksByFrame<>(tracks, Track::masks);
        windows = new int[tracks.size()];
        for (int i = 0; i < tracks.size(); i++) {
            departures.add(new ArrayList<>());
            outrunning.add(new ArrayList<>());
            objectness.add(new DoubleSummaryStatistics());
        }
    }

    /**
     * To be called once.
     *
     * @param records from the first frame of the view on
     * @param alive is run for each frame
     */
    List<Measured> process(VideoRecords records, List<Integer> shots, Runnable alive) {
        for (int i = 0; i < shots.size(); i++) {
            FrameRange shot = PartWriter.shot(shots, i, view.frames());
            // In a shorter shot, even a true object departs too little.
            boolean tells = shot.size() > FlowWindow.SPAN;
            List<FlowPair> ahead = new ArrayList<>();
            for (int frame = shot.first(); frame < shot.end(); frame++) {
                while (ahead.size() <= FlowWindow.SPAN && frame + ahead.size() < shot.end()) {
                    ahead.add(records.flow());
                }
                add(frame, records.tokens(), tells ? ahead : List.of());
                ahead.remove(0);
                alive.run();
            }
        }
        return IntStream.range(0, tracks.size()).mapToObj(this::measured).toList();
    }

    /** @param ahead the flow from this frame on; empty where it tells nothing */
    private void add(int frame, FrameTokens tokens, List<FlowPair> ahead) {
        List<Seen<Track>> here = masks.at(view.place(frame));
        if (tokens.objectness().length > 0) {
            here.forEach(
                    seen -> objectness.get(seen.index()).accept(tokens.objectnessUnder(view.inView(seen.pixels()))));
        }
        // A very short track might lie between two regular windows.
        if (here.stream()
                .anyMatch(seen -> frame % STEP == 0 || seen.track().masks().size() < 2 * STEP)) {
            here.forEach(seen -> windows[seen.index()]++);
            FlowWindow.of(ahead).ifPresent(window -> add(window, here));
        }
    }

    private void add(FlowWindow window, List<Seen<Track>> here) {
        FrameSize grid = window.grid();
        List<Rle> cells = here.stream()
                .map(seen -> view.inView(seen.pixels()).resized(grid.width(), grid.height()))
                .toList();
        Plane objects = plane(Rle.union(cells));
        window.scene(objects.dilated(1)).ifPresent(scene -> {
            Looming looming = new Looming(window, objects);
            for (int i = 0; i < here.size(); i++) {
                Plane own = plane(cells.get(i));
                List<Match> points = window.matches(own::has);
                if (!points.isEmpty()) {
                    double alongAxis = looming.departure(own, cells.get(i).box());
                    departures.get(here.get(i).index()).add(Math.max(scene.departure(points), alongAxis));
                    outrunning.get(here.get(i).index()).add(scene.outrunning(points));
                }
            }
        });
    }

    private static Plane plane(Rle mask) {
        return new Plane(mask.width(), mask.height(), mask.decode().pixels());
    }

    private Measured measured(int index) {
        List<Double> own = departures.get(index);
        OptionalDouble departure = own.stream()
                .sorted(Comparator.reverseOrder())
                .skip(Math.min(ENOUGH_WINDOWS - 1, own.size() / 4))
                .mapToDouble(Double::doubleValue)
                .findFirst();
        DoubleSummaryStatistics under = objectness.get(index);
        return new Measured(
                tracks.get(index),
                own.size() < LEAST_SHARE * windows[index] ? OptionalDouble.empty() : departure,
                under.getCount() == 0 ? OptionalDouble.empty() : OptionalDouble.of(under.getAverage()),
                own.isEmpty() ? 0 : Median.of(Doubles.toArray(outrunning.get(index))));
    }
}
