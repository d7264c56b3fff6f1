package io.flowcut.activities.propose.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class TinyObjectsTest {
    private static final int WIDTH = 240;
    private static final int HEIGHT = 120;
    private static final FrameRange SHOT = new FrameRange(0, 30);

    /** The boxes that are found in each frame, where dark ones lie on a noisy floor that gets brighter. */
    private static List<List<Box>> find(IntFunction<List<Box>> scene) {
        FrameSource source = new FrameSource() {
            @Override
            public RgbImage read(int index) {
                byte[] dark = new byte[WIDTH * HEIGHT];
                scene.apply(index)
                        .forEach(box -> Rle.full(box.width(), box.height())
                                .placed(box.left(), box.top(), WIDTH, HEIGHT)
                                .paint(dark, (byte) 1));
                SplittableRandom noise = new SplittableRandom(index);
                byte[] rgb = new byte[3 * dark.length];
                for (int i = 0; i < rgb.length; i++) {
                    rgb[i] = (byte) (170 - 140 * dark[i / 3] + index / 3 + noise.nextInt(8));
                }
                return new RgbImage(WIDTH, HEIGHT, rgb);
            }

            @Override
            public String name(int index) {
                return FrameSource.numbered(index);
            }

            @Override
            public void close() {}
        };
        return new TinyObjects(new FrameSize(WIDTH, HEIGHT), () -> source, () -> {})
                .process(SHOT, SHOT).stream()
                        .map(objects ->
                                objects.stream().map(one -> one.mask().box()).toList())
                        .toList();
    }

    private static Box ant(int frame) {
        return new Box(10 + 3 * frame, 20, 4, 3);
    }

    @Test
    void whatTravelsIsFoundAndABlinkingLightIsNot() {
        List<List<Box>> found = find(t -> t % 3 == 0 ? List.of(ant(t), new Box(200, 100, 5, 5)) : List.of(ant(t)));
        for (int t = 0; t < SHOT.size(); t++) {
            assertThat(found.get(t)).containsExactly(ant(t));
        }
    }

    @Test
    void theFloorThatARestingObjectHasLeftIsNoObject() {
        assertThat(find(t -> List.of(ant(t), ant(Math.max(0, t - 20)).moved(0, 50)))
                        .get(29))
                .containsExactly(ant(29), ant(9).moved(0, 50));
    }

    @Test
    void aSceneWithALargeObjectIsLeftToMotion() {
        assertThat(find(t -> List.of(ant(t), new Box(6 * t, 60, 30, 40)))).isEmpty();
    }

    @Test
    void anEmptySceneAndAPassingFlyGiveNothing() {
        assertThat(find(t -> List.of())).isEmpty();
        assertThat(find(t -> t < 8 ? List.of(ant(t)) : List.of())).isEmpty();
    }
}
