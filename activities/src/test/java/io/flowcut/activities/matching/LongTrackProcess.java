package io.flowcut.activities.matching;

import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.FileArtifactStore;
import io.flowcut.activities.storage.JsonLines;
import io.flowcut.workflows.ArtifactRef;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Stores a track whose masks have as many runs as real ones at 854x480, and reads it again; prints how many masks it has. */
final class LongTrackProcess {
    static final int RUNS = 731;

    private LongTrackProcess() {}

    /** @param arguments number of frames, and a folder for the store */
    public static void main(String[] arguments) {
        ArtifactStore store = new FileArtifactStore(Path.of(arguments[1]));
        ArtifactRef stored = JsonLines.store(store, List.of(track(Integer.parseInt(arguments[0]))));
        System.out.println(
                JsonLines.read(store, stored, Track.class).get(0).masks().size());
    }

    private static Track track(int frames) {
        return new Track(
                1,
                1,
                IntStream.range(0, frames)
                        .mapToObj(t -> new TrackMask(t, mask(t), 1))
                        .toList());
    }

    private static Rle mask(int frame) {
        int[] runs = new int[RUNS];
        Arrays.setAll(runs, i -> i == 0 ? 0 : 200 + (7 * i + frame) % 40);
        runs[0] = 854 * 480 - Arrays.stream(runs).sum();
        return Rle.ofCounts(854, 480, runs);
    }
}
