package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClipCanvasTest {
    private static final int SIDE = 96;

    @Test
    void objectsThatFindNoRoomAreGreyAndNoBackground() {
        List<Segment.SegmentObject> objects = IntStream.range(0, 260)
                .mapToObj(i -> Rle.full(4, 4).placed(i % 19 * 5, i / 19 * 5, SIDE, SIDE))
                .map(mask -> new Segment.SegmentObject(1, List.of(mask)))
                .toList();
        ClipCanvas canvas = new ClipCanvas(1, SIDE, SIDE);
        canvas.place(
                new ClipCanvas.Pictures(List.of(new RgbImage(SIDE, SIDE, new byte[3 * SIDE * SIDE])), List.of(), null),
                objects,
                new ClipCanvas.ClipPlacement(false, 1, 0, 0));
        byte[] rgb = canvas.clip(true).pictures().rgb();
        assertThat(IntStream.range(0, SIDE * SIDE).filter(i -> rgb[3 * i] != 0)).hasSize((260 - 255) * 16);
    }

    @Test
    void marksAreMirroredWithTheFrameAndLeaveObjectsAlone() {
        ClipCanvas.ClipPlacement mirror = new ClipCanvas.ClipPlacement(true, 1, 0, 0);
        ClipCanvas canvas = new ClipCanvas(1, SIDE, SIDE);
        canvas.place(
                new ClipCanvas.Pictures(List.of(new RgbImage(SIDE, SIDE, new byte[3 * SIDE * SIDE])), List.of(), null),
                List.of(new Segment.SegmentObject(1, List.of(Rle.full(4, 4).placed(0, 0, SIDE, SIDE)))),
                mirror);
        canvas.mark(List.of(List.of(Rle.full(6, 1).placed(0, 0, SIDE, SIDE))), TrainingClip.DOUBTFUL, mirror);

        byte[] marks = canvas.clip(true).marks();
        assertThat(IntStream.range(0, SIDE * SIDE).filter(i -> marks[i] != 0)).containsExactly(SIDE - 6, SIDE - 5);
    }
}
