package io.flowcut.worker.review;

import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.corrections.TrackEdits;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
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
                request.kind() == Kind.ADD
                        ? List.of()
                        : marks(video, request.track(), frame)
                                .orElseThrow(() ->
                                        new Conflict("Track " + request.track() + " has changed in the meantime.")),
                request.name().isEmpty() ? "" : Edit.Name.among(classes, request.name()),
                frame,
                shots.stream()
                        .filter(cut -> cut <= frame)
                        .reduce(Math.max(request.first(), labelled.first()), Math::max),
                shots.stream().filter(cut -> cut > frame).reduce(Math.min(request.end(), labelled.end()), Math::min));
    }

    private static Optional<List<TrackMask>> marks(OpenVideo video, int id, int frame) {
        return video.tracks().stream()
                .filter(track -> track.id() == id)
                .map(Track::masks)
                .findFirst()
                .map(masks -> Stream.of(TrackMask.before(masks, frame), 0, masks.size() - 1)
                        .map(at -> masks.get(Math.min(at, masks.size() - 1)))
                        .toList());
    }

    /** The same, with the marks of its track as that is now. */
    Marked on(OpenVideo now) {
        return new Marked(video, digest, kind, track, marks(now, track, frame).orElse(marks), name, frame, first, end);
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
     * nobody can tell whether it is meant for the new ones: a swap may undo the very fault that the mending removes.
     *
     * @throws Conflict that says what to do
     */
    static void requireUnchanged(List<Marked> waiting, OpenVideo video, Corrections edited) {
        List<Marked> holding = waiting.stream()
                .filter(one ->
                        one.kind != Kind.ADD && one.digest.equals(video.info().digest()))
                .toList();
        if (holding.isEmpty()) {
            return;
        }
        TrackEdits now = video.edits();
        List<Track> before = video.checked().corrections().merge(video.found());
        List<Track> after = edited.merge(video.found());
        for (Marked one : holding) {
            one.target(now)
                    .filter(id -> !pixels(before, id).equals(pixels(after, id)))
                    .ifPresent(id -> {
                        throw new Conflict("Nothing was saved: "
                                + (one.kind == Kind.MEND ? "SAM is mending" : "SAM is taking an object out of")
                                + " track " + id + " of " + one.video + ". Wait for that, or cancel it in the queue.");
                    });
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
            edits.mend(id, masks);
        }
        if (!name.isEmpty()) {
            edits.name(id, name);
        }
        return id;
    }
}
