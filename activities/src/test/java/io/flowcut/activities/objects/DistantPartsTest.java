package io.flowcut.activities.objects;

import static io.flowcut.activities.track.Scene.box;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DistantPartsTest {
    private static final Identity IDENTITY = new Identity(0, 7, false);

    private static List<FrameObject> divided(Rle... masks) {
        List<FrameObject> objects = Stream.of(masks)
                .map(mask -> new FrameObject(mask, 0.8).with(IDENTITY, "person", null))
                .toList();
        return DistantParts.divide(new FrameObjects(0, masks[0].width(), masks[0].height(), objects))
                .objects();
    }

    @Test
    void partsThatLieFarApartBecomeObjectsWithoutAnIdentity() {
        List<Rle> parts = List.of(box(0, 0, 10, 10), box(2, 60, 10, 10), box(100, 30, 10, 10));
        assertThat(divided(Rle.union(parts)))
                .allMatch(one -> one.identity() == null && one.score() == 0.8 && "person".equals(one.category()))
                .extracting(FrameObject::mask)
                .containsExactlyElementsOf(parts);
    }

    @Test
    void manySmallPartsAreNoSpecks() {
        List<Rle> parts = IntStream.range(0, 12)
                .mapToObj(i -> box(30 * (i % 4), 30 * (i / 4), 4, 4))
                .toList();
        assertThat(divided(Rle.union(parts))).hasSize(12);
    }

    @Test
    void anObjectBehindAPostStaysOne() {
        Rle ends = box(10, 20).or(box(45, 20));
        assertThat(divided(ends)).extracting(FrameObject::mask).containsExactly(ends);
    }

    @Test
    void anObjectBehindAnotherOneStaysOne() {
        Rle ends = box(0, 20).or(box(90, 20));
        Rle before = box(22, 10, 66, 50);
        assertThat(divided(ends, before)).extracting(FrameObject::mask).containsExactly(ends, before);
        assertThat(divided(ends, box(22, 50, 66, 20))).hasSize(3);
    }

    @Test
    void aDistantSpeckIsLeftOutAndTheObjectKeepsItsIdentity() {
        assertThat(divided(box(10, 20).or(box(100, 70, 3, 3))))
                .singleElement()
                .matches(one -> one.mask().equals(box(10, 20)) && IDENTITY.equals(one.identity()));
    }
}
