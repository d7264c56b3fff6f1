package io.flowcut.activities.formats.vis;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The frames of a predicted video that its ground truth lists. The video may be a clip, or one part of a long recording. Its objects are then absent
 * from the other frames of the recording.
 *
 * @param predicted that video, with the size that its masks must have
 * @param frames its frame for each one of the ground truth, or {@link #OUTSIDE}
 */
record PairedFrames(VisFile.Video predicted, int[] frames) {
    private static final int OUTSIDE = -1;
    private static final String IN_ORDER = "frames are paired in their order, since their names differ";

    /**
     * @param recorded the number of frames of the whole recording
     * @throws FlowCutException of type BadInput when a frame of the ground truth is not in the recording
     */
    static PairedFrames of(
            VisFile truth, VisFile.Video given, VisFile results, VisFile.Video own, int recorded, Pairing pairing) {
        List<String> names = ComputedList.of(truth.fileNames(given), Location::stemOfPath);
        List<String> listed = ComputedList.of(results.fileNames(own), Location::stemOfPath);
        List<String> all =
                recorded > own.length() ? FrameNames.around(listed, own.firstFrame(), recorded, name -> name) : listed;
        int[] inRecording = new Pairing().frames(given.name(), names, all);
        int unknown = Ints.indexOf(inRecording, -1);
        boolean named = !names.isEmpty() && unknown < 0;
        int[] frames = within(own, IntStream.of(inRecording));
        // The ground truth of a clip alone may count its frames from the clip's start, as 0 or as 1.
        boolean fromStart = IntStream.of(inRecording).allMatch(frame -> frame <= own.length());
        boolean ofClipAlone = own.wholeLength() > 0
                && Ints.contains(frames, OUTSIDE)
                && (fromStart || IntStream.of(frames).allMatch(frame -> frame == OUTSIDE));
        if (given.length() == own.length() && (!named || ofClipAlone)) {
            frames = IntStream.range(0, own.length()).toArray();
            pairing.note(IN_ORDER, given.name());
        } else if (given.length() == recorded && !named) {
            frames = within(own, IntStream.range(0, recorded));
            pairing.note(IN_ORDER, given.name());
        } else if (!named) {
            String missing = unknown < 0 ? "" : ", and none is named like its " + names.get(unknown);
            throw FlowCutException.badInput(
                    own.name(),
                    "the video has " + recorded + " frames, but the ground truth has " + given.length() + missing);
        } else {
            // The notes about the numbering hold only where frames are paired by name.
            pairing.frames(given.name(), names, all);
        }
        if (own.wholeLength() > 0 && Ints.contains(frames, OUTSIDE)) {
            pairing.note(
                    "the ground truth has frames outside the labelled clip, whose objects count as missed",
                    given.name());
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

    /** Counts frames of the recording from the start of a clip or part. */
    private static int[] within(VisFile.Video own, IntStream inRecording) {
        return inRecording
                .map(frame -> frame - own.firstFrame())
                .map(frame -> frame >= 0 && frame < own.length() ? frame : OUTSIDE)
                .toArray();
    }

    /** Whether the video has frames that the ground truth does not list. */
    boolean hasUnlistedFrames() {
        return IntStream.of(frames).filter(frame -> frame != OUTSIDE).count() < predicted.length();
    }

    <T> List<Optional<T>> select(List<Optional<T>> ofAllFrames) {
        return IntStream.of(frames)
                .mapToObj(frame -> frame == OUTSIDE ? Optional.<T>empty() : ofAllFrames.get(frame))
                .toList();
    }
}
