package io.flowcut.activities.formats.vis;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The frames of a predicted video that its ground truth lists.
 *
 * @param predicted that video, with the size that its masks must have
 * @param frames its frame for each one of the ground truth
 */
record PairedFrames(VisFile.Video predicted, List<Integer> frames) {
    /** @throws FlowCutException of type BadInput when a frame of the ground truth has no prediction */
    static PairedFrames of(VisFile truth, VisFile.Video given, VisFile results, VisFile.Video own, Pairing pairing) {
        List<String> names = ComputedList.of(truth.fileNames(given), Location::stemOfPath);
        List<Integer> frames = Ints.asList(
                pairing.frames(given.name(), names, ComputedList.of(results.fileNames(own), Location::stemOfPath)));
        if (frames.isEmpty() || frames.contains(-1)) {
            if (own.length() != given.length()) {
                String missing =
                        frames.isEmpty() ? "" : ", and none is named like its " + names.get(frames.indexOf(-1));
                throw FlowCutException.badInput(
                        own.name(),
                        own.length() + " frames are predicted, but the ground truth has " + given.length() + missing);
            }
            pairing.note("frames are paired in their order, since their names differ", given.name());
            frames = IntStream.range(0, own.length()).boxed().toList();
        }
        return new PairedFrames(
                new VisFile.Video(
                        own.index(),
                        own.offset(),
                        own.id(),
                        own.name(),
                        given.width(),
                        given.height(),
                        own.length(),
                        own.firstFrame(),
                        own.wholeLength()),
                frames);
    }

    <T> List<T> select(List<T> ofAllFrames) {
        return frames.stream().map(ofAllFrames::get).toList();
    }
}
