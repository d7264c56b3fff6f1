package io.flowcut.activities.propose.crowd;

import static io.flowcut.activities.propose.crowd.FrameCandidatesTest.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.video.Box;
import java.util.List;
import org.junit.jupiter.api.Test;

class MergedInstancesTest {
    @Test
    void onlySureNeighboursDivideAnInstance() {
        NativeLibraries.load();
        List<FrameObject> pair = List.of(object(100, 20, 0.7));

        assertThat(MergedInstances.divide(pair, List.of(object(99, 10, 0.7), object(111, 10, 0.7))))
                .extracting(one -> one.mask().box())
                .containsExactly(new Box(100, 50, 10, 20), new Box(110, 50, 10, 20));
        assertThat(MergedInstances.divide(pair, List.of(object(99, 10, 0.7), object(111, 10, 0.4))))
                .isEqualTo(pair);
    }
}
