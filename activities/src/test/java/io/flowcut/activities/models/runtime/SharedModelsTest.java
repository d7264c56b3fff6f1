package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedModelsTest {
    private static final class Loaded implements AutoCloseable {
        final CountDownLatch open = new CountDownLatch(1);

        boolean closed() {
            return open.getCount() == 0;
        }

        @Override
        public void close() {
            open.countDown();
        }
    }

    private static Loaded useOnce(SharedModels models, String key) {
        try (Lease<Loaded> lease = models.lease(key, Loaded::new)) {
            return lease.model();
        }
    }

    @Test
    void theModelThatWasUnusedLongestMakesRoomAndOneInUseNever() {
        try (SharedModels models = new SharedModels(1, Duration.ofDays(1));
                Lease<Loaded> held = models.lease("held", Loaded::new)) {
            Lease<Loaded> second = models.lease("held", Loaded::new);
            second.close();
            second.close();
            Loaded a = useOnce(models, "a");
            Loaded b = useOnce(models, "b");
            assertThat(useOnce(models, "a")).isSameAs(a);

            useOnce(models, "c");

            assertThat(b.closed()).isTrue();
            assertThat(a.closed()).isFalse();
            assertThat(held.model().closed()).isFalse();
        }
    }

    @Test
    void aModelThatStaysUnusedIsClosedAndLoadedAgainWhenItIsWanted() throws InterruptedException {
        try (SharedModels models = new SharedModels(1, Duration.ofMillis(1));
                Lease<Loaded> held = models.lease("held", Loaded::new)) {
            useOnce(models, "held");
            Loaded unused = useOnce(models, "unused");

            unused.open.await();

            assertThat(held.model().closed()).isFalse();
            assertThat(useOnce(models, "unused")).isNotSameAs(unused);
        }
    }
}
