package io.flowcut.activities.propose.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ObjectCountTest {
    /** A part of 20 frames in a grid of 100x100, in all of which so many squares are seen. */
    private static List<List<FrameObject>> part(int objects, int side, double score) {
        return Collections.nCopies(
                20,
                IntStream.range(0, objects)
                        .mapToObj(i -> new FrameObject(Rle.full(side, side).placed(10 * i, 40, 100, 100), score)
                                .with(new Identity(0, i, false), null, null))
                        .toList());
    }

    private static boolean isSmallOrMany(List<List<FrameObject>> part, int times) {
        ObjectCount census = new ObjectCount();
        IntStream.range(0, times).forEach(i -> census.add(part));
        return census.isSmallOrMany();
    }

    @Test
    void onlyObjectsThatAreSmallOrManyGetACloserLook() {
        assertThat(isSmallOrMany(part(6, 10, 0.9), 1)).isTrue();
        assertThat(isSmallOrMany(part(1, 4, 0.9), 1)).isTrue();
        assertThat(isSmallOrMany(part(5, 10, 0.9), 1)).isFalse();
        assertThat(isSmallOrMany(part(0, 10, 0.9), 1)).isFalse();
    }

    @Test
    void doubtfulSpecksAreNotCounted() {
        assertThat(isSmallOrMany(part(8, 4, 0.5), 1)).isFalse();
    }

    @Test
    void theObjectsOfALongShotAreCountedOnce() {
        assertThat(isSmallOrMany(part(3, 10, 0.9), 10)).isFalse();
    }

    @Test
    void theNetworkLooksWhereTheObjectsAreAndMoreFinelyAtAHigherFrameRate() {
        TileLayout slow = TileLayout.of(part(6, 10, 0.9), 4000, 2000, 10).orElseThrow();
        TileLayout fast = TileLayout.of(part(6, 10, 0.9), 4000, 2000, 30).orElseThrow();
        assertThat(slow.window().iou(new Box(0, 700, 2600, 400))).isGreaterThan(0.99);
        assertThat(fast.step()).isGreaterThan(slow.step());
        assertThat(fast.rows() * fast.columns()).isGreaterThan(slow.rows() * slow.columns());
    }

    @Test
    void aTinyFrameGetsNoMorePatchesThanTheNetworkNeeds() {
        TileLayout look = TileLayout.of(part(6, 10, 0.9), 64, 48, 25).orElseThrow();
        assertThat(look.rows() * look.columns()).isBetween(100, 110);
    }
}
