package io.flowcut.activities.models.solo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.training.input.Configs;
import io.flowcut.activities.training.input.DatasetClips;
import io.flowcut.activities.training.input.RedBoxes;
import io.flowcut.workflows.config.NetworkConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EchoedSamplesTest {
    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());

    @Test
    void everyPassThroughABlockHasEachOfItsSamplesOnce() {
        int block = EchoedSamples.BLOCK;
        for (int pass : new int[] {0, 1, EchoedSamples.ECHOES, EchoedSamples.ECHOES + 3}) {
            long first = (long) pass / EchoedSamples.ECHOES * block;
            assertThat(LongStream.range(0, block)
                            .map(i -> EchoedSamples.Order.BLOCKS.index(pass * block + i))
                            .sorted()
                            .toArray())
                    .isEqualTo(LongStream.range(first, first + block).toArray());
        }
    }

    @Test
    void aSampleIsEncodedOnceAndComesBackWithItsClasses() throws IOException {
        RedBoxes boxes =
                RedBoxes.local(folder, storage, 3, 2).named("red", "blue").write(1);
        AtomicInteger encoded = new AtomicInteger();
        try (ClipSource clips = DatasetClips.open(
                boxes.uri(), Configs.dinov2(RedBoxes.HEIGHT, RedBoxes.WIDTH, 1), storage, Runtimes.OBJECTNESS)) {
            Function<byte[], float[]> encoder = image -> new float[] {encoded.incrementAndGet(), -1.001f};
            Scratch scratch = new Scratch(folder.resolve("scratch"), 1 << 28, StorageListener.NONE);
            EchoedSamples samples = new EchoedSamples(clips, encoder, "backbone", scratch, EchoedSamples.Order.STEADY);
            EncodedSample first = samples.batch(0, 1).get(0);
            assertThat(samples.batch(0, 1).get(0).tokens())
                    .isEqualTo(first.tokens())
                    .containsExactly(1, -1);
            assertThat(first.targets())
                    .extracting(EncodedSample.Target::category)
                    .containsExactly(0, 1);
            byte[] coverage = first.targets().get(0).coverage();
            // The boxes of 20x24 are small, so the sample is a crop of an enlarged frame.
            double zoom = (double) clips.inference(NetworkConfig.DEFAULT).width() / RedBoxes.WIDTH;
            assertThat(zoom).isEqualTo(1.5);
            assertThat(IntStream.range(0, coverage.length).map(i -> coverage[i]).sum())
                    .isBetween(20 * 24 + 1, 30 * 36);
            assertThat(new EchoedSamples(clips, encoder, "another", scratch, EchoedSamples.Order.STEADY)
                            .batch(0, 1)
                            .get(0)
                            .tokens()[0])
                    .isEqualTo(2);
        }
    }

    @Test
    void newSamplesComeInOrderAndAtOneRateAndOnlyTheLastBlockIsEchoed() {
        long known = 0;
        for (int position = 0; position < 20_000; position++) {
            long index = EchoedSamples.Order.STEADY.index(position);
            assertThat(index).isBetween(known - EchoedSamples.BLOCK, known);
            known = Math.max(known, index + 1);
            assertThat(known).isCloseTo(position / EchoedSamples.ECHOES, within(40L));
        }
    }
}
