package io.flowcut.activities.models.solo;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Samples for the head, each of which is used several times (Choi et al., Faster Neural Network Training with Data Echoing, 2019): the
 * backbone takes eight times as long for an image as the head's forward and backward pass. Between its uses a sample lies in the scratch
 * folder, and is computed again if it is lost there. So a sample depends on nothing but its position. Not thread-safe.
 *
 * @param clips of one frame each
 * @param encoder gives the tokens of an image; called by several threads
 * @param backbone its digest
 */
record EchoedSamples(
        ClipSource clips, Function<byte[], float[]> encoder, String backbone, Scratch scratch, Order order) {

    /** To be raised when the same clips and tokens are stored in another way. */
    private static final int VERSION = 3;

    /** Samples that are shuffled with each other; about 700 MB at the default size. */
    static final int BLOCK = 1024;

    static final int ECHOES = 8;

    /** The samples of so many positions in a row. Those that are new are encoded side by side. */
    List<EncodedSample> batch(long position, int size) {
        StepKey key =
                StepKey.of("encoded sample", VERSION).input(clips.digest()).input(backbone);
        List<Supplier<byte[]>> samples = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            long index = order.index(position + i);
            String name = key.input("clip " + index).hex();
            Optional<byte[]> known = scratch.read(name);
            if (known.isPresent()) {
                samples.add(known::get);
            } else {
                TrainingClip clip = clips.clip(index);
                samples.add(() -> encode(clip, name));
            }
        }
        // A new sample is decoded as well, so that it is rounded like a stored one.
        return samples.parallelStream()
                .map(Supplier::get)
                .map(EncodedSample::decode)
                .toList();
    }

    private byte[] encode(TrainingClip clip, String name) {
        byte[] encoded = EncodedSample.encode(clip, encoder.apply(clip.images().rgb()), clips.classes());
        scratch.write(name, out -> out.write(encoded));
        return encoded;
    }

    /** When a sample is first used, and when again. New clips come in their order, because they are read ahead. */
    enum Order {
        /** A block of new samples, and then the same block shuffled again and again. */
        BLOCKS {
            @Override
            long index(long position) {
                long pass = position / BLOCK;
                int within = (int) (position % BLOCK);
                return pass / ECHOES * BLOCK
                        + (pass % ECHOES == 0 ? within : new SeededRandom(pass).permutation(BLOCK)[within]);
            }
        },

        /** A few new samples, and then random ones of the last block. So the training keeps one speed, from which the time left can be told. */
        STEADY {
            @Override
            long index(long position) {
                if (position < FIRST) {
                    return position;
                }
                long known = FIRST + (position - FIRST) / (RUN * ECHOES) * RUN;
                long within = (position - FIRST) % (RUN * ECHOES);
                return within < RUN
                        ? known + within
                        : new SplittableRandom(position).nextLong(Math.max(0, known + RUN - BLOCK), known + RUN);
            }
        };

        /** New samples before the first echo. */
        private static final int FIRST = 32;

        /** New samples in a row, which are encoded side by side. */
        private static final int RUN = 8;

        /** The clip at a position. */
        abstract long index(long position);
    }
}
