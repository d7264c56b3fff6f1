package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** The tracks of a scene's model, which gives masks in every frame. Objects are boxes in one row, given by their left and right edges. */
class IndividualsTest {
    private static final int FRAMES = 40;

    /** Boxes that overlap are found as one. */
    private static List<Track> track(IntFunction<int[]> edges) {
        List<FrameObjects> frames = new ArrayList<>();
        for (int frame = 0; frame < FRAMES; frame++) {
            int[] ends = edges.apply(frame);
            List<Rle> masks = new ArrayList<>();
            for (int i = 0; i < ends.length; i += 2) {
                Rle mask = Rle.ofBox(Box.between(ends[i], 10, ends[i + 1], 30), 400, 40);
                masks.add(i > 0 && mask.iou(masks.getLast()) > 0 ? mask.or(masks.removeLast()) : mask);
            }
            List<FrameObject> objects = masks.stream()
                    .map(mask -> new FrameObject(mask, 0.9).with(null, null, Embedding.of(new float[] {1})))
                    .toList();
            frames.add(new FrameObjects(frame, 400, 40, objects));
        }
        return Tracks.of(frames, TrackingRules.INDIVIDUALS.dividing(), ObjectCount.UNKNOWN);
    }

    private static String story(Track track) {
        return track.span().first() + "-" + track.span().end() + (track.parent() > 0 ? " child" : "");
    }

    @Test
    void anObjectThatDividesEndsAndIsTheParentOfBothParts() {
        List<Track> tracks = track(
                t -> t < 20 ? new int[] {100, 124, 300, 320} : new int[] {120 - t, 132 - t, 92 + t, 104 + t, 300, 320});
        assertThat(tracks)
                .extracting(IndividualsTest::story)
                .containsExactlyInAnyOrder("0-40", "0-20", "20-40 child", "20-40 child");
        Track parent = tracks.stream()
                .filter(track -> track.span().end() == 20)
                .findFirst()
                .orElseThrow();
        assertThat(tracks).filteredOn(track -> track.parent() > 0).allMatch(track -> track.parent() == parent.id());
    }

    @Test
    void twoThatMeetAndPartAgainKeepTheirTracks() {
        List<Track> tracks = track(t -> {
            int gap = 2 * Math.max(0, Math.abs(t - 20) - 4) - 1;
            return new int[] {100 - gap, 120 - gap, 120 + gap, 140 + gap};
        });
        assertThat(tracks).extracting(IndividualsTest::story).containsExactly("0-40", "0-40");
        assertThat(tracks).allMatch(track -> track.masks().size() == FRAMES);
    }

    @Test
    void twoThatPassEachOtherKeepTheirDirections() {
        List<Track> tracks = track(t -> new int[] {20 + 8 * t, 40 + 8 * t, 340 - 8 * t, 360 - 8 * t});
        assertThat(tracks).extracting(IndividualsTest::story).containsExactly("0-40", "0-40");
        assertThat(tracks)
                .extracting(track -> track.masks().get(0).mask().box().left() + " to "
                        + track.masks()
                                .get(track.masks().size() - 1)
                                .mask()
                                .box()
                                .left())
                .containsExactlyInAnyOrder("20 to 332", "340 to 28");
    }

    @Test
    void twoThatWereTogetherFromTheStartHaveNoParent() {
        List<Track> tracks = track(t ->
                t < 20 ? new int[] {100, 140, 300, 320} : new int[] {120 - t, 140 - t, 100 + t, 120 + t, 300, 320});
        assertThat(tracks).extracting(IndividualsTest::story).containsExactlyInAnyOrder("0-40", "0-40", "20-40");
    }

    @Test
    void aSmallPartThatAppearsOnAnObjectAndNeverLeavesItIsALimb() {
        List<Track> tracks =
                track(t -> t < 20 ? new int[] {100 + t, 124 + t} : new int[] {100 + t, 124 + t, 124 + t, 134 + t});
        assertThat(tracks).extracting(IndividualsTest::story).containsExactly("0-40");
        assertThat(tracks.get(0).masks().get(30).mask().box().width()).isEqualTo(34);
    }

    @Test
    void anObjectThatIsCutInTwoForAMomentStaysOne() {
        List<Track> tracks = track(t -> t >= 20 && t < 24 ? new int[] {100, 112, 112, 124} : new int[] {100, 124});
        assertThat(tracks).extracting(IndividualsTest::story).containsExactly("0-40");
        assertThat(tracks.get(0).masks()).allMatch(mask -> mask.mask().area() == 24 * 20);
    }
}
