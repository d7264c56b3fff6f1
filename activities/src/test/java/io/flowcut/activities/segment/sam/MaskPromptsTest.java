package io.flowcut.activities.segment.sam;

import static io.flowcut.activities.segment.sam.Rectangles.rectangle;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import org.junit.jupiter.api.Test;

class MaskPromptsTest {
    private static List<Prompt> prompts(Rle mask) {
        NativeLibraries.load();
        return MaskPrompts.of(mask.decode());
    }

    @Test
    void singlePointsLieInsideTheMaskAndApartAndTheBoxComesWithAndWithoutPoints() {
        List<Prompt> prompts = prompts(rectangle(10, 60, 110, 100));
        assertThat(prompts)
                .extracting(prompt -> prompt.labels().length)
                .containsExactly(1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 5);
        assertThat(prompts.subList(9, 11)).allSatisfy(box -> {
            assertThat(box.points()).endsWith(4 * 10, 4 * 60, 4 * 110, 4 * 100);
            assertThat(box.labels()).endsWith(Prompt.TOP_LEFT, Prompt.BOTTOM_RIGHT);
        });
        for (int i = 0; i < 9; i++) {
            float[] point = prompts.get(i).points();
            assertThat(point[0]).isBetween(4 * 10f, 4 * 110f);
            assertThat(point[1]).isBetween(4 * 60f, 4 * 100f);
            assertThat(prompts.subList(0, i))
                    .allMatch(other -> Math.hypot(point[0] - other.points()[0], point[1] - other.points()[1]) > 4 * 15);
        }
    }

    @Test
    void aMaskThatSamCannotSeeIsNotAskedFor() {
        assertThat(prompts(rectangle(0, 0, 0, 0))).isEmpty();
    }
}
