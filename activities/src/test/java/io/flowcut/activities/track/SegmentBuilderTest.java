package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SegmentBuilderTest {
    private final List<Segment> segments = new ArrayList<>();

    @Test
    void pairsFramesUpToTheGap() {
        run(new MatchingConfig(3, 0.5, 40, 1, 0, 0), 0, 5);
        assertThat(segments)
                .extracting(Segment::frames)
                .containsExactlyInAnyOrder(
                        List.of(0, 1),
                        List.of(0, 2),
                        List.of(0, 3),
                        List.of(1, 2),
                        List.of(1, 3),
                        List.of(1, 4),
                        List.of(2, 3),
                        List.of(2, 4),
                        List.of(3, 4));
        assertThat(segments)
                .allSatisfy(segment -> assertThat(segment.objects())
                        .singleElement()
                        .satisfies(object -> assertThat(object.score()).isEqualTo(0.8)));
    }

    @Test
    void dropsPairsWithoutAMatch() {
        run(new MatchingConfig(3, 0.5, 40, 1, 0, 0), 8, 5);
        assertThat(segments).isEmpty();
    }

    @Test
    void keepsOnlyThePairsOfEachObjectThatMatch() {
        SegmentBuilder builder = new SegmentBuilder(new MatchingConfig(1, 0.5, 40, 1, 0, 0), segments::add);
        builder.add(Scene.frame(0, Scene.box(0, 0), Scene.box(60, 40)));
        builder.add(Scene.frame(1, Scene.box(61, 40), Scene.box(0, 60), Scene.box(1, 1)));
        assertThat(segments).hasSize(1);
        assertThat(segments.get(0).objects())
                .extracting(Segment.SegmentObject::masks)
                .containsExactly(
                        List.of(Scene.box(0, 0), Scene.box(1, 1)), List.of(Scene.box(60, 40), Scene.box(61, 40)));
    }

    @Test
    void refusesAHoleInTheVideo() {
        SegmentBuilder builder = new SegmentBuilder(MatchingConfig.DEFAULT, segments::add);
        builder.add(Scene.frame(0));
        FrameObjects later = Scene.frame(2);
        assertThatThrownBy(() -> builder.add(later)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void tracksGiveTheSameSegmentsOnAllCoresAsFrameByFrame() {
        int frames = 100;
        int[] all = IntStream.range(0, frames).toArray();
        View view = new View(
                all,
                new View.Layout(
                        all,
                        LabelledFrames.all(frames),
                        Scene.WIDTH,
                        Scene.HEIGHT,
                        new Box(0, 0, Scene.WIDTH, Scene.HEIGHT),
                        null,
                        List.of(),
                        false));
        Track track = new Track(
                1,
                0.8,
                IntStream.of(all)
                        .mapToObj(t -> new TrackMask(t, Scene.box(t / 2, 20), 0.8))
                        .toList(),
                null);
        List<Integer> shots = List.of(0, 30, 64);
        SegmentBuilder builder = new SegmentBuilder(MatchingConfig.DEFAULT, segments::add);
        for (TrackMask mask : track.masks()) {
            if (shots.contains(mask.frame())) {
                builder.cut();
            }
            builder.add(Scene.frame(mask.frame(), mask.mask()));
        }
        List<Segment> parallel = new ArrayList<>();

        SegmentBuilder.build(
                new VideoTracks("v", frames, Scene.WIDTH, Scene.HEIGHT, List.of(track)),
                view,
                shots,
                MatchingConfig.DEFAULT,
                parallel::add);

        assertThat(parallel).hasSizeGreaterThan(3 * frames).isEqualTo(segments);
    }

    private void run(MatchingConfig config, int step, int frames) {
        SegmentBuilder builder = new SegmentBuilder(config, segments::add);
        for (int t = 0; t < frames; t++) {
            builder.add(Scene.frame(t, Scene.box(step * t, 20)));
        }
    }
}
