package io.flowcut.activities.corrections;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NearbyTracksTest {
    private static List<TrackMask> track(Random random) {
        int first = random.nextInt(1000);
        int left = random.nextInt(40);
        int top = random.nextInt(50);
        return IntStream.range(0, 1 + random.nextInt(100))
                .mapToObj(i -> new TrackMask(first + i, Rle.full(10, 10).placed(left + i / 10, top, 60, 60), 1))
                .toList();
    }

    private static boolean touch(List<TrackMask> some, List<TrackMask> others) {
        return some.stream().anyMatch(mask -> {
            int at = mask.frame() - others.get(0).frame();
            return at >= 0
                    && at < others.size()
                    && mask.mask().iou(others.get(at).mask()) > 0;
        });
    }

    @Test
    void aTrackIsComparedWithAllThatItTouchesAndWithFewOthers() {
        Random random = new Random(1);
        List<List<TrackMask>> tracks =
                Stream.generate(() -> track(random)).limit(200).toList();
        NearbyTracks<Integer> index =
                new NearbyTracks<>(IntStream.range(0, tracks.size()).boxed().toList(), tracks::get);
        for (List<TrackMask> track : tracks) {
            assertThat(index.of(track).stream().map(SampledTrack::track).toList())
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .hasSizeLessThan(tracks.size() / 10)
                    .containsAll(IntStream.range(0, tracks.size())
                            .filter(other -> touch(track, tracks.get(other)))
                            .boxed()
                            .toList());
        }
    }
}
