package io.flowcut.activities.models.dinov2;

import ai.djl.pytorch.jni.JniUtils;
import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.models.layers.Tensor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Computes the images of a batch side by side, each on one core. The threads that an engine puts on one image wait for
 * each other after every product, most of all where another program uses a core.
 */
final class SideBySide implements AutoCloseable {
    private final ThreadPoolExecutor threads;

    /** @param count images at a time */
    SideBySide(int count) {
        CountDownLatch started = new CountDownLatch(count);
        threads = new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
            Runnable onOneCore = () -> {
                JniUtils.setNumThreads(1);
                started.countDown();
                work.run();
            };
            Thread thread = new Thread(onOneCore, "flowcut-image");
            thread.setDaemon(true);
            return thread;
        });
        int usual = JniUtils.getNumThreads();
        threads.prestartAllCoreThreads();
        Uninterruptibles.awaitUninterruptibly(started);
        // The engine gives new threads the number that was set last, by whichever thread.
        JniUtils.setNumThreads(usual);
    }

    /** @param network takes and gives a batch of one; called by several threads at a time */
    Tensor run(Tensor batch, UnaryOperator<Tensor> network) {
        List<CompletableFuture<Tensor>> images = IntStream.range(0, batch.length(0))
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> network.apply(batch.item(i)), threads))
                .toList();
        try {
            // All of them end before a failure is thrown, after which the weights may be freed.
            CompletableFuture.allOf(images.toArray(CompletableFuture<?>[]::new)).join();
        } catch (CompletionException e) {
            throw Failures.causeOf(e);
        }
        return Tensor.concat(images.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
