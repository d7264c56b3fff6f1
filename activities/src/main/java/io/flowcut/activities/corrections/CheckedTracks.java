package io.flowcut.activities.corrections;

import com.google.common.base.Suppliers;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.corrections.CorrectionFile.Video;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.doubts.Doubts;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.Warning;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/**
 * The corrections of an output folder, a file in {@code checked/} for each video that has any. They belong to the content of a video: the
 * file is named after the id that the video had, but the digest in it says where it applies. A file that fits no video stays as it is.
 * Copies share a file; parts of one video have one each, and see each other's as {@link SharedCorrections} says. Not thread-safe.
 */
public final class CheckedTracks {
    static final String ENDING = ".json";
    private static final int DIGEST_DIGITS = 8;

    private final FileSystem files;
    private final Location folder;
    private final ArtifactStore store;
    private final ArtifactRef found;
    private final LabelledParts parts;
    /** By the name of their file without its ending. */
    private final Map<String, Stored> stored = new TreeMap<>();

    /** The names of the files of each video, in alphabetical order. A file that was edited by hand may lack the digest. */
    private final SetMultimap<String, String> byDigest =
            MultimapBuilder.hashKeys().treeSetValues().build();
    /** In the order of writing: a track that moves to another file is in that one before it leaves its own. */
    private final Map<String, CorrectionFile> unwritten = new LinkedHashMap<>();

    /** By the id of the video. Writing an output needs its corrected tracks twice, for the masks and for the label files. */
    private final Map<String, Applied> applied = new HashMap<>();

    private final Set<String> appliedDigests = new HashSet<>();
    private final Set<String> appliedClasses = new HashSet<>();
    /** The files that have tracks which lie outside of all labelled parts of their video. */
    private final Set<String> partlyUnshown = new HashSet<>();

    /** As {@link CorrectionState} has them. */
    private final Map<String, String> written = new HashMap<>();

    private @Nullable Function<VideoResult, Optional<VideoResult>> standIn;
    private ClassList classes;
    private ClassList writtenClasses;

    /** What is held in memory of a file. */
    private record Stored(
            Video video, Instant modified, Set<String> classes, Set<Integer> numbers, boolean hasOpenTracks) {}

    /** A video before and after its corrections, with the class of each checked track by its number. */
    private record Applied(
            VideoResult found, MatchingConfig matching, VideoResult result, Map<Integer, String> names) {}

    /**
     * @param output URI of the output folder, or of where a run stages its outputs
     * @param found the outcomes of its videos
     */
    public CheckedTracks(FileSystem files, String output, ArtifactStore store, ArtifactRef found) {
        this.files = files;
        this.store = store;
        this.found = found;
        parts = new LabelledParts(store, new Outcomes(store).labelled(found));
        folder = folder(output);
        List<FileSystem.Entry> entries = new ArrayList<>();
        files.list(folder, entries::add);
        Supplier<Map<String, Video>> labelled = Suppliers.memoize(this::labelledVideos);
        Parallel.forEach(
                folder,
                entries,
                entry -> name(entry).ifPresent(name -> {
                    CorrectionFile content = readStored(name);
                    synchronized (stored) {
                        if (content.video() == null) {
                            // The run.json beside an earlier format still says which video had this id.
                            put(name, labelled.get().getOrDefault(name, Video.UNKNOWN), content.corrections());
                        } else {
                            note(name, content.video(), entry.modified(), content.tracks());
                        }
                    }
                }));
        classes = entries.isEmpty() ? ClassList.NONE : ClassList.read(files, folder);
        writtenClasses = classes;
    }

    /** The name of a file of corrections without its ending; empty for other files. */
    static Optional<String> name(FileSystem.Entry entry) {
        // macOS puts a file of its own beside each, with "._" before the name.
        return Optional.of(entry.location().name())
                .filter(file -> file.endsWith(ENDING) && !file.equals(ClassList.FILE) && !file.startsWith("."))
                .map(file -> file.substring(0, file.length() - ENDING.length()));
    }

    /**
     * Hands over the corrections that an output folder has of its videos, without the artifacts of its labels.
     *
     * @param consumer gets a video once for each file that corrects it
     */
    public static void forEach(
            FileSystem files,
            Location output,
            List<SourceVideo> videos,
            BiConsumer<SourceVideo, Corrections> consumer) {
        Map<String, List<SourceVideo>> byId = videos.stream().collect(Collectors.groupingBy(SourceVideo::videoId));
        Map<String, List<SourceVideo>> byDigest = videos.stream().collect(Collectors.groupingBy(SourceVideo::digest));
        Map<String, Location> named = new TreeMap<>();
        Location folder = output.resolve(OutputNames.CHECKED);
        files.list(folder, entry -> name(entry).ifPresent(name -> named.put(name, entry.location())));
        named.forEach((name, place) -> CorrectionFile.read(files, place).ifPresent(file -> {
            Video madeOn = file.video();
            List<SourceVideo> own = madeOn == null
                    ? byId.getOrDefault(name, List.of())
                    : madeOn.digests().stream()
                            .flatMap(digest -> byDigest.getOrDefault(digest, List.of()).stream())
                            .toList();
            if (!(file.tracks().isEmpty() && file.removed().isEmpty())) {
                own.forEach(video -> consumer.accept(video, file.corrections()));
            }
        }));
    }

    private static Location folder(String output) {
        return Location.of(OutputManifest.published(output)).resolve(OutputNames.CHECKED);
    }

    private Map<String, Video> labelledVideos() {
        return StoredSummary.find(files, folder.parent()).stream()
                .flatMap(run -> run.videos().stream())
                .collect(Collectors.toMap(SourceVideo::videoId, video -> new Video(video.digest(), video.uri())));
    }

    private void note(String name, Video video, Instant modified, List<CheckedTrack> tracks) {
        Set<String> used = tracks.stream().map(CheckedTrack::category).collect(Collectors.toSet());
        Stored before = stored.put(
                name,
                new Stored(
                        video,
                        modified,
                        used,
                        Corrections.numbers(tracks),
                        tracks.stream().anyMatch(CheckedTrack::staysOpen)));
        if (before != null) {
            before.video().digests().forEach(digest -> byDigest.remove(digest, name));
        }
        video.digests().forEach(digest -> byDigest.put(digest, name));
    }

    private CorrectionFile read(String name) {
        return Optional.ofNullable(unwritten.get(name)).orElseGet(() -> readStored(name));
    }

    private CorrectionFile readStored(String name) {
        Location file = folder.resolve(name + ENDING);
        return CorrectionFile.read(files, file).orElseThrow(() -> FlowCutException.badInput(file, "missing"));
    }

    private Set<String> files(VideoInfo video) {
        return byDigest.get(video.digest());
    }

    /** The names of a video's file: its id, or a longer one where the file of another video has that. */
    private static List<String> names(VideoInfo video) {
        String id = video.source().videoId();
        return List.of(id, longerName(id, video.digest()));
    }

    static String longerName(String name, String digest) {
        return name + "." + StringUtils.left(digest, DIGEST_DIGITS);
    }

    private Optional<String> named(VideoInfo video) {
        return names(video).stream().filter(files(video)::contains).findFirst();
    }

    /**
     * The file that a video's edits go to: its own, or that of a copy. The file of an id that is labelled no more may be that of another region or
     * range, which can come back. So its tracks are only borrowed.
     */
    private Optional<String> own(VideoInfo video) {
        return named(video)
                .or(() -> parts.copiesOf(video).stream()
                        .flatMap(copy -> named(copy).stream())
                        .sorted()
                        .findFirst());
    }

    /** The part of a video that a file is named after; empty where that is labelled no more. */
    private Optional<VideoInfo> owner(String file, VideoInfo video) {
        return parts.of(video).stream()
                .filter(part -> named(part).equals(Optional.of(file)))
                .findFirst();
    }

    private SharedCorrections shared(VideoInfo video) {
        if (!has(video)) {
            return new SharedCorrections(Optional.empty(), Map.of(), masks -> false);
        }
        Optional<String> own = own(video);
        Set<String> names = new HashSet<>(files(video));
        own.ifPresent(names::remove);
        if (!names.isEmpty()) {
            // Earlier releases corrected copies one by one.
            parts.copiesOf(video).forEach(copy -> named(copy).ifPresent(names::remove));
        }
        Map<String, Corrections> others = new TreeMap<>();
        names.forEach(name -> others.put(name, read(name).corrections()));
        others.forEach((name, corrections) -> {
            if (owner(name, video).isEmpty()
                    && corrections.tracks().stream().anyMatch(track -> !isInAPart(video, track.masks()))) {
                partlyUnshown.add(name);
            }
        });
        return new SharedCorrections(
                own.map(name -> read(name).corrections()), others, masks -> parts.meets(video, masks));
    }

    private boolean isInAPart(VideoInfo video, List<TrackMask> masks) {
        return parts.of(video).stream().anyMatch(part -> parts.meets(part, masks));
    }

    /** The corrections of a video, which may be none. */
    public Corrections of(VideoInfo video) {
        return shared(video).all();
    }

    public boolean has(VideoInfo video) {
        return !files(video).isEmpty();
    }

    /** Whether a video stays as it was found: it has no corrections of its own, and those of the other parts of its recording do not reach it. */
    public boolean leavesAsFound(VideoInfo video) {
        if (has(video) && own(video).isPresent()) {
            return false;
        }
        Corrections borrowed = of(video);
        return borrowed.tracks().isEmpty() && borrowed.removed().stream().noneMatch(masks -> parts.meets(video, masks));
    }

    /** Whether {@link #applyQuickly} found the present corrections of a video at some time. */
    public boolean wereFoundQuickly(VideoInfo video, Instant time) {
        String id = video.source().videoId();
        return files(video).equals(Set.of(id))
                && Objects.requireNonNull(stored.get(id)).modified().isBefore(time);
    }

    /**
     * Takes corrections that are not written yet.
     *
     * @param edited for each video, what was made of its present corrections; no two are copies
     */
    public void put(Map<VideoInfo, Corrections> edited) {
        Map<VideoInfo, SharedCorrections> before = new HashMap<>();
        edited.keySet().forEach(video -> before.put(video, shared(video)));
        edited.forEach((video, corrections) -> {
            LabelledFrames labelled = video.labelled();
            Set<Integer> edges = Sets.newHashSet(labelled.first(), labelled.end());
            edges.removeIf(edge -> edge <= 0 || edge >= video.frames());
            List<String> names = names(video);
            String name = own(video).orElse(names.get(stored.containsKey(names.get(0)) ? 1 : 0));
            Corrections own = Objects.requireNonNull(before.get(video)).ownOf(corrections, edges);
            Stored file = files(video).contains(name) ? stored.get(name) : null;
            put(name, file == null ? Video.of(video) : file.video().editedOn(video, own), own);
        });
        before.forEach((video, shared) -> {
            for (String file : shared.otherFiles()) {
                Corrections now = read(file).corrections();
                Optional<VideoInfo> part = owner(file, video);
                Predicate<List<TrackMask>> concerns = masks -> part.isEmpty() || parts.meets(part.get(), masks);
                Corrections after = shared.otherOf(file, now, Objects.requireNonNull(edited.get(video)), concerns);
                if (!after.equals(now)) {
                    put(file, Objects.requireNonNull(stored.get(file)).video(), after);
                }
            }
        });
    }

    private void put(String name, Video video, Corrections corrections) {
        applied.clear();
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
        unwritten.forEach((name, content) -> {
            byte[] json = Json.bytes(content);
            files.write(folder.resolve(name + ENDING), out -> out.write(json));
            written.put(name + ENDING, CorrectionState.digest(json));
        });
        unwritten.clear();
    }

    Map<String, String> written() {
        return written;
    }

    /** The digests of the videos that some files correct, given the names of these files with their endings. */
    public Set<String> videosOf(Set<String> names) {
        return stored.entrySet().stream()
                .filter(file -> names.contains(file.getKey() + ENDING))
                .flatMap(file -> file.getValue().video().digests().stream())
                .collect(Collectors.toSet());
    }

    /** The classes that label lists have given, in their order. */
    public List<String> listedClasses() {
        return classes.classes();
    }

    /** All classes in the order of their numbers; those that no label list had come last, in alphabetical order. */
    public List<String> classes() {
        return classes.and(used()).classes();
    }

    /** The classes of a run that names tracks: the user's list, then others that people gave tracks, and last "object" if a track may lack one. */
    public List<String> classesAfter(List<String> listed, boolean keepsUnnamed) {
        Set<String> used = used();
        boolean unnamed = used.remove(Corrections.OBJECT) || keepsUnnamed;
        ClassList named = new ClassList(listed).and(used);
        return (unnamed ? named.and(ClassList.NONE.classes()) : named).classes();
    }

    private Set<String> used() {
        Set<String> used = new TreeSet<>(appliedClasses);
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
                .filter(file -> file.video() != null && file.video().digests().contains(info.digest()))
                .map(file -> fitting(file.corrections(), video)
                        .apply(VideoTracks.read(store, video).tracks()))
                .map(tracks -> VideoTracks.replace(store, video, tracks, matching, video.naming()))
                .orElse(video);
    }

    /** A video with its checked tracks, and training segments of all tracks; the same where nothing was corrected. */
    public VideoResult apply(VideoResult video, MatchingConfig matching) {
        return has(video.info()) ? applied(video, matching).result() : video;
    }

    private Applied applied(VideoResult video, MatchingConfig matching) {
        String id = video.videoId();
        Applied known = applied.get(id);
        if (known == null || !known.found().equals(video) || !known.matching().equals(matching)) {
            List<Track> tracks = VideoTracks.read(store, video).tracks();
            Corrections corrections = fitting(of(video.info()), video).on(tracks);
            List<Track> corrected = corrections.apply(tracks);
            MatchingConfig own = video.origin()
                    .filter(origin -> origin.kept().isPresent())
                    .map(VideoOrigin::matching)
                    .orElse(matching);
            VideoResult result = VideoTracks.replace(store, video, corrected, own, video.naming())
                    .withDoubts(Doubts.afterChange(video.info(), tracks, corrected, store));
            Map<Integer, String> names = new HashMap<>();
            corrections.tracks().forEach(one -> names.put(one.id(), one.category()));
            known = new Applied(video, matching, result, names);
            applied.put(id, known);
        }
        return known;
    }

    private static Corrections fitting(Corrections corrections, VideoResult video) {
        if (!corrections.fit(video.info())) {
            String cause = "the corrections of " + video.videoId() + " have masks that are not of its size or length";
            throw FlowCutException.badInput(OutputNames.CHECKED, cause);
        }
        return corrections;
    }

    /**
     * The outcomes with the checked tracks in them. A review may save further edits meanwhile, so {@link #classes} and {@link #isChecked} go by
     * what was read here.
     */
    public ArtifactRef applyToAll(MatchingConfig matching) {
        if (stored.isEmpty() && standIn == null) {
            return found;
        }
        Outcomes outcomes = new Outcomes(store);
        outcomes.labelled(found).forEach(this::recognise);
        return outcomes.replace(found, video -> {
            Optional<VideoResult> other = standIn == null ? Optional.empty() : standIn.apply(video);
            appliedDigests.add(video.info().digest());
            if (other.isPresent() || !has(video.info())) {
                return other;
            }
            Applied corrected = applied(video, matching);
            appliedClasses.addAll(corrected.names().values());
            return Optional.of(corrected.result());
        });
    }

    /** Makes {@link #applyToAll} take what a function gives for a video in place of applying its corrections. */
    public void standIn(Function<VideoResult, Optional<VideoResult>> results) {
        standIn = results;
    }

    /** Whether a track that {@link #applyToAll} gave a video is a checked one. */
    public boolean isChecked(VideoInfo video, int track) {
        return numbers(video).contains(track);
    }

    /** The numbers of all these tracks of a video, ascending. */
    public List<Integer> checkedTracks(VideoInfo video) {
        return numbers(video).stream().sorted().toList();
    }

    private Set<Integer> numbers(VideoInfo video) {
        Applied corrected = applied.get(video.source().videoId());
        return corrected != null
                ? corrected.names().keySet()
                : plainFile(video).map(Stored::numbers).orElse(Set.of());
    }

    /** Whether the numbers of a video's checked tracks are known without applying its corrections. */
    public boolean knowsNumbers(VideoInfo video) {
        return plainFile(video).isPresent();
    }

    /** The only file of a video, if its tracks keep their numbers. Open and borrowed tracks may get others. */
    private Optional<Stored> plainFile(VideoInfo video) {
        return named(video)
                .filter(name -> files(video).size() == 1)
                .map(stored::get)
                .filter(file -> !file.hasOpenTracks());
    }

    /** A file whose video nothing tells, as one of an earlier format that was copied here, is known by the tracks that it was made on. */
    private void recognise(VideoResult video) {
        String id = video.videoId();
        Stored file = stored.get(id);
        if (file != null && file.video().equals(Video.UNKNOWN) && !has(video.info())) {
            Corrections corrections = read(id).corrections();
            if (corrections.fit(video.info())
                    && corrections.wereMadeOn(VideoTracks.read(store, video).tracks())) {
                put(id, Video.of(video.info()), corrections);
            }
        }
    }

    /** A warning for each file that {@link #applyToAll} had no video for, or for some of whose tracks it had none. */
    public List<Warning> unapplied() {
        List<Warning> warnings = new ArrayList<>();
        stored.forEach((name, file) -> whyUnapplied(name, file.video())
                .map(cause -> OutputNames.CHECKED + "/" + name + ENDING + ": the corrections are kept but not applied: "
                        + cause)
                .ifPresent(message -> warnings.add(Warning.ofOutput(Warning.UNAPPLIED_CORRECTIONS, message))));
        return warnings;
    }

    private Optional<String> whyUnapplied(String name, Video video) {
        if (video.equals(Video.UNKNOWN)) {
            return Optional.of("it is unknown which video they belong to; import their CVAT file again");
        }
        if (Collections.disjoint(appliedDigests, video.digests())) {
            return Optional.of("no labelled video has the content that " + video.uri() + " had");
        }
        return partlyUnshown.contains(name)
                ? Optional.of("some are outside the labelled part of " + video.uri())
                : Optional.empty();
    }
}
