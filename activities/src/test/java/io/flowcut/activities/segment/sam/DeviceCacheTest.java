package io.flowcut.activities.segment.sam;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeviceCacheTest {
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
