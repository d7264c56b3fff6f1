package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.video.LabelledFrames;
import java.io.IOException;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FrameSamplerTest {
    /** The times of frames at some rates, each for some seconds. */
    private static double[] times(double... ratesAndSeconds) {
        DoubleStream.Builder times = DoubleStream.builder();
        double start = 0;
        for (int i = 0; i < ratesAndSeconds.length; i += 2) {
            for (int frame = 0; frame < ratesAndSeconds[i] * ratesAndSeconds[i + 1]; frame++) {
                times.add(start + frame / ratesAndSeconds[i]);
            }
            start += ratesAndSeconds[i + 1];
        }
        return times.build().toArray();
    }

    private static LabelledFrames sample(double[] times, double fps) {
        return new FrameSampler(new LabelledFrames(0, times.length, 1), frame -> times[frame], fps).process();
    }

    @Test
    void aVariableRateGivesSoManyFramesInEverySecond() {
        double[] times = times(60, 2, 8, 3, 120, 1);

        LabelledFrames labelled = sample(times, 4);

        assertThat(labelled.frames().mapToObj(frame -> times[frame]))
                .containsExactlyElementsOf(
                        IntStream.range(0, 24).mapToObj(i -> i / 4.0).toList());
    }

    @Test
    void whereTheVideoIsSlowerThanAskedAllItsFramesAreTakenAndNoBurstFollows() {
        double[] times = times(1, 3, 40, 1);

        assertThat(sample(times, 4).frames()).containsExactly(0, 1, 2, 3, 13, 23, 33);
        assertThat(sample(times, 40)).isEqualTo(LabelledFrames.all(43));
    }

    @Test
    void aRateThatOnlyJittersKeepsItsConstantStepAndItsJson() {
        Random random = new Random(1);
        double[] times = IntStream.range(0, 300)
                .mapToDouble(frame -> frame / 29.97 + 0.005 * random.nextDouble())
                .toArray();

        assertThat(Json.text(sample(times, 10))).isEqualTo("{\"first\":0,\"end\":300,\"step\":3.0}");
    }

    @Test
    void aLongRecordingOfManyRatesIsDescribedBrieflyAndConsistently() throws IOException {
        Random random = new Random(2);
        double[] times = times(IntStream.range(0, 120)
                .mapToDouble(i -> i % 2 == 0 ? 5 + random.nextInt(56) : 5 + random.nextInt(10))
                .toArray());

        LabelledFrames labelled = sample(times, 4);

        int[] frames = labelled.frames().toArray();
        assertThat(IntStream.range(1, frames.length).mapToObj(i -> times[frames[i]] - times[frames[i - 1]]))
                .allMatch(gap -> gap > 0.1 && gap < 0.5);
        assertThat(IntStream.range(0, times.length).filter(labelled::contains).toArray())
                .isEqualTo(frames);
        assertThat(FrameSampler.isApproximate(labelled)).isTrue();
        String json = Json.text(labelled);
        assertThat(json).hasSizeLessThan(4000);
        assertThat(Json.COMPACT.readValue(json, LabelledFrames.class)).isEqualTo(labelled);
    }
}
