package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import org.junit.jupiter.api.Test;

class MaskMatcherTest {
    private static List<FrameObject> ofTrack(int track, int left, int height) {
        Rle mask = Rle.full(4, height).placed(left, 0, 64, 16);
        return List.of(new FrameObject(mask, 0.8).with(new Identity(0, track, true), null, null));
    }

    private static List<FrameObject> objects(List<Rle> masks) {
        return masks.stream().map(mask -> new FrameObject(mask, 1)).toList();
    }

    @Test
    void masksThatShareOnePixelOverlapAndThoseThatOnlyTouchDoNot() {
        Rle square = Rle.full(4, 4);
        List<Rle> earlier = List.of(square.placed(0, 0, 64, 16), square.placed(30, 0, 64, 16));
        List<Rle> later = List.of(square.placed(34, 0, 64, 16), square.placed(3, 3, 64, 16));

        assertThat(new MaskMatcher(0).match(objects(earlier), objects(later))).containsExactly(1, MaskMatcher.NONE);
    }

    @Test
    void aFastObjectHasAPartnerInItsOwnTrackIfItKeepsItsShape() {
        MaskMatcher gate = new MaskMatcher(0.5);
        List<FrameObject> first = ofTrack(1, 0, 10);
        assertThat(gate.match(first, ofTrack(1, 20, 10))).containsExactly(0);
        assertThat(gate.match(first, ofTrack(2, 20, 10))).containsExactly(MaskMatcher.NONE);
        assertThat(gate.match(first, ofTrack(1, 20, 3))).containsExactly(MaskMatcher.NONE);
    }
}
