package io.flowcut.worker.review;

import io.flowcut.activities.dataset.correction.TrackEdits;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackMask;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An object that a person marked in one frame, and what is to become of its masks. People go on editing until these are there.
 *
 * @param digest of the video's content
 * @param track the one that is mended or taken from; 0 for none
 * @param marks masks by which that track is known again, since its number may change
 * @param name the class of a new track, or empty
 * @param first the first frame to propagate to
 * @param end the frame after the last one
 */
record Marked(
        String video,
        String digest,
        Kind kind,
        int track,
        List<TrackMask> marks,
        String name,
        int frame,
        int first,
        int end) {
    enum Kind {
        ADD,
        MEND,
        TAKE
    }

    /**
     * What the page asks for.
     *
     * @param answer the mask that the person saw, as {@link ClickTool} knows it
     */
    record Request(String video, String answer, Kind kind, int track, String name, int first, int end) {}

    /** The range ends at the cuts around the frame. */
    static Marked of(Request request, OpenVideo video, int frame, List<String> classes) {
        if (frame < request.first() || frame >= request.end()) {
            throw FlowCutException.badInput("the marked range", "it does not have the frame of the clicks");
        }
        List<Integer> shots = video.result().shots();
        LabelledFrames labelled = video.info().labelled();
        return new Marked(
                request.video(),
                video.info().digest(),
                request.kind(),
                request.track(),
                request.kind() == Kind.ADD ? List.of() : marks(video, request.track(), frame),
                request.name().isEmpty() ? "" : Edit.Name.among(classes, request.name()),
                frame,
                shots.stream()
                        .filter(cut -> cut <= frame)
                        .reduce(Math.max(request.first(), labelled.first()), Math::max),
                shots.stream().filter(cut -> cut > frame).reduce(Math.min(request.end(), labelled.end()), Math::min));
    }

    private static List<TrackMask> marks(OpenVideo video, int id, int frame) {
        List<TrackMask> masks = video.tracks().stream()
                .filter(track -> track.id() == id)
                .map(Track::masks)
                .findFirst()
                .orElseThrow(() -> new Conflict("Track " + id + " has changed in the meantime."));
        return Stream.of(TrackMask.before(masks, frame), 0, masks.size() - 1)
                .map(at -> masks.get(Math.min(at, masks.size() - 1)))
                .toList();
    }

    /**
     * Makes the edit. Where the track is gone, the masks become a new one, so that the person's work is not lost.
     *
     * @return the number of the track that has the masks
     */
    int apply(TrackEdits edits, Map<Integer, Rle> masks) {
        // A server that was killed between saving and noting that has made this edit already.
        Optional<Integer> made = kind == Kind.MEND ? Optional.empty() : edits.withExactly(masks);
        if (made.isPresent()) {
            return made.get();
        }
        Optional<Integer> target = marks.stream()
                .flatMap(mark -> edits.showing(mark, track).stream())
                .findFirst();
        if (kind == Kind.MEND && target.isPresent()) {
            edits.mend(target.get(), masks);
            return target.get();
        }
        int id = target.map(from -> edits.takeOut(from, masks)).orElseGet(() -> edits.add(masks));
        if (!name.isEmpty()) {
            edits.name(id, name);
        }
        return id;
    }
}
