package io.flowcut.activities.corrections;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.base.Joiner;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.corrections.CvatMatching.Match;
import io.flowcut.activities.formats.export.CvatExport;
import io.flowcut.activities.formats.labels.CvatFile;
import io.flowcut.activities.formats.labels.CvatFrames;
import io.flowcut.activities.formats.labels.CvatTask;
import io.flowcut.activities.formats.labels.CvatTask.CvatTrack;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds out what a person changed in tracks that {@link CvatExport} wrote, and merges that into the present tracks. */
public record CvatImport(Path path, CvatFile file, Set<Option> options) {
    /** What review calls tracks that a person should look at. */
    public static final String CHECK = ClassNames.CHECK;

    /** From this mean IoU on, the tracks of a task are labels of the same video as the present ones. */
    public static final double SAME_VIDEO = 0.5;

    public enum Option {
        /** The labels of tracks are kept. */
        CLASSES,
        /** Tracks that were left as they are count as checked. */
        APPROVE,
        /** The tracks have names, which an export had as labels. A label that differs is a person's, and is always kept. */
        NAMED_TRACKS,
        /** The scores of the masks are a detector's confidences, which untouched masks keep unless they are approved. */
        CONFIDENCES,
        /** The file replaces the present tracks, with all corrections that were made after its export. */
        OVERWRITE
    }

    /** @throws FlowCutException of type BadInput that names the place when it cannot be understood */
    public CvatImport(Path path) {
        this(path, CvatFile.read(path), Set.of());
    }

    public CvatImport with(Option option, boolean wanted) {
        return wanted ? new CvatImport(path, file, EnumSet.of(option, options.toArray(Option[]::new))) : this;
    }

    private boolean has(Option option) {
        return options.contains(option);
    }

    /** The labels of its tracks that are classes, and are not kept. */
    public List<String> droppedLabels() {
        return tasks().stream()
                .filter(task -> !has(Option.CLASSES) && !has(Option.NAMED_TRACKS))
                .flatMap(task -> task.tracks().stream())
                .map(track -> category(track.label()))
                .filter(label -> !label.equals(Corrections.OBJECT))
                .distinct()
                .toList();
    }

    /**
     * What came of a task.
     *
     * @param corrections empty when nothing was changed
     * @param outdated untouched tracks of earlier labels of the video, which were left out
     * @param kept tracks with corrections that are newer than the file, which stay
     * @param deletedChecked the numbers of the deleted tracks that people had checked
     * @param state the tracks as the file has them, for the {@link CvatHistory}
     */
    public record Result(
            Optional<Corrections> corrections,
            int corrected,
            int added,
            int deleted,
            int outdated,
            int kept,
            List<Integer> deletedChecked,
            List<Track> state) {}

    /** The classes of the file in the order of its label list; none where labels are not kept. */
    public List<String> classes() {
        return file.labels().stream()
                .filter(label -> has(Option.CLASSES) && !label.equals(CHECK))
                .toList();
    }

    /** The tasks of the file: one, or those of a project. */
    public List<CvatTask> tasks() {
        return file.tasks();
    }

    /** What of the file cannot be labels, a line for each. */
    public List<String> unread() {
        return file.unread().stream().map(line -> path + ": " + line).toList();
    }

    /**
     * How sure it is by its tracks that a task shows a video.
     *
     * @param video as it was found, without corrections
     * @return above 1 for an export of these tracks, from {@link #SAME_VIDEO} on for one of other labels of the video; 0 where nothing tells
     */
    public double evidence(CvatTask task, VideoTracks video, Corrections earlier) {
        if (!task.hasShapeOf(video) || task.frames(video).last() >= video.frames()) {
            return 0;
        }
        KnownTracks known = new KnownTracks(video, earlier);
        CvatTask scaled = task.at(video);
        return (known.areIn(scaled) ? 1 : 0) + known.agreement(scaled).orElse(0);
    }

    /**
     * Merges a task into the present tracks of a video.
     *
     * @param video as it was found, without corrections
     * @param sure whether the user says that the task belongs to this video, whatever its polygons
     * @throws FlowCutException of type BadInput when the task is of another video, or conflicts with later corrections
     */
    public Result compare(CvatTask given, VideoTracks video, Corrections stored, CvatHistory history, boolean sure) {
        requireSameVideo(given, video);
        Corrections earlier = stored.on(video.tracks());
        CvatTask task = given.at(video);
        KnownTracks known = new KnownTracks(video, earlier);
        Changes changes = has(Option.OVERWRITE)
                ? changes(task, video, known)
                : sinceExport(task, video, known, history, !stored.equals(Corrections.NONE));
        // A name does not tell: cameras reuse theirs.
        if (changes.foreign()
                && !sure
                && !(task.exported() && known.agreement(task).orElse(0) >= SAME_VIDEO)) {
            String cause = "has none of the polygons that export writes of " + video.videoId() + " today";
            throw badInput(path, cause + "; if it does belong to that video, pass --video " + video.videoId());
        }
        CvatMerge.Merged merged = has(Option.OVERWRITE)
                ? new CvatMerge.Merged(changes.matches(), new TreeSet<>(), 0, 0)
                : new CvatMerge(known, earlier, changes.matches(), this::category, has(Option.APPROVE)).process();
        if (!merged.conflicts().isEmpty()) {
            throw badInput(
                    path,
                    "conflicts with corrections of " + video.videoId() + " since the export, in "
                            + (merged.conflicts().size() == 1 ? "track " : "tracks ")
                            + Joiner.on(", ").join(merged.conflicts())
                            + "; nothing was imported. With --overwrite, the file replaces all these later corrections");
        }
        return corrections(changes, merged, known, earlier);
    }

    /**
     * What a task has made of one state of the video's tracks.
     *
     * @param foreign whether the task was made of other labels
     * @param outdated its untouched tracks of these other labels, which are left out
     * @param evidence how many of its keyframes the state has
     */
    private record Changes(List<Match> matches, boolean foreign, int outdated, long evidence) {}

    /**
     * Compares a task with the state that it is based on: the recorded one that has the most of its keyframes, or else the uncorrected labels. Of
     * equally good states the oldest counts. A newer one would make it look as if the file had taken back what people did in between.
     */
    private Changes sinceExport(
            CvatTask task, VideoTracks video, KnownTracks known, CvatHistory history, boolean corrected) {
        Optional<Changes> recorded = history.candidates(task, corrected).stream()
                .map(state -> changes(task, video, known.inState(state)))
                .reduce((older, newer) -> newer.evidence() > older.evidence() ? newer : older);
        if (history.hasExportOf(task)) {
            return recorded.orElseThrow();
        }
        Changes uncorrected = changes(task, video, known.inState(video.tracks()));
        return recorded.filter(best -> best.evidence() >= Math.max(1, uncorrected.evidence()))
                .orElse(uncorrected);
    }

    private Changes changes(CvatTask task, VideoTracks video, KnownTracks state) {
        boolean foreign = state.areForeignTo(task);
        CvatMatching matching = new CvatMatching(task, video, state);
        List<CvatObject> all = matching.objects();
        List<CvatObject> objects = new ArrayList<>(all);
        if (foreign && task.exported() && !has(Option.APPROVE)) {
            // Of earlier tracks, it is not known which labels were the model's.
            objects.removeIf(one -> one.looksUntouched()
                    && (has(Option.NAMED_TRACKS)
                            || category(one.label(), Corrections.OBJECT).equals(Corrections.OBJECT)));
        }
        List<Match> matches = matching.process(objects, foreign);
        return new Changes(matches, foreign, all.size() - objects.size(), matching.unchangedKeyframes());
    }

    /** The tracks as a file has them. A label that does not count is not recorded, so that a later import with classes can take it. */
    private List<Track> state(List<Match> matches) {
        Set<Integer> ids = new HashSet<>();
        matches.forEach(match -> match.before().ifPresent(track -> ids.add(track.id())));
        List<Track> state = new ArrayList<>();
        for (Match match : matches) {
            String before = match.before().map(Track::className).orElse(Corrections.OBJECT);
            String name = match.label().map(label -> category(label, before)).orElse(before);
            if (!match.masks().isEmpty()) {
                int id = match.before().map(Track::id).orElseGet(() -> Corrections.free(ids));
                state.add(CheckedTrack.of(id, match.masks(), name, Map.of()).named());
            }
        }
        return state;
    }

    private Result corrections(Changes changes, CvatMerge.Merged merged, KnownTracks known, Corrections earlier) {
        List<Match> matches = merged.matches();
        Map<Integer, CheckedTrack> checkedBefore = new HashMap<>();
        earlier.tracks().forEach(one -> checkedBefore.put(one.id(), one));
        List<CheckedTrack> checked = new ArrayList<>();
        List<List<TrackMask>> removed = new ArrayList<>(earlier.removed());
        List<Removal> removals = new ArrayList<>(earlier.removals());
        ImportedOrigins origins = new ImportedOrigins(matches, checkedBefore);
        MaskMarks marks = new MaskMarks();
        known.tracks()
                .forEach((id, track) -> marks.keep(
                        has(Option.CONFIDENCES) && checkedBefore.containsKey(id)
                                ? track.masks()
                                : MaskMarks.edited(track.masks(), has(Option.CONFIDENCES))));
        Set<String> left = new HashSet<>();
        Set<Integer> ids = new HashSet<>(known.tracks().keySet());
        int corrected = 0;
        int added = 0;
        int deleted = 0;
        List<Integer> deletedChecked = new ArrayList<>();
        for (Match match : matches) {
            Optional<Track> before = match.before();
            Optional<CheckedTrack> earlierCheck = before.map(track -> checkedBefore.get(track.id()));
            String given = earlierCheck.map(CheckedTrack::category).orElse(Corrections.OBJECT);
            String category = match.label().map(label -> category(label, given)).orElse(given);
            boolean same = match.keepsMasks();
            boolean renamed = !category.equals(Corrections.OBJECT)
                    && !before.map(Track::className).equals(Optional.of(category));
            boolean approved = match.label().isPresent() && (has(Option.APPROVE) || renamed);
            // Exports put all on layer 0.
            Map<Integer, Integer> layers = match.layers().isEmpty()
                    ? earlierCheck.map(CheckedTrack::layers).orElse(Map.of())
                    : match.layers();
            if (same && earlierCheck.isEmpty() && !approved && layers.isEmpty()) {
                left.add(Corrections.digest(before.orElseThrow().masks()));
                continue;
            }
            if (!same) {
                before.ifPresent(track -> removed.add(track.masks()));
                before.ifPresent(track -> removals.add(origins.removal(track, match)));
            }
            if (match.masks().isEmpty()) {
                deleted += before.isPresent() ? 1 : 0;
                earlierCheck.ifPresent(one -> deletedChecked.add(one.id()));
                continue;
            }
            int id = before.map(Track::id).orElseGet(() -> Corrections.free(ids));
            // A model's masks that nobody touched do not become a person's.
            CheckedTrack made = earlierCheck
                    .filter(one -> same && !has(Option.APPROVE))
                    .map(one -> new CheckedTrack(one.track(), category, layers, one.openOn(), one.madeOf()))
                    .orElseGet(() -> new CheckedTrack(new Track(id, 1, withMarks(match, marks)), category, layers));
            CheckedTrack now = earlierCheck
                    .filter(one -> same)
                    .map(one -> made.from(one.madeOf()))
                    .orElseGet(() -> origins.recorded(made, match));
            checked.add(now);
            added += before.isEmpty() ? 1 : 0;
            corrected += before.isPresent() && earlierCheck.filter(now::equals).isEmpty() ? 1 : 0;
        }
        Optional<Corrections> changed = corrected + added + deleted == 0
                ? Optional.empty()
                : Optional.of(new Corrections(checked, removed, left, Set.of(), removals));
        return new Result(
                changed,
                corrected,
                added,
                deleted,
                changes.outdated() + merged.outdated(),
                merged.kept(),
                deletedChecked,
                state(changes.matches()));
    }

    private List<TrackMask> withMarks(Match match, MaskMarks marks) {
        List<TrackMask> masks = marks.on(match.masks());
        return has(Option.APPROVE) ? MaskMarks.accepted(masks) : masks;
    }

    private void requireSameVideo(CvatTask task, VideoTracks video) {
        CvatFrames frames = task.frames(video);
        if (frames.last() >= video.frames()) {
            boolean whole = frames.first() == 0 && frames.step() == 1;
            throw other(video, whole ? frames.count() + " frames" : "a frame " + frames.last(), video.frames() + "");
        }
        if (!task.hasShapeOf(video)) {
            throw other(video, task.width() + "x" + task.height() + " pixels", video.width() + "x" + video.height());
        }
        for (CvatTrack track : task.tracks()) {
            track.shapes().forEach((frame, shape) -> {
                if (frame >= video.frames() && !shape.outside()) {
                    throw other(video, "a shape in frame " + frame, video.frames() + " frames from 0");
                }
            });
        }
    }

    private FlowCutException other(VideoTracks video, String here, String there) {
        return badInput(path, "has " + here + ", but " + video.videoId() + " has " + there);
    }

    /** The class of a track with a label, where people gave it another one before. */
    private String category(String label, String before) {
        // Review puts "check" in the place of a track's name, and a file may be older than a name.
        boolean counts = (has(Option.NAMED_TRACKS) || has(Option.CLASSES)) && !label.equals(CHECK);
        boolean takesBack =
                has(Option.OVERWRITE) || (has(Option.CLASSES) && file.labels().contains(before));
        return counts && (takesBack || !label.equals(Corrections.OBJECT)) ? label : before;
    }

    /** The class that a label stands for. */
    static String category(String label) {
        return label.equals(CHECK) ? Corrections.OBJECT : label;
    }
}
