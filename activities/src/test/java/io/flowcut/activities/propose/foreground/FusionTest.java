package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.config.InstancesConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FusionTest {
    private final Fusion fusion = new Fusion(Runtimes.FUSION);

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    /** The mean of what is decided of the square and of the ground in each frame, where the square looks so much like an object. */
    private List<double[]> decided(PannedShot shot, float look) {
        List<FrameTokens> plain = shot.tokens();
        List<FrameTokens> tokens = IntStream.range(0, shot.frames())
                .mapToObj(t -> {
                    FrameTokens seen = plain.get(t);
                    float[] looks = t % 8 == 4 ? shot.plane(t, seen.rows(), seen.columns()) : new float[0];
                    for (int i = 0; i < looks.length; i++) {
                        looks[i] *= look;
                    }
                    return new FrameTokens(seen.rows(), seen.columns(), seen.colours(), seen.support(), looks, looks);
                })
                .toList();
        ShotForeground found = ShotForeground.of(
                        shot.cells(), tokens, shot.background(), InstancesConfig.DEFAULT, () -> {})
                .orElseThrow();
        float[][] objects = fusion.process(found);
        return IntStream.range(0, objects.length)
                .mapToObj(t -> shot.means(t, objects[t], found.height(), found.width()))
                .toList();
    }

    private static void assertFound(double[] means) {
        assertThat(means[0]).as("square").isGreaterThan(0.6);
        assertThat(means[1]).as("ground").isLessThan(0.05);
    }

    @Test
    void whatMovesStaysAlsoWhereObjectnessDoesNotKnowIt() {
        assertThat(decided(new PannedShot(2, 60, 64, 68, 72, 76, 80, 84, 88, 92, 96), 0))
                .allSatisfy(FusionTest::assertFound);
    }

    @Test
    @Tag("slow")
    void anObjectStaysWhileItWaits() {
        int[] places =
                IntStream.range(0, 30).map(t -> 80 + 4 * Math.max(0, t - 18)).toArray();
        assertThat(decided(new PannedShot(1, places), 1)).allSatisfy(FusionTest::assertFound);
    }

    @Test
    void withoutObjectnessTheRulesDecide() {
        PannedShot shot = new PannedShot(2, 60, 70, 80);
        ShotForeground found = ShotForeground.of(
                        shot.cells(), shot.tokens(), shot.background(), InstancesConfig.DEFAULT, () -> {})
                .orElseThrow();
        assertThat(fusion.process(found)).isSameAs(found.objects());
    }

    @Test
    void theNetworkTakesAnySizeAndAnswersTheSameWhateverItSawBefore() {
        float[] plane = new PannedShot(0, 10).plane(0, 36, 212);
        FusionNetwork network = Runtimes.FUSION;
        float[] first = network.process(Collections.nCopies(16, plane), 212, 36);
        assertThat(network.process(Collections.nCopies(16, new float[4 * 216]), 4, 216))
                .hasSize(4 * 216);
        assertThat(network.process(Collections.nCopies(16, plane), 212, 36))
                .hasSize(plane.length)
                .isEqualTo(first);
    }

    /** Fails as well when the cues are no longer those that the network learned from. */
    @Test
    @Tag("slow")
    void aSkaterThatTheNetworkNeverSawIsFoundBetterThanByTheRules() throws IOException {
        ShotForeground found = foreground("davis/JPEGImages/480p/rollerblade");
        List<Path> truth = files("davis/Annotations/480p/rollerblade");
        double byRules = overlap(found, found.objects(), truth);
        assertThat(overlap(found, fusion.process(found), truth)).isGreaterThan(Math.max(0.75, byRules + 0.03));
    }

    @Test
    @Tag("slow")
    void aSlowToyTrainIsFound() throws IOException {
        ShotForeground found = foreground("unlabelled/train");
        assertThat(overlap(found, fusion.process(found), files("unlabelled_truth/train")))
                .isGreaterThan(0.75);
    }

    private static List<Path> files(String folder) throws IOException {
        return SeenShot.sorted(Golden.shared().resolve("data").resolve(folder));
    }

    private static ShotForeground foreground(String clip) throws IOException {
        SeenShot shot = SeenShot.of(files(clip).subList(0, 24));
        return ShotForeground.of(shot.cells(), shot.tokens(), shot.background(), InstancesConfig.DEFAULT, () -> {})
                .orElseThrow();
    }

    private static double overlap(ShotForeground shot, float[][] objects, List<Path> truth) {
        int both = 0;
        int either = 0;
        for (int t = 0; t < objects.length; t++) {
            RgbImage mask = TestImages.read(truth.get(t));
            for (int i = 0; i < objects[t].length; i++) {
                int x = (2 * (i % shot.width()) + 1) * mask.width() / (2 * shot.width());
                int y = (2 * (i / shot.width()) + 1) * mask.height() / (2 * shot.height());
                boolean is = mask.pixels()[3 * (y * mask.width() + x)] != 0;
                both += is && objects[t][i] > 0.5f ? 1 : 0;
                either += is || objects[t][i] > 0.5f ? 1 : 0;
            }
        }
        return (double) both / either;
    }
}
