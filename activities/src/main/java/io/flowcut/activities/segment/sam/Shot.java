package io.flowcut.activities.segment.sam;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.shots.FrameTokens;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.IntFunction;

/**
 * Frames in a row without a cut, with what FlowCut found in them. Masks have the size of the images.
 *
 * @param first the first frame's place in its video
 * @param masks of each frame
 * @param tracks through these masks; their frames count from 0
 * @param frames by frame, those that have objectness
 */
public record Shot(
        int first,
        List<RgbImage> images,
        List<List<FrameObject>> masks,
        List<Track> tracks,
        Map<Integer, FrameTokens> frames) {
    /** The mean objectness under the masks of something; empty if it is in no frame that has objectness. */
    OptionalDouble objectness(IntFunction<Optional<Rle>> masks) {
        return frames.entrySet().stream()
                .flatMapToDouble(
                        frame -> masks.apply(frame.getKey()).stream().mapToDouble(mask -> mean(frame.getValue(), mask)))
                .average();
    }

    private static double mean(FrameTokens frame, Rle mask) {
        DoubleSummaryStatistics values = new DoubleSummaryStatistics();
        mask.forEachPixel(pixel -> values.accept(frame.objectness()[
                pixel / mask.width() * frame.rows() / mask.height() * frame.columns()
                        + pixel % mask.width() * frame.columns() / mask.width()]));
        return values.getAverage();
    }
}
