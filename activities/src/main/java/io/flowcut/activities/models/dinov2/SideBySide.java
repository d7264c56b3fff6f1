package io.flowcut.activities.models.dinov2;

import ai.djl.pytorch.jni.JniUtils;
import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.models.layers.Tensor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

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
            Thread thread = new Thread(
                    () -> {
                        JniUtils.setNumThreads(1);
                        started.countDown();
                        work.run();
                    },
                    "flowcut-image");
            thread.setDaemon(true);
            return thread;
        });
        int usual = JniUtils.getNumThreads();
        threads.prestartAllCoreThreads();
        try {
            started.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // The engine gives new threads the number that was set last, by whichever thread.
        JniUtils.setNumThreads(usual);
    }

    /**
     * Computes a batch.
     *
     * @param network takes and gives a batch of one; called by several threads at a time
     */
    Tensor run(Tensor batch, UnaryOperator<Tensor> network) {
        long[] one = batch.shape().clone();
        one[0] = 1;
        int count = batch.length(0);
        int length = batch.values().length / count;
        List<Callable<Tensor>> pictures = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            float[] values = Arrays.copyOfRange(batch.values(), i * length, (i + 1) * length);
            pictures.add(() -> network.apply(new Tensor(one, values)));
        }
        try {
            List<Tensor> results = new ArrayList<>();
            for (Future<Tensor> result : threads.invokeAll(pictures)) {
                results.add(result.get());
            }
            return joined(results);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted between images", e);
        } catch (ExecutionException e) {
            throw Failures.causeOf(e);
        }
    }

    private static Tensor joined(List<Tensor> parts) {
        long[] shape = parts.get(0).shape().clone();
        shape[0] = parts.size();
        int length = parts.get(0).values().length;
        float[] values = new float[parts.size() * length];
        for (int i = 0; i < parts.size(); i++) {
            System.arraycopy(parts.get(i).values(), 0, values, i * length, length);
        }
        return new Tensor(shape, values);
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
