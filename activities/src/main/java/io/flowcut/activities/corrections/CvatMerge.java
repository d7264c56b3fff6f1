package io.flowcut.activities.corrections;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.corrections.CvatMatching.Match;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The three-way merge of an import. It applies what a CVAT file changed in the exported tracks to the present tracks, which people may have
 * corrected since, or which a later job may have replaced. Masks are merged frame by frame, and names track by track. For one use.
 */
final class CvatMerge {

    private final KnownTracks present;
    private final Corrections corrections;
    private final Map<Integer, CheckedTrack> checked = new HashMap<>();
    private final List<Match> inFile;
    private final BinaryOperator<String> category;
    private final boolean approves;

    /** The ids of the present tracks by their masks, both whole and as far as they are visible. */
    private final SetMultimap<Map.Entry<Integer, Rle>, Integer> owners = LinkedHashMultimap.create();

    /** The exported tracks by their masks. */
    private final Map<Map.Entry<Integer, Rle>, Track> exported = new HashMap<>();

    /** The ids of the present tracks that still have a mask that was exported. */
    private final Set<Integer> descendants = new HashSet<>();

    /** The masks of the tracks that the file edited or added. */
    private final Set<Map.Entry<Integer, Rle>> inEditedTracks = new HashSet<>();

    /** The ids of the present tracks that already are what the file makes of them. */
    private final Set<Integer> settled = new HashSet<>();

    private final Map<Integer, Draft> drafts = new TreeMap<>();
    private final List<Match> added = new ArrayList<>();
    private final SortedSet<Integer> conflicts = new TreeSet<>();
    private final Set<Integer> reached = new HashSet<>();
    private int kept;
    private int outdated;

    /** What becomes of a present track. */
    private static final class Draft {
        private final Track track;
        private final NavigableMap<Integer, Rle> masks;
        private Optional<String> label = Optional.empty();
        private Map<Integer, Integer> layers = Map.of();

        Draft(Track track) {
            this.track = track;
            masks = Pieces.byFrame(track.masks());
        }
    }

    /**
     * @param matches what becomes of each present track, and the new tracks
     * @param conflicts the ids of the tracks that the file and people here changed in different ways
     * @param kept how many tracks keep corrections that the file lacks
     * @param outdated how many unchanged tracks of the file a later job has replaced
     */
    record Merged(List<Match> matches, SortedSet<Integer> conflicts, int kept, int outdated) {}

    /**
     * @param inFile what the file made of the exported tracks
     * @param category gives the class of a track from its label in the file and its class in the export
     * @param approves whether the tracks that the file left unchanged count as checked
     */
    CvatMerge(
            KnownTracks present,
            Corrections corrections,
            List<Match> inFile,
            BinaryOperator<String> category,
            boolean approves) {
        this.present = present;
        this.corrections = corrections;
        this.inFile = inFile;
        this.category = category;
        this.approves = approves;
        corrections.tracks().forEach(one -> checked.put(one.id(), one));
        for (Track track : present.tracks().values()) {
            drafts.put(track.id(), new Draft(track));
            Stream.concat(track.masks().stream(), present.visible(track.id()).stream())
                    .forEach(mask -> owners.put(key(mask), track.id()));
        }
        for (Match match : inFile) {
            match.before().ifPresent(track -> track.masks().forEach(mask -> exported.put(key(mask), track)));
            if (!match.keepsMasks()) {
                inEditedTracks.addAll(match.masks().entrySet());
                withMasks(match.masks()).ifPresent(draft -> settled.add(draft.track.id()));
            }
        }
        exported.keySet().forEach(mask -> descendants.addAll(owners.get(mask)));
    }

    private static Map.Entry<Integer, Rle> key(TrackMask mask) {
        return Map.entry(mask.frame(), mask.mask());
    }

    Merged process() {
        inFile.forEach(match -> match.before().ifPresent(base -> merge(base, match)));
        inFile.stream().filter(match -> match.before().isEmpty()).forEach(this::add);
        List<Match> matches = new ArrayList<>();
        drafts.values()
                .forEach(one -> matches.add(new Match(one.label, Optional.of(one.track), one.masks, one.layers)));
        matches.addAll(added);
        int drawnSince =
                Sets.difference(checked.keySet(), Sets.union(reached, settled)).size();
        return new Merged(matches, conflicts, kept + drawnSince, outdated);
    }

    private void merge(Track base, Match match) {
        NavigableMap<Integer, Rle> before = Pieces.byFrame(base.masks());
        Optional<Draft> unchanged = Optional.ofNullable(drafts.get(base.id()))
                .filter(draft -> has(draft, before))
                .or(() -> withMasks(before));
        List<Draft> successors = unchanged.map(List::of).orElseGet(() -> successors(before));
        successors.forEach(draft -> reached.add(draft.track.id()));
        boolean corrected = unchanged.isEmpty()
                && (successors.isEmpty()
                        ? wasRemoved(before)
                        : successors.stream().anyMatch(this::isChecked));
        boolean relabelled = unchanged.isEmpty() && !corrected;
        boolean renamed = !nameIn(match, base.className()).equals(base.className());
        Optional<Draft> done = match.keepsMasks() ? Optional.empty() : withMasks(match.masks());

        if (done.isPresent()) {
            name(done.get(), base.className(), match);
        } else if (match.masks().isEmpty()) {
            delete(base, successors, corrected);
        } else if (match.keepsMasks()
                && !renamed
                && match.layers().isEmpty()
                && !(approves && !corrected && match.label().isPresent())) {
            kept += corrected || successors.stream().anyMatch(one -> wasRenamed(one, base.className())) ? 1 : 0;
            outdated += relabelled && match.label().isPresent() ? 1 : 0;
        } else if (successors.isEmpty() && corrected) {
            conflicts.add(base.id());
        } else if (successors.isEmpty()) {
            added.add(new Match(match.label(), Optional.empty(), match.masks(), match.layers()));
        } else if (relabelled) {
            // The person saw the exported masks, and not those that a later job found.
            successors.forEach(one -> one.masks.keySet().removeAll(before.keySet()));
            successors.get(0).masks.putAll(match.masks());
            name(successors.get(0), base.className(), match);
        } else {
            edit(before, successors, match);
            successors.forEach(one -> name(one, base.className(), match));
        }
    }

    /** The present track that has exactly these masks. */
    private Optional<Draft> withMasks(Map<Integer, Rle> masks) {
        return masks.entrySet().stream()
                .limit(1)
                .flatMap(first -> owners.get(first).stream())
                .map(drafts::get)
                .filter(draft -> has(draft, masks))
                .findFirst();
    }

    private boolean has(Draft draft, Map<Integer, Rle> masks) {
        return Pieces.areEqual(draft.track.masks(), masks) || Pieces.areEqual(present.visible(draft.track.id()), masks);
    }

    /** The present tracks that have masks of an exported one, or that have taken its place. The one that shares the most frames comes first. */
    private List<Draft> successors(NavigableMap<Integer, Rle> masks) {
        Set<Integer> ids = new HashSet<>();
        masks.entrySet().forEach(mask -> ids.addAll(owners.get(mask)));
        ToLongFunction<Draft> shared = draft -> draft.track.masks().stream()
                .filter(mask -> masks.containsKey(mask.frame()))
                .count();
        return drafts.values().stream()
                .filter(one -> ids.contains(one.track.id())
                        || (!descendants.contains(one.track.id()) && Pieces.overlap(masks, one.track.masks())))
                .sorted(Comparator.comparingLong(shared).reversed())
                .toList();
    }

    private boolean isChecked(Draft draft) {
        return checked.containsKey(draft.track.id());
    }

    private boolean wasRemoved(Map<Integer, Rle> masks) {
        return corrections.removed().stream().anyMatch(track -> Pieces.overlap(masks, track));
    }

    /** Whether a person has given a track another name than it had in the export. */
    private boolean wasRenamed(Draft draft, String exportedName) {
        CheckedTrack track = checked.get(draft.track.id());
        return track != null
                && !track.category().equals(Corrections.OBJECT)
                && !track.category().equals(exportedName);
    }

    private String nameIn(Match match, String exportedName) {
        return match.label().map(label -> category.apply(label, exportedName)).orElse(exportedName);
    }

    private void delete(Track base, List<Draft> successors, boolean corrected) {
        // The file has joined it to another track, which would bring it back.
        if (successors.isEmpty()
                && corrected
                && base.masks().stream().map(CvatMerge::key).anyMatch(inEditedTracks::contains)) {
            conflicts.add(base.id());
        }
        for (Draft draft : successors) {
            // No export has a track that others hide completely.
            if (settled.contains(draft.track.id())
                    || present.visible(draft.track.id()).isEmpty()) {
                continue;
            }
            if (corrected || wasRenamed(draft, base.className())) {
                conflicts.add(draft.track.id());
            }
            base.masks().forEach(mask -> draft.masks.remove(mask.frame()));
            // A later job may have found the same object for a little longer.
            if (draft.masks.size() <= base.masks().size()) {
                draft.masks.clear();
            }
        }
    }

    /** Applies each frame that the file changed, unless a person has changed it here too. */
    private void edit(NavigableMap<Integer, Rle> before, List<Draft> successors, Match match) {
        for (int frame : Sets.union(before.keySet(), match.masks().keySet())) {
            Rle old = before.get(frame);
            Rle wanted = match.masks().get(frame);
            if (Objects.equals(old, wanted)) {
                continue;
            }
            Optional<Draft> owner = owner(successors, frame, old);
            boolean absent = successors.stream()
                    .allMatch(one ->
                            TrackMask.at(present.visible(one.track.id()), frame).isEmpty());
            if (owner.isPresent()) {
                owner.get().masks.compute(frame, (same, mask) -> wanted);
            } else if (old == null && absent) {
                int nearest = Objects.requireNonNullElse(before.floorKey(frame), before.firstKey());
                owner(successors, nearest, before.get(nearest))
                        .orElse(successors.get(0))
                        .masks
                        .put(frame, wanted);
            } else {
                boolean done = wanted == null
                        ? absent && !inEditedTracks.contains(Map.entry(frame, Objects.requireNonNull(old)))
                        : owner(successors, frame, wanted).isPresent();
                if (!done) {
                    conflicts.add(successors.get(0).track.id());
                }
            }
        }
    }

    private Optional<Draft> owner(List<Draft> among, int frame, @Nullable Rle mask) {
        return among.stream()
                .filter(one -> mask != null && owners.containsEntry(Map.entry(frame, mask), one.track.id()))
                .findFirst();
    }

    /** Gives a track the layers of the file, and its name if the file changed that. */
    private void name(Draft draft, String exportedName, Match match) {
        String name = nameIn(match, exportedName);
        boolean renamed = !name.equals(exportedName);
        if (renamed
                && wasRenamed(draft, exportedName)
                && !draft.track.className().equals(name)) {
            conflicts.add(draft.track.id());
        }
        if (renamed) {
            draft.label = match.label();
        } else if (draft.label.isEmpty() && (approves || !has(draft, draft.masks))) {
            draft.label = match.label().map(any -> draft.track.className());
        }
        if (!match.layers().isEmpty()) {
            draft.layers = match.layers();
        }
    }

    /** Takes a track that was drawn in CVAT, or split off another one there. */
    private void add(Match match) {
        Optional<Track> source = match.masks().entrySet().stream()
                .flatMap(mask -> Stream.ofNullable(exported.get(mask)))
                .findFirst();
        String exportedName = source.map(Track::className).orElse(Corrections.OBJECT);
        Optional<Draft> done = withMasks(match.masks());
        List<Draft> sharing = match.masks().entrySet().stream()
                .flatMap(mask -> owners.get(mask).stream())
                .distinct()
                .map(drafts::get)
                .toList();
        if (done.isPresent()) {
            name(done.get(), exportedName, match);
        } else if (source.isEmpty()
                && corrections.removed().stream().anyMatch(track -> Pieces.areEqual(track, match.masks()))) {
            // It was imported before, and a person has changed or deleted it since.
            kept++;
        } else {
            sharing.stream()
                    .filter(one -> isChecked(one) && !reached.contains(one.track.id()))
                    .forEach(one -> conflicts.add(one.track.id()));
            Optional<String> label = sharing.stream()
                    .filter(one ->
                            source.isPresent() && nameIn(match, exportedName).equals(exportedName))
                    .map(one -> one.track.className())
                    .findFirst()
                    .or(match::label);
            added.add(new Match(label, Optional.empty(), match.masks(), match.layers()));
        }
    }
}
