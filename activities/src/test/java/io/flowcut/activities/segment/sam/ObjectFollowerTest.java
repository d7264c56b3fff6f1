package io.flowcut.activities.segment.sam;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.objects.Rle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ObjectFollowerTest {
    private static final Rle OBJECT = Rectangles.rectangle(30, 30, 80, 80);

    /** It is unsure in every fifth frame, and notes the frames that it is reminded of. */
    private record Unsure(SamQuality quality, Map<Integer, List<Integer>> remembered) implements Segmenter {
        @Override
        public int logits() {
            return Rectangles.SIDE;
        }

        @Override
        public List<Proposal> propose(Crop crop, Prompt prompt) {
            return List.of();
        }

        @Override
        public List<Proposal> follow(List<FollowQuery> queries) {
            return queries.stream()
                    .map(query -> follow(query.crop(), query.recent()))
                    .toList();
        }

        private Proposal follow(Crop crop, List<SamMask> recent) {
            remembered.put(crop.frame(), recent.stream().map(SamMask::frame).toList());
            return Rectangles.proposal(crop.cut(OBJECT, logits()), crop.frame() % 5 == 0 ? 0.2f : 0.9f);
        }
    }

    private interface Start {
        ObjectFollower of(Segmenter segmenter, Crops crops, SamMask seed);
    }

    private static Map<Integer, List<Integer>> memories(Start start, SamQuality quality) {
        NativeLibraries.load();
        Unsure sam = new Unsure(quality, new HashMap<>());
        ObjectFollower follower =
                start.of(sam, new Crops(Rectangles.SIDE, Rectangles.SIDE, quality), Rectangles.drawn(0, OBJECT));
        IntStream.range(1, 25).forEach(frame -> follower.next(frame, Optional.empty()));
        return sam.remembered();
    }

    @Test
    void aDoubtfulMaskDoesNotEnterTheMemory() {
        assertThat(memories(ObjectFollower::ofFound, SamQuality.FAST))
                .containsEntry(6, List.of(4))
                .containsEntry(7, List.of(6));
    }

    @Test
    void theMemoryOfAnObjectThatAPersonChoseStaysCurrentWhereSamIsUnsure() {
        assertThat(memories(ObjectFollower::ofChosen, SamQuality.FAST)).containsEntry(6, List.of(5));
    }

    @Test
    void fullQualityRemembersAllThatSamCan() {
        assertThat(memories(ObjectFollower::ofFound, SamQuality.FULL).get(24))
                .startsWith(23, 22, 21, 19)
                .hasSize(Sam.MOST_RECENT);
    }
}
