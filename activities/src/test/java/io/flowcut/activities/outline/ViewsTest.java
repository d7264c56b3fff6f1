package io.flowcut.activities.outline;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.mask.Box;
import org.junit.jupiter.api.Test;

class ViewsTest {
    private final Views views = new Views(120, 120);

    @Test
    void neighboursShareAViewAndASmallThingHasItsOwn() {
        View first = views.of(0, new Box(20, 20, 40, 40));
        assertThat(views.of(0, new Box(45, 25, 20, 30))).isEqualTo(first);
        assertThat(views.of(1, new Box(45, 25, 20, 30)).frame()).isEqualTo(1);
        assertThat(views.of(0, new Box(62, 50, 4, 4)).box()).isEqualTo(new Box(59, 47, 10, 10));
    }

    @Test
    void aViewStaysInsideTheFrame() {
        assertThat(views.of(0, new Box(0, 100, 20, 20)).box()).isEqualTo(new Box(0, 88, 32, 32));
        assertThat(views.whole(0).box()).isEqualTo(new Box(0, 0, 120, 120));
    }

    @Test
    void aViewShowsBadlyWhatItCutsOffOrSeesFromAfar() {
        View view = new View(0, new Box(0, 10, 60, 60));
        assertThat(views.showsWell(view, new Box(0, 20, 40, 40))).isTrue();
        assertThat(views.showsWell(view, new Box(20, 20, 40, 40))).isFalse();
        assertThat(views.showsWell(view, new Box(20, 20, 4, 4))).isFalse();
    }
}
