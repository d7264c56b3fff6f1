package io.flowcut.activities.segment.sam;

import static io.flowcut.activities.segment.sam.Rectangles.rectangle;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.flow.Correspondence;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class MaskVoteTest {
    private static final int SIDE = Rectangles.SIDE;
    private static final Rle OBJECT = rectangle(30, 30, 70, 60);
    private static final Rle WITH_SHADOW = rectangle(30, 30, 70, 70);

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    private static MaskVote.Claim claim(Rle outline, Correspondence way, Optional<Rle> track) {
        return new MaskVote.Claim(List.of(WarpedMask.of(Rectangles.drawn(0, outline), way, 1)), track);
    }

    private static List<Rle> vote(MaskVote.Claim... claims) {
        return MaskVote.on(List.of(claims), SIDE, SIDE);
    }

    /** A field of half the size, by which all moves so many pixels of the frame to the right. */
    private static FlowField moving(float pixels) {
        float[] vectors = new float[SIDE * SIDE / 2];
        for (int i = 0; i < vectors.length; i += 2) {
            vectors[i] = pixels / 2;
        }
        return new FlowField(SIDE / 2, SIDE / 2, vectors);
    }

    @Test
    void outlinesComeAlongTheFlowOfSeveralFrames() {
        Correspondence step = Correspondence.of(moving(-6), moving(6), 1);
        assertThat(vote(claim(OBJECT, step.then(step), Optional.of(rectangle(42, 30, 82, 70)))))
                .containsExactly(rectangle(42, 30, 82, 60));
    }

    @Test
    void theTrackDecidesWhereTheFlowDoesNotLeadBack() {
        assertThat(vote(claim(
                        rectangle(25, 25, 70, 60),
                        Correspondence.of(moving(0), moving(20), 1),
                        Optional.of(WITH_SHADOW))))
                .containsExactly(WITH_SHADOW);
    }

    @Test
    void ofTwoClaimsToOneObjectTheFirstGetsAll() {
        assertThat(vote(
                        claim(OBJECT, Correspondence.staying(), Optional.empty()),
                        claim(WITH_SHADOW, Correspondence.staying(), Optional.empty())))
                .containsExactly(OBJECT, rectangle(0, 0, 0, 0));
    }

    @Test
    void specksGoAndPinholesAreFilled() {
        BinaryMask noisy = OBJECT.decode();
        noisy.pixels()[40 * SIDE + 40] = 0;
        noisy.pixels()[65 * SIDE + 40] = 1;
        assertThat(vote(claim(Rle.encode(noisy), Correspondence.staying(), Optional.empty())))
                .containsExactly(OBJECT);
    }
}
