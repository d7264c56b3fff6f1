package io.flowcut.activities.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.FakeVideo;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrfSegmenterTest {
    private static final FrameRange CHUNK = new FrameRange(4, 8);

    /** Frame t has as many masks as the chunk's frames before it; "refined" ones have a hundredth of the frame's index as score. */
    @Test
    void refinesTheMasksOfEachFrameAndDecodesOnlyFramesWithMasks() {
        FakeVideo video = new FakeVideo(20);
        FrameObject mask = new FrameObject(Rle.encode(new BinaryMask(1, 1, new byte[] {1})), 0.5);
        List<byte[]> tokenMasks = new ArrayList<>();
        for (int i = 0; i < CHUNK.size(); i++) {
            tokenMasks.add(ProposalCodec.encode(1, 1, Collections.nCopies(i, mask)));
        }
        MaskStep.Masks refining = CrfSegmenter.masks(
                video.info(),
                (image, coarse) -> coarse.stream()
                        .map(one -> new FrameObject(
                                Rle.encode(new BinaryMask(2, 2, new byte[] {1, 0, 0, 0})),
                                FakeVideo.index(image) / 100.0))
                        .toList());
        MaskStep step = new MaskStep(video.open(), StepRecords.open(tokenMasks), 0, refining);
        List<byte[]> records = StepRecords.of(step, CHUNK);
        for (int i = 0; i < CHUNK.size(); i++) {
            FrameObjects masks = new FrameObjectsCodec().decode(records.get(i));
            assertThat(masks.frame()).isEqualTo(CHUNK.first() + i);
            assertThat(masks.width()).isEqualTo(2);
            assertThat(masks.objects()).hasSize(i).allMatch(one -> one.score() == masks.frame() / 100.0);
        }
        assertThat(video.decoded()).containsExactly(5, 6, 7);
        assertThat(video.stillOpen()).isZero();
    }
}
