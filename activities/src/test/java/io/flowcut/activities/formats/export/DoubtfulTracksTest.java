package io.flowcut.activities.formats.export;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DoubtfulTracksTest {
    private static final int SIDE = 40;

    /** One video of 20 frames. */
    private record Video(List<LabelledTrack> tracks) implements LabelledDataset {
        @Override
        public List<LabelledVideo> videos() {
            return List.of(new LabelledVideo(0, "film", SIDE, SIDE, 20));
        }

        @Override
        public List<String> frameNames(LabelledVideo video) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Path> image(LabelledVideo video, int frame) {
            return Optional.empty();
        }

        @Override
        public Iterable<LabelledTrack> eachTrack(LabelledVideo video) {
            return tracks;
        }
    }

    /** A square in the middle, of 100 pixels but for one frame. */
    private static LabelledDataset.LabelledTrack track(int id, double score, int first, int last, int larger) {
        List<TrackMask> masks = IntStream.rangeClosed(first, last)
                .mapToObj(frame -> {
                    BinaryMask mask = BinaryMask.empty(SIDE, SIDE);
                    int side = frame == larger ? 20 : 10;
                    for (int y = 10; y < 10 + side; y++) {
                        Arrays.fill(mask.pixels(), y * SIDE + 10, y * SIDE + 10 + side, (byte) 1);
                    }
                    return new TrackMask(frame, Rle.encode(mask), score);
                })
                .toList();
        return new LabelledDataset.LabelledTrack(id, 1, score, masks);
    }

    @Test
    void theWorstComeFirstWithTheReasonAndWhatPeopleCheckedIsNotAmongThem() {
        LabelledDataset video = new Video(List.of(
                track(1, 0.9, 0, 9, -1),
                track(2, 0.9, 10, 19, -1),
                track(3, 0.2, 12, 15, -1),
                track(4, 0.9, 10, 19, 14),
                track(5, 1, 12, 13, -1)));
        Map<String, List<Integer>> shots = Map.of("film", List.of(0, 10));
        assertThat(DoubtfulTracks.worst(video, shots, 5))
                .extracting(DoubtfulTracks.Doubt::toString)
                .containsExactly(
                        "film: track 3, frames 12-15: low score 0.20; only 4 frames; appears in the middle of the image;"
                                + " is lost in the middle of the image",
                        "film: track 4, frames 10-19: size changes 4.0 times at frame 14",
                        "film: track 1, frames 0-9: is cut off by the end of its shot");
        assertThat(DoubtfulTracks.worst(video, shots, 1)).hasSize(1);
    }
}
