package io.flowcut.activities.propose.crowd;

import org.junit.jupiter.api.Test;
import io.flowcut.workflows.video.Box;
import static org.assertj.core.api.Assertions.assertThat;
import java.util.List;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.objects.FrameObject;

import static io.flowcut.activities.propose.crowd.FrameCandidatesTest.object;
class MergedInstancesTest {
@Test
void onlySureNeighboursDivideAnInstance() {
NativeLibraries.load();
List<FrameObject> pair = List.of(object(100, 20, 0.7));

assertThat(MergedInstances.divide(pair, List.of(object(99, 10, 0.7), object(111, 10, 0.7))))
.extracting(one -> one.mask().box()).containsExactly(new Box(100, 50, 10, 20), new Box(110, 50, 10, 20));
assertThat(MergedInstances.divide(pair, List.of(object(99, 10, 0.7), object(111, 10, 0.4)))).isEqualTo(pair);
}
}
