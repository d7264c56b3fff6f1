package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import java.util.Arrays;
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
                new ClipCanvas.Images(List.of(new RgbImage(SIDE, SIDE, new byte[3 * SIDE * SIDE])), List.of(), null),
                objects,
                new ClipCanvas.ClipPlacement(false, 1, 0, 0));
        byte[] rgb = canvas.clip(true).images().rgb();
        assertThat(IntStream.range(0, SIDE * SIDE).filter(i -> rgb[3 * i] != 0)).hasSize((260 - 255) * 16);
    }

    @Test
    void objectsAndMarksRotateWithTheImage() {
        NativeLibraries.load();
        int width = 2 * SIDE;
        byte[] rgb = new byte[3 * width * SIDE];
        Arrays.fill(rgb, 3 * SIDE, 3 * (SIDE + 8), (byte) 255);
        ClipCanvas.ClipPlacement whole = new ClipCanvas.ClipPlacement(false, 1, 0, 0);
        ClipCanvas canvas = new ClipCanvas(1, SIDE, width);
        canvas.place(
                new ClipCanvas.Images(List.of(new RgbImage(width, SIDE, rgb)), List.of(), null),
                List.of(new Segment.SegmentObject(1, List.of(Rle.full(8, 1).placed(SIDE, 0, width, SIDE)))),
                whole);
        canvas.mark(List.of(List.of(Rle.full(1, 1).placed(SIDE, 1, width, SIDE))), TrainingClip.DOUBTFUL, whole);

        canvas.rotate(90);

        TrainingClip clip = canvas.clip(true);
        List<Integer> column =
                IntStream.range(40, 48).mapToObj(y -> y * width + 48).toList();
        assertThat(IntStream.range(0, width * SIDE).filter(i -> clip.masks()[i] != 0))
                .isEqualTo(column);
        assertThat(IntStream.range(0, width * SIDE).filter(i -> clip.images().rgb()[3 * i] == (byte) 255))
                .isEqualTo(column);
        assertThat(IntStream.range(0, width * SIDE).filter(i -> clip.marks()[i] != 0))
                .containsExactly(47 * width + 49);
        assertThat(clip.images().rgb()).startsWith(128, 128, 128);
    }

    @Test
    void marksAreMirroredWithTheFrameAndLeaveObjectsAlone() {
        ClipCanvas.ClipPlacement mirror = new ClipCanvas.ClipPlacement(true, 1, 0, 0);
        ClipCanvas canvas = new ClipCanvas(1, SIDE, SIDE);
        canvas.place(
                new ClipCanvas.Images(List.of(new RgbImage(SIDE, SIDE, new byte[3 * SIDE * SIDE])), List.of(), null),
                List.of(new Segment.SegmentObject(1, List.of(Rle.full(4, 4).placed(0, 0, SIDE, SIDE)))),
                mirror);
        canvas.mark(List.of(List.of(Rle.full(6, 1).placed(0, 0, SIDE, SIDE))), TrainingClip.DOUBTFUL, mirror);

        byte[] marks = canvas.clip(true).marks();
        assertThat(IntStream.range(0, SIDE * SIDE).filter(i -> marks[i] != 0)).containsExactly(SIDE - 6, SIDE - 5);
    }
}
