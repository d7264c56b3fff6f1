package io.flowcut.activities.outline;

import static io.flowcut.activities.outline.HintsTest.rectangle;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.Way;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.natives.NativeLibraries;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class VoteTest {
    private static final int SIDE = Hints.SIDE;
    private static final Rle OBJECT = rectangle(30, 30, 70, 60);
    private static final Rle WITH_SHADOW = rectangle(30, 30, 70, 70);

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    private static Drawn drawn(Rle mask, Rle outline) {
        float[] logits = new float[SIDE * SIDE];
        Arrays.fill(logits, -5);
        outline.forEachPixel(pixel -> logits[pixel] = 5);
        return new Drawn(mask, new Box(0, 0, SIDE, SIDE), logits);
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
        Way step = Way.of(moving(-6), moving(6), 1);
        Vote vote = new Vote(List.of(rectangle(42, 30, 82, 70)));
        vote.add(List.of(drawn(WITH_SHADOW, OBJECT)), step.then(step), 1);
        assertThat(vote.finish()).containsExactly(rectangle(42, 30, 82, 60));
    }

    @Test
    void theMaskStaysWhereTheFlowDoesNotLeadBack() {
        Vote vote = new Vote(List.of(WITH_SHADOW));
        vote.add(List.of(drawn(WITH_SHADOW, rectangle(25, 25, 70, 60))), Way.of(moving(0), moving(20), 1), 1);
        assertThat(vote.finish()).containsExactly(WITH_SHADOW);
    }

    @Test
    void aWrongAnswerIsOutvoted() {
        Vote vote = new Vote(List.of(WITH_SHADOW));
        for (Rle outline : List.of(OBJECT, rectangle(22, 30, 50, 70), OBJECT)) {
            vote.add(List.of(drawn(WITH_SHADOW, outline)), Way.staying(), 1);
        }
        assertThat(vote.finish()).containsExactly(OBJECT);
    }

    @Test
    void piecesWithOneOutlineAreOneObjectAndWhatWasNotDrawnStays() {
        Rle left = rectangle(30, 30, 63, 60);
        Rle right = rectangle(63, 30, 70, 60);
        Rle other = rectangle(90, 90, 100, 100);
        Vote vote = new Vote(List.of(left, right, other));
        vote.add(List.of(drawn(left, OBJECT), drawn(right, OBJECT)), Way.staying(), 1);
        assertThat(vote.finish()).containsExactly(OBJECT, rectangle(0, 0, 0, 0), other);
    }

    @Test
    void aMaskThatLostMostOfItsObjectGetsItBackFromAnotherFrame() {
        Vote vote = new Vote(List.of(rectangle(30, 30, 40, 40)));
        vote.add(List.of(drawn(WITH_SHADOW, OBJECT)), Way.staying(), 1);
        assertThat(vote.finish()).containsExactly(OBJECT);
    }

    @Test
    void aSmallPieceInAnotherFrameTakesNothingFromAWholeMask() {
        Rle piece = rectangle(30, 30, 40, 40);
        Vote vote = new Vote(List.of(OBJECT));
        vote.add(List.of(drawn(piece, piece)), Way.staying(), 1);
        assertThat(vote.finish()).containsExactly(OBJECT);
    }

    @Test
    void specksGoAndPinholesAreFilled() {
        BinaryMask noisy = OBJECT.decode();
        noisy.pixels()[40 * SIDE + 40] = 0;
        noisy.pixels()[65 * SIDE + 40] = 1;
        Vote vote = new Vote(List.of(WITH_SHADOW));
        vote.add(List.of(drawn(WITH_SHADOW, Rle.encode(noisy))), Way.staying(), 1);
        assertThat(vote.finish()).containsExactly(OBJECT);
    }
}
