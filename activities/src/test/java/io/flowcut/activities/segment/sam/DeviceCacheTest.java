package io.flowcut.activities.segment.sam;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeviceCacheTest {
    @Test
    void aBatchHasEachMissingValueOnceAndFreesThoseThatAnotherUserHasComputedMeanwhile() {
        List<String> freed = new ArrayList<>();
        try (DeviceCache<Integer, String> cache = new DeviceCache<>(9, freed::add);
                var one = cache.use();
                var other = cache.use()) {
            one.get(1, () -> "kept");

            List<String> values = one.getAll(List.of(2, 1, 3, 2), missing -> {
                assertThat(missing).containsExactly(2, 3);
                other.get(3, () -> "faster");
                return List.of("two", "three");
            });

            assertThat(values).containsExactly("two", "kept", "faster", "two");
            assertThat(freed).containsExactly("three");
        }
    }

    @Test
    void aValueIsFreedOnceAndNeverWhileItIsInUse() {
        List<String> freed = new ArrayList<>();
        try (DeviceCache<Integer, String> cache = new DeviceCache<>(1, freed::add)) {
            try (var slow = cache.use()) {
                slow.get(1, () -> "oldest");
                try (var quick = cache.use()) {
                    assertThat(quick.get(1, () -> "again")).isEqualTo("oldest");
                    quick.get(2, () -> "newer");
                }
                assertThat(freed).containsExactly("newer");
            }
            assertThat(freed).containsExactly("newer");
        }
        assertThat(freed).containsExactly("newer", "oldest");
    }
}
