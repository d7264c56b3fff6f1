package io.flowcut.activities.segment.sam;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.video.Box;
import java.util.List;
import org.junit.jupiter.api.Test;

class CropsTest {
    private final Crops crops = new Crops(120, 120, SamQuality.FAST);

    @Test
    void neighboursShareAViewAndASmallThingHasItsOwn() {
        Crop first = crops.of(0, new Box(20, 20, 40, 40));
        assertThat(crops.of(0, new Box(45, 25, 20, 30))).isEqualTo(first);
        assertThat(crops.of(1, new Box(45, 25, 20, 30)).frame()).isEqualTo(1);
        assertThat(crops.of(0, new Box(62, 50, 4, 4)).box()).isEqualTo(new Box(59, 47, 10, 10));
    }

    @Test
    void objectsOfOneSizeShareACropThatIsPreparedForThemAndATinyOneDoesNot() {
        List<Box> objects = List.of(
                new Box(10, 10, 30, 30), new Box(70, 20, 30, 30), new Box(50, 60, 30, 30), new Box(60, 50, 3, 3));
        crops.share(0, objects);
        assertThat(objects.stream().map(object -> crops.of(0, object)).distinct())
                .hasSize(2);
    }

    @Test
    void aViewStaysInsideTheFrame() {
        assertThat(crops.of(0, new Box(0, 100, 20, 20)).box()).isEqualTo(new Box(0, 88, 32, 32));
        assertThat(crops.whole(0).box()).isEqualTo(new Box(0, 0, 120, 120));
    }

    @Test
    void aViewShowsBadlyWhatItCutsOffOrSeesFromAfar() {
        Crop crop = new Crop(0, new Box(0, 10, 60, 60));
        assertThat(crops.showsWell(crop, new Box(0, 20, 40, 40))).isTrue();
        assertThat(crops.showsWell(crop, new Box(20, 20, 40, 40))).isFalse();
        assertThat(crops.showsWell(crop, new Box(20, 20, 4, 4))).isFalse();
    }
}
