package io.flowcut.activities.track;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.Lineage;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.video.View;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Gives the tracks that were found in the key frames of a video their masks in the frames between. The optical flow from one key frame to the next
 * counts as equal steps.
 *
 * @param keyFrames has the first and the last frame of {@code all}, and the frames on both sides of a cut
 */
public record SkippedFrames(View keyFrames, View all) {

    /**
     * @param tracks in frames and pixels of the whole video, as the result is
     * @param motions of the key frames
     */
    public List<Track> fill(List<Track> tracks, VideoMotion motions, MaskSpill spill, StepProgress progress) {
        int[] keys = IntStream.range(0, keyFrames.frames())
                .map(keyFrames::start)
                .map(all::at)
                .toArray();
        List<Track> inKeyFrames =
                tracks.stream().map(track -> keyFrames.inView(track, spill)).toList();
        Steps steps = new Steps(keys, motions, progress.tally("frames filled"));
        List<Track> filled = new MaskInterpolation(keys, new BitSet(), all.frames(), 1)
                .process(inKeyFrames, steps, spill).stream()
                        .flatMap(track -> all.inWhole(track, 0, spill).stream())
                        .toList();
        return Lineage.carry(filled, List.of(tracks));
    }

    /** The motion of each frame in turn. A skipped frame has the flow of the key frames on both sides of it. */
    private static final class Steps implements Supplier<Motion> {
        private final int[] keys;
        private final VideoMotion motions;
        private final StepProgress progress;
        private int frame;
        /** The last key frame that was reached, its flow, and that of the next one. */
        private int key = -1;

        private FlowPair last = FlowPair.NONE;
        private FlowPair next;

        Steps(int[] keys, VideoMotion motions, StepProgress progress) {
            this.keys = keys;
            this.motions = motions;
            this.progress = progress;
            next = read(0);
        }

        @Override
        public Motion get() {
            progress.finished(0);
            Optional<FlowField> backward = next.backward();
            if (frame++ == keys[key + 1]) {
                key++;
                last = next;
                next = key + 1 < keys.length ? read(key + 1) : FlowPair.NONE;
            }
            return new Motion(new FlowPair(last.forward(), backward), Homography.IDENTITY);
        }

        private FlowPair read(int index) {
            FlowPair flow = motions.next().flow();
            return new FlowPair(
                    flow.forward().map(field -> oneStep(field, keys[index + 1] - keys[index])),
                    flow.backward().map(field -> oneStep(field, keys[index] - keys[index - 1])));
        }

        private static FlowField oneStep(FlowField field, int steps) {
            return field.times(1f / steps, 1f / steps);
        }
    }
}
