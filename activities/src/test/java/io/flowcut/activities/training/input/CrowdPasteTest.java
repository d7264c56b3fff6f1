package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CrowdPasteTest {
    @Test
    void pastedObjectsHaveMasksExactlyWhereTheirPixelsAre() {
        Rle mask = Rle.full(20, 60).placed(40, 20, 100, 100);
        byte[] pixels = new byte[3 * 100 * 100];
        mask.forEachPixel(pixel -> Arrays.fill(pixels, 3 * pixel, 3 * pixel + 3, (byte) 200));
        CrowdPaste.Donor donor = new CrowdPaste.Donor(
                new RgbImage(100, 100, pixels), List.of(new Segment.SegmentObject(0.9, List.of(mask), "person")), 1);
        int objects = 0;
        for (int seed = 0; seed < 10; seed++) {
            ClipCanvas canvas = new ClipCanvas(1, 128, 224);
            new CrowdPaste(List.of(donor), new SeededRandom(seed)).paste(canvas, 224, 128);
            ClipSource.TrainingClip clip = canvas.clip(false);
            objects += clip.instances();
            int wrong = 0;
            for (int i = 0; i < 128 * 224; i++) {
                int pixel = i;
                boolean labelled = IntStream.range(0, clip.instances())
                        .anyMatch(k -> clip.masks()[clip.maskOffset(k, 0) + pixel] != 0);
                wrong += labelled == (clip.images().rgb()[3 * i] != 0) ? 0 : 1;
            }
            // Slivers of fewer than 8 pixels lose their label.
            assertThat(wrong).isLessThan(16);
            assertThat(clip.labels()).allMatch(new ClipSource.ObjectLabel("person", 0.9)::equals);
        }
        assertThat(objects).isGreaterThan(30);
    }
}
