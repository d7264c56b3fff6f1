package io.flowcut.activities.doubts;

import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.Bisection;
import java.util.stream.IntStream;

/** Chooses a few pairs of neighbouring frames that are spread over a video and cheap to decode. */
final class SampledPairs {
    private static final int PAIRS = 8;

    /** Fewer pairs than this say too little, whatever they save. */
    private static final int FEWEST = 4;

    private SampledPairs() {}

    /** The first frame of each pair in the view, ascending. */
    static int[] firstFrames(VideoIndex index, View view) {
        int candidates = view.frames() - 1;
        if (index instanceof VideoIndex.File file) {
            // To reach any other frame, the decoder has to go through all frames since the last key frame.
            int[] afterKeyFrames = IntStream.of(file.keyFrames())
                    .filter(key -> key >= view.labelled().first())
                    .map(key -> Bisection.count(view.frames(), frame -> view.place(frame) < key))
                    .filter(frame -> frame < candidates)
                    .distinct()
                    .toArray();
            if (afterKeyFrames.length >= FEWEST) {
                return spread(afterKeyFrames.length).map(i -> afterKeyFrames[i]).toArray();
            }
        }
        return spread(candidates).toArray();
    }

    private static IntStream spread(int candidates) {
        int count = Math.min(PAIRS, candidates);
        return IntStream.range(0, count).map(i -> (int) ((2L * i + 1) * candidates / (2 * count)));
    }
}
