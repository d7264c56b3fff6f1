package io.flowcut.worker.review;

import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An object that a person marked in one frame, and what is to become of its masks. People go on editing until these are there.
 *
 * @param digest of the video's content
 * @param track the one that is fixed or taken from; 0 for none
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
            throw FlowCutException.badInput("the marked range", "it does not include the frame that you clicked in");
        }
        int first = Math.max(request.first(), video.info().labelled().first());
        int end = Math.min(request.end(), video.info().labelled().end());
        for (int cut : video.result().shots()) {
            first = cut <= frame ? Math.max(first, cut) : first;
            end = cut > frame ? Math.min(end, cut) : end;
        }
        return of(video, request.kind(), request.track(), request.name(), classes, frame, new FrameRange(first, end));
    }

    /** @param classes those that the labels have */
    static Marked of(
            OpenVideo video, Kind kind, int track, String name, List<String> classes, int frame, FrameRange range) {
        List<TrackMask> marks = kind == Kind.ADD ? List.of() : marks(video, track, frame);
        if (kind != Kind.ADD && marks.isEmpty()) {
            throw new Conflict("Track " + track + " has changed in the meantime.");
        }
        String spelled = name.isEmpty() ? "" : Edit.spelled(name, classes);
        String id = video.result().videoId();
        return new Marked(id, video.info().digest(), kind, track, marks, spelled, frame, range.first(), range.end());
    }

    /** None where there is no such track. */
    private static List<TrackMask> marks(OpenVideo video, int id, int frame) {
        List<TrackMask> masks = video.masks(id);
        int last = masks.size() - 1;
        int near = Math.min(TrackMask.before(masks, frame), last);
        return masks.isEmpty() ? masks : List.of(masks.get(near), masks.get(0), masks.get(last));
    }

    /** This object, with the marks of its track as that is now. */
    Marked on(OpenVideo now) {
        List<TrackMask> present = marks(now, track, frame);
        return new Marked(video, digest, kind, track, present.isEmpty() ? marks : present, name, frame, first, end);
    }

    /** Whether its track still has the number that the person saw. Another run may have changed that. */
    boolean knowsNumber(OpenVideo now) {
        return kind != Kind.ADD && target(now.edits()).equals(Optional.of(track));
    }

    boolean sharesTrackWith(Marked other) {
        return kind != Kind.ADD && other.kind != Kind.ADD && track == other.track && video.equals(other.video);
    }

    /** The parts of some ranges that it is propagated through. */
    List<FrameRange> within(List<FrameRange> ranges) {
        return FrameRanges.within(ranges, first, end);
    }

    /**
     * Refuses an edit that changes the masks of a track for which an object waits. The person made it on masks that are about to be replaced, so
     * nobody can tell whether it is meant for the new ones: a swap may undo the very fault that the correction removes.
     *
     * @throws Conflict that says what to do
     */
    static void requireUnchanged(List<Marked> waiting, OpenVideo video, Corrections edited) {
        String digest = video.info().digest();
        List<Marked> holding = waiting.stream()
                .filter(one -> one.kind != Kind.ADD && one.digest.equals(digest))
                .toList();
        if (holding.isEmpty()) {
            return;
        }
        TrackEdits now = video.edits();
        List<Track> before = video.checked().corrections().merge(video.found());
        List<Track> after = edited.merge(video.found());
        for (Marked one : holding) {
            Optional<Integer> changed =
                    one.target(now).filter(id -> !pixels(before, id).equals(pixels(after, id)));
            if (changed.isPresent()) {
                String work = one.kind == Kind.MEND ? "SAM is fixing" : "SAM is separating an object from";
                throw new Conflict("Nothing was saved: " + work + " track " + changed.get() + " of " + one.video
                        + ". Wait for that, or cancel it in the queue.");
            }
        }
    }

    private static Map<Integer, Rle> pixels(List<Track> tracks, int id) {
        return tracks.stream()
                .filter(track -> track.id() == id)
                .flatMap(track -> track.masks().stream())
                .collect(Collectors.toMap(TrackMask::frame, TrackMask::mask));
    }

    private Optional<Integer> target(TrackEdits edits) {
        return marks.stream()
                .flatMap(mark -> edits.showing(mark, track).stream())
                .findFirst();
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
        Optional<Integer> target = kind == Kind.ADD && end - first == 1
                ? edits.markedAgain(frame, Objects.requireNonNull(masks.get(frame)))
                : target(edits);
        int id = target.orElseGet(() -> edits.add(masks));
        if (target.isPresent() && kind == Kind.TAKE) {
            id = edits.takeOut(id, masks);
        } else if (target.isPresent()) {
            edits.fixMasks(id, masks);
        }
        if (!name.isEmpty()) {
            edits.name(id, name);
        }
        return id;
    }
}
