package io.flowcut.worker.review;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.worker.review.OpenLabels.Checked;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Takes one edit out of the corrections of a video and keeps the later ones, by a three-way merge. */
final class Reversal {
    private final OpenVideo video;
    private final Checked before;
    private final Checked after;
    private final Checked now;

    /** The records that an edit has taken out of one list of the corrections, and those that it has put in. */
    private record Difference<T>(List<T> taken, List<T> added) {}

    /**
     * @param before the corrections that the edit found
     * @param after those that it left
     */
    Reversal(OpenVideo video, Checked before, Checked after) {
        this.video = video;
        // An empty edit lists the untouched tracks, which a video without corrections does not.
        this.before = video.edited(before, edits -> {});
        this.after = video.edited(after, edits -> {});
        now = video.edited(video.checked(), edits -> {});
    }

    /** @throws Conflict when a later edit has changed one of the same tracks, or has marked its frames as complete */
    Checked process() {
        requireNoNewCompleteFrames();
        Corrections corrections = new Corrections(
                withDistinctNumbers(reversed(Corrections::tracks)),
                reversed(Corrections::removed),
                Set.copyOf(reversed(Corrections::left)),
                now.corrections().edges(),
                reversed(Corrections::removals));
        List<FrameRange> complete = FrameRanges.with(
                FrameRanges.without(now.complete(), FrameRanges.without(after.complete(), before.complete())),
                FrameRanges.without(before.complete(), after.complete()));
        return new Checked(corrections, complete);
    }

    private <T> Difference<T> difference(Function<Corrections, Collection<T>> list) {
        Collection<T> earlier = list.apply(before.corrections());
        Collection<T> later = list.apply(after.corrections());
        return new Difference<>(without(earlier, later), without(later, earlier));
    }

    private <T> List<T> reversed(Function<Corrections, Collection<T>> list) {
        Difference<T> edit = difference(list);
        Collection<T> present = list.apply(now.corrections());
        List<T> rest = without(present, edit.added());
        if (rest.size() + edit.added().size() != present.size()) {
            throw conflict("has changed the same tracks");
        }
        rest.addAll(edit.taken());
        return rest;
    }

    /** Records are compared as JSON, since their masks may be paged to a file. One of the others takes out one record, as a list may have equal ones. */
    private static <T> List<T> without(Collection<T> records, Collection<T> others) {
        Multiset<String> unmatched = HashMultiset.create();
        others.forEach(one -> unmatched.add(Sha256.of(Json.bytes(one))));
        List<T> rest = new ArrayList<>();
        for (T one : records) {
            if (!unmatched.remove(Sha256.of(Json.bytes(one)))) {
                rest.add(one);
            }
        }
        return rest;
    }

    /** A later edit may have given the number of a track that comes back to a new one, which keeps it. */
    private List<CheckedTrack> withDistinctNumbers(List<CheckedTrack> tracks) {
        int highest = Stream.concat(video.tracks().stream(), tracks.stream().map(CheckedTrack::track))
                .mapToInt(Track::id)
                .max()
                .orElse(0);
        Set<Integer> taken = new HashSet<>();
        List<CheckedTrack> distinct = new ArrayList<>();
        for (CheckedTrack one : tracks) {
            Track track =
                    taken.add(one.track().id()) ? one.track() : one.track().numbered(++highest);
            distinct.add(new CheckedTrack(track, one.category(), one.layers(), one.openOn(), one.madeOf()));
        }
        return distinct;
    }

    /** Whoever marks frames as complete vouches for the tracks that they show. */
    private void requireNoNewCompleteFrames() {
        List<FrameRange> marked = FrameRanges.without(now.complete(), after.complete());
        Difference<CheckedTrack> tracks = difference(Corrections::tracks);
        Difference<List<TrackMask>> removed = difference(Corrections::removed);
        Stream<List<TrackMask>> changed = Stream.concat(
                Stream.concat(tracks.taken().stream(), tracks.added().stream())
                        .map(one -> one.track().masks()),
                Stream.concat(removed.taken().stream(), removed.added().stream()));
        if (changed.flatMap(List::stream).anyMatch(mask -> FrameRanges.contain(marked, mask.frame()))) {
            throw conflict("has marked frames of these tracks as complete");
        }
    }

    private Conflict conflict(String what) {
        return new Conflict("A later edit of " + video.result().videoId() + " " + what + ".");
    }
}
