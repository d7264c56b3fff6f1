package io.flowcut.activities.evaluation.comparison;

import com.google.common.collect.ImmutableMap;
import io.flowcut.activities.evaluation.frames.LabelledFrame;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.workflows.video.Membership;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * A video or a single image of the ground truth.
 *
 * @param uri where its frames are stored; empty where the ground truth does not tell
 * @param digest that of its content if FlowCut has labelled it, and else empty
 * @param frames the frames with labels, ascending. With a digest these are frame numbers, and otherwise indices of the names
 * @param frameNames without folders and endings
 * @param labels reads its labels at a size, and gives those of each frame
 */
public record TrueVideo(
        String name,
        Membership membership,
        String uri,
        String digest,
        int[] frames,
        Supplier<List<String>> frameNames,
        Function<FrameSize, IntFunction<LabelledFrame>> labels) {
    /** The row of a list that makes a model predict these frames. */
    public Map<String, String> asRow() {
        if (digest.isEmpty() || frames.length == frameNames.get().size()) {
            return Map.of("path", uri);
        }
        return ImmutableMap.of("path", uri, "start", frames[0] + "f", "end", (frames[frames.length - 1] + 1) + "f");
    }
}
