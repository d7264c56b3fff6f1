package io.flowcut.activities.dataset.correction;

import io.flowcut.activities.dataset.LabelRun;
import io.flowcut.activities.dataset.LabelRun.SourceVideo;
import io.flowcut.activities.dataset.Outcomes;
import io.flowcut.activities.dataset.RunManifest;
import io.flowcut.activities.dataset.correction.CorrectionFile.Video;
import io.flowcut.activities.dataset.correction.Corrections.CheckedTrack;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.VideoTracks;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The corrections of an output folder, a file in {@code checked/} for each video that has any. They belong to the content of a video: the
 * file is named after the id that the video had, but the digest in it says where it applies. A file that fits no video stays as it is. Not
 * thread-safe.
 */
public final class CheckedTracks {
    private static final String ENDING = ".json";
    private static final int DIGEST_DIGITS = 8;

    private final FileSystem files;
    private final Location folder;
    /** By the name of their file without its ending. */
    private final Map<String, Stored> stored = new TreeMap<>();

    private final Map<String, List<String>> byDigest = new HashMap<>();
    private final Map<String, CorrectionFile> unwritten = new TreeMap<>();
    private final Set<String> applied = new HashSet<>();
    private ClassList classes;
    private ClassList writtenClasses;

    /** What is held in memory of a file. */
    private record Stored(Video video, Instant modified, Set<String> classes) {}

    /** @param output URI of the output folder, or of where a run stages its outputs */
    public CheckedTracks(FileSystem files, String output) {
        this.files = files;
        folder = folder(output);
        List<FileSystem.Entry> entries = new ArrayList<>();
        files.list(folder, entries::add);
        Map<String, Video> labelled = null;
        for (FileSystem.Entry entry : entries) {
            String file = entry.location().name();
            // macOS puts a file of its own beside each, with "._" before the name.
            if (!file.endsWith(ENDING) || file.equals(ClassList.FILE) || file.startsWith(".")) {
                continue;
            }
            String name = file.substring(0, file.length() - ENDING.length());
            CorrectionFile content = read(name);
            Video video = content.video();
            if (video == null) {
                // The run.json beside an earlier format still says which video had this id.
                labelled = labelled == null ? labelledVideos() : labelled;
                put(name, labelled.getOrDefault(name, Video.UNKNOWN), content.corrections());
            } else {
                note(name, video, entry.modified(), content.tracks());
            }
        }
        classes = entries.isEmpty()
                ? ClassList.NONE
                : ClassList.read(files, folder).orElse(ClassList.NONE);
        writtenClasses = classes;
    }

    private static Location folder(String output) {
        return Location.of(RunManifest.published(output)).resolve(OutputNames.CHECKED);
    }

    private Map<String, Video> labelledVideos() {
        return LabelRun.find(files, folder.parent()).stream()
                .flatMap(run -> run.videos().stream())
                .collect(Collectors.toMap(SourceVideo::videoId, video -> new Video(video.digest(), video.uri())));
    }

    private void note(String name, Video video, Instant modified, List<CheckedTrack> tracks) {
        Set<String> used = tracks.stream().map(CheckedTrack::category).collect(Collectors.toSet());
        Stored before = stored.put(name, new Stored(video, modified, used));
        if (before == null || !before.video().digest().equals(video.digest())) {
            byDigest.computeIfAbsent(video.digest(), digest -> new ArrayList<>())
                    .add(name);
        }
    }

    private CorrectionFile read(String name) {
        Location file = folder.resolve(name + ENDING);
        return Optional.ofNullable(unwritten.get(name))
                .or(() -> CorrectionFile.read(files, file))
                .orElseThrow(() -> FlowCutException.badInput(file.toString(), "missing"));
    }

    /** The file of a video. Where copies of it were corrected one by one, each has its own. */
    private Optional<String> name(VideoInfo video) {
        List<String> names = byDigest.getOrDefault(video.digest(), List.of());
        String id = video.source().videoId();
        return names.contains(id) ? Optional.of(id) : names.stream().min(Comparator.naturalOrder());
    }

    /** The corrections of a video, which may be none. */
    public Corrections of(VideoInfo video) {
        return name(video).map(name -> read(name).corrections()).orElse(Corrections.NONE);
    }

    /** Whether a video has corrections. */
    public boolean has(VideoInfo video) {
        return name(video).isPresent();
    }

    /** Whether {@link #applyQuickly} found the present corrections of a video at some time. */
    public boolean wereFoundQuickly(VideoInfo video, Instant time) {
        return name(video)
                .filter(video.source().videoId()::equals)
                .map(stored::get)
                .filter(file -> file.modified().isBefore(time))
                .isPresent();
    }

    /** Takes corrections that are not written yet. */
    public void put(VideoInfo video, Corrections corrections) {
        String id = video.source().videoId();
        String free = stored.containsKey(id) ? id + "." + video.digest().substring(0, DIGEST_DIGITS) : id;
        Set<Integer> edges = new HashSet<>(of(video).edges());
        IntStream.of(video.labelled().first(), video.labelled().end())
                .filter(edge -> edge > 0 && edge < video.frames())
                .forEach(edges::add);
        put(
                name(video).orElse(free),
                Video.of(video),
                new Corrections(corrections.tracks(), corrections.removed(), corrections.left(), edges));
    }

    private void put(String name, Video video, Corrections corrections) {
        unwritten.put(name, new CorrectionFile(video, corrections));
        note(name, video, Instant.MAX, corrections.tracks());
    }

    /**
     * Takes the label list of a task, which is not written yet.
     *
     * @return whether that changes the classes
     */
    public boolean putClasses(List<String> labels) {
        List<String> before = classes();
        classes = classes.following(labels);
        return !classes().equals(before);
    }

    /** Writes what was put, and files of an earlier format with the digest of their video: the next run.json cannot tell it. */
    public void write() {
        if (!classes.equals(writtenClasses)) {
            writtenClasses = classes;
            classes.write(files, folder);
        }
        unwritten.forEach((name, content) -> content.write(files, folder.resolve(name + ENDING)));
        unwritten.clear();
    }

    /** All classes in the order of their numbers; those that no label list had come last, in alphabetical order. */
    public List<String> classes() {
        return classes.and(used()).classes();
    }

    /** The classes of a run that names tracks: the user's list, then others that people gave tracks, and last "object" if a track may lack one. */
    public List<String> classesAfter(List<String> listed, boolean keepsUnnamed) {
        Set<String> used = used();
        boolean unnamed = used.remove(Corrections.OBJECT) || keepsUnnamed;
        return new ClassList(listed)
                .and(used)
                .and(unnamed ? ClassList.NONE.classes() : List.of())
                .classes();
    }

    private Set<String> used() {
        Set<String> used = new TreeSet<>();
        stored.values().forEach(file -> used.addAll(file.classes()));
        return used;
    }

    /**
     * A video with the corrections that lie under its id, if they are its own. It costs one call however many videos are corrected, and misses
     * those of a video that was renamed.
     *
     * @param output as for the constructor
     */
    public static VideoResult applyQuickly(
            FileSystem files, String output, VideoResult video, MatchingConfig matching, ArtifactStore store) {
        VideoInfo info = video.info();
        return CorrectionFile.read(files, folder(output).resolve(info.source().videoId() + ENDING))
                .filter(file -> file.video() != null && file.video().digest().equals(info.digest()))
                .map(file -> apply(file.corrections(), video, matching, store))
                .orElse(video);
    }

    /** A video with its checked tracks, and training segments of all tracks; the same where nothing was corrected. */
    public VideoResult apply(VideoResult video, MatchingConfig matching, ArtifactStore store) {
        return has(video.info()) ? apply(of(video.info()), video, matching, store) : video;
    }

    private static VideoResult apply(
            Corrections corrections, VideoResult video, MatchingConfig matching, ArtifactStore store) {
        VideoInfo info = video.info();
        String id = info.source().videoId();
        if (!corrections.fit(info)) {
            throw FlowCutException.badInput(
                    OutputNames.CHECKED, "the corrections of " + id + " have masks that are not of its size or length");
        }
        List<Track> tracks = corrections.apply(VideoTracks.read(store, video).tracks());
        return VideoTracks.replace(store, video, tracks, matching, video.naming());
    }

    /** The outcomes of a dataset with the checked tracks in them. */
    public ArtifactRef apply(ArtifactRef outcomes, MatchingConfig matching, ArtifactStore store) {
        if (stored.isEmpty()) {
            return outcomes;
        }
        Outcomes recorded = new Outcomes(store);
        List<VideoOutcome> corrected = new ArrayList<>();
        recorded.from(0, outcomes)
                .forEach(outcome -> outcome.result().ifPresent(video -> {
                    recognise(video, store);
                    name(video.info()).ifPresent(name -> {
                        applied.add(name);
                        corrected.add(new VideoOutcome(
                                outcome.position(), Optional.of(apply(video, matching, store)), Optional.empty()));
                    });
                }));
        return recorded.append(new OutcomesRequest(Optional.of(outcomes), corrected));
    }

    /** A file whose video nothing tells, as one of an earlier format that was copied here, is known by the tracks that it was made on. */
    private void recognise(VideoResult video, ArtifactStore store) {
        String id = video.info().source().videoId();
        Stored file = stored.get(id);
        if (file != null && file.video().equals(Video.UNKNOWN) && !has(video.info())) {
            Corrections corrections = read(id).corrections();
            if (corrections.fit(video.info())
                    && corrections.wereMadeOn(VideoTracks.read(store, video).tracks())) {
                put(id, Video.of(video.info()), corrections);
            }
        }
    }

    /** A warning for each file that {@link #apply(ArtifactRef, MatchingConfig, ArtifactStore)} had no video for. */
    public List<String> unapplied() {
        List<String> warnings = new ArrayList<>();
        stored.forEach((name, file) -> {
            if (!applied.contains(name)) {
                String cause = file.video().equals(Video.UNKNOWN)
                        ? "nothing tells which video they were made on; import their CVAT file again"
                        : byDigest.getOrDefault(file.video().digest(), List.of()).stream()
                                        .anyMatch(applied::contains)
                                ? "another file holds corrections of the same video"
                                : "no labelled video has the content that "
                                        + file.video().uri() + " had";
                warnings.add(OutputNames.CHECKED + "/" + name + ENDING + ": the corrections are kept but not applied: "
                        + cause);
            }
        });
        return warnings;
    }
}
