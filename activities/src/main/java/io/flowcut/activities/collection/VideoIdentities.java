package io.flowcut.activities.collection;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.KnownContent.Recorded;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameChecksums.Match;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;

/**
 * Recognises the videos of an output among the inputs of a job. A video is known by its frames and its view, wherever its file is, in any container, and
 * also when frames were added at its end. Other frames under a known path are a new video. A file with the size and the modification time that were recorded
 * for its path is not read. Not thread-safe.
 */
public final class VideoIdentities implements KnownVideos.Published {
    private final Storage storage;
    private final boolean appends;
    private final FileStates states;
    private final KnownContent contents;
    private final Map<String, Video> byId = new LinkedHashMap<>();
    private final ListMultimap<String, Video> byPlace = ArrayListMultimap.create();

    /** The videos that no input at their own path has turned out to be, by their first frame and by their size. */
    private final ListMultimap<String, Video> byStart = ArrayListMultimap.create();

    private final ListMultimap<String, Video> bySize = ArrayListMultimap.create();

    /** Those of them whose size was not recorded, under the name of their file and under the URI of their folder. */
    private final ListMultimap<String, Video> withoutSize = ArrayListMultimap.create();

    /** The videos that each input has turned out to be, by its URI, the best match first. */
    private final ListMultimap<String, Video> recognised = ArrayListMultimap.create();

    private final Set<String> recognisedIds = new HashSet<>();

    /** The inputs that are new videos at the path of an earlier one. */
    private final Set<String> successors = new HashSet<>();

    /**
     * @param request as {@link VideoOrigin#request}
     * @param row whether a list has given it a range or a region of its own
     */
    private record Video(String id, Recorded content, String request, boolean row) {
        String uri() {
            return content.source().uri();
        }

        String name() {
            return Location.of(uri()).name();
        }
    }

    /** For a job that does not append. */
    public VideoIdentities(OutputSnapshot output, Storage storage) {
        this(output, storage, /* appends= */ false);
    }

    public VideoIdentities(OutputSnapshot output, Storage storage, boolean appends) {
        this.storage = storage;
        this.appends = appends;
        states = new FileStates(storage.files());
        contents = new KnownContent(storage, states);
        Map<String, SourceVideo> summary =
                output.findSummary().map(StoredSummary::byId).orElse(Map.of());
        for (OutputSnapshot.Listed video : output.videos()) {
            String fingerprint = Optional.ofNullable(summary.get(video.videoId()))
                    .map(one -> one.footage().fingerprint())
                    .orElse("");
            Recorded content = new Recorded(KnownContent.plain(video.uri()), video.digest(), "", fingerprint);
            byId.put(video.videoId(), new Video(video.videoId(), content, "", /* row= */ false));
        }
        output.forEachStored(video -> {
            VideoOrigin origin = video.origin().orElseThrow();
            VideoInfo info = video.info();
            Recorded content = new Recorded(
                    info.source(), info.digest(), origin.file(), info.footage().fingerprint());
            byId.replace(
                    video.videoId(),
                    new Video(video.videoId(), content, origin.request(), hasItsOwnView(info.source(), origin)));
        });
        byId.values().forEach(video -> byPlace.put(video.uri(), video));
    }

    private static String folderOf(String uri) {
        return Location.of(uri).parent().toString();
    }

    /** Whether the frames or pixels of a video are others than the settings of its job choose. */
    private static boolean hasItsOwnView(VideoSource video, VideoOrigin origin) {
        if (video.choice().isEmpty()) {
            return false;
        }
        Map<String, Object> given = new HashMap<>();
        origin.settings().forEach((key, value) -> {
            if (key.startsWith("footage.")) {
                given.put(StringUtils.substringAfter(key, "."), value);
            }
        });
        FootageConfig ofTheJob = Settings.with(FootageConfig.DEFAULT, given).inPercent();
        FootageConfig own = video.settings();
        // The regions of an arena file have other names in a video.
        return !view(own).equals(view(ofTheJob))
                || (ofTheJob.arenaFiles().isEmpty() && !own.region().equals(ofTheJob.region()));
    }

    private static List<Object> view(FootageConfig settings) {
        return List.of(
                settings.start(),
                settings.end(),
                settings.fps(),
                settings.ignore(),
                settings.channel(),
                settings.slice());
    }

    @Override
    public void recognise(Collection<String> inputs) {
        if (byId.isEmpty()) {
            return;
        }
        states.fetch(inputs);
        readAhead(inputs, this::stillAt);
        inputs.forEach(input -> note(input, stillAt(input)));

        Set<String> names = new HashSet<>();
        byId.values().stream().filter(this::isUnmet).forEach(video -> {
            index(video);
            names.add(video.name());
        });
        // Of several copies of a video that has moved, the one with its name is taken for it.
        List<String> others = inputs.stream()
                .filter(input -> !recognised.containsKey(input))
                .sorted(Comparator.comparing(
                        input -> !names.contains(Location.of(input).name())))
                .toList();
        if (!byStart.isEmpty()) {
            readAhead(others, input -> contents.start(KnownContent.plain(input)));
        }
        others.forEach(input -> note(input, movedTo(input)));

        for (String input : others) {
            List<Video> before = byPlace.get(input);
            // A file that cannot be read may be the earlier video while it is copied again.
            if (!recognised.containsKey(input)
                    && !before.isEmpty()
                    && (before.stream().noneMatch(this::isUnmet)
                            || contents.isReadable(before.getLast().content(), input))) {
                successors.add(input);
            }
        }
    }

    /** Reads many files in S3 at a time. The frames of one folder are read in that way already. */
    private void readAhead(Collection<String> inputs, Consumer<String> read) {
        List<String> remote = inputs.stream()
                .filter(input ->
                        Location.of(input).path().isEmpty() && !states.of(input).isEmpty())
                .toList();
        remote.stream().findFirst().ifPresent(any -> Parallel.forEach(Location.of(any), remote, read));
    }

    private void note(String input, List<Video> videos) {
        recognised.putAll(input, videos);
        videos.forEach(video -> recognisedIds.add(video.id()));
    }

    private boolean isUnmet(Video video) {
        return !recognisedIds.contains(video.id());
    }

    private void index(Video video) {
        Recorded content = video.content();
        if (!content.fingerprint().isEmpty()) {
            byStart.put(content.start(), video);
        }
        if (!content.state().isEmpty()) {
            bySize.put(FileStates.size(content.state()), video);
        } else {
            withoutSize.put(video.name(), video);
            if (content.fingerprint().isEmpty()) {
                withoutSize.put(folderOf(video.uri()), video);
            }
        }
    }

    private boolean isUntouched(Video video) {
        String state = video.content().state();
        return !state.isEmpty() && state.equals(states.of(video.uri()));
    }

    private Match match(Video video, String input) {
        Recorded content = video.content();
        if (video.uri().equals(input) && isUntouched(video)) {
            return Match.SAME;
        }
        // What is recorded of an unchanged file saves reading it.
        Optional<Recorded> present = byPlace.get(input).stream()
                .filter(this::isUntouched)
                .map(Video::content)
                .findFirst();
        if (present.isPresent() && present.get().digest().equals(content.digest())) {
            return Match.SAME;
        }
        if (present.isPresent()
                && (content.start().isEmpty() || !present.get().start().equals(content.start()))) {
            return Match.OTHER;
        }
        return contents.match(content, input);
    }

    /** The videos that were labelled at the path of an input, and that it still is. */
    private List<Video> stillAt(String input) {
        return bestFirst(byPlace.get(input).stream(), video -> match(video, input));
    }

    private static List<Video> bestFirst(Stream<Video> videos, Function<Video, Match> match) {
        return videos.filter(video -> match.apply(video) != Match.OTHER)
                .sorted(Comparator.comparing(match))
                .toList();
    }

    /** The videos that have left their path for that of an input. They are views of one file. */
    private List<Video> movedTo(String input) {
        List<Video> alike = withTheFramesOf(input);
        // A job that appends keeps a video whose file is still there, so a copy of that is a video of its own.
        List<Video> gone = (alike.isEmpty() ? withTheDigestOf(input) : alike)
                .stream()
                        .filter(video -> !appends || match(video, video.uri()) == Match.OTHER)
                        .toList();
        return gone.stream()
                .filter(video -> video.uri().equals(gone.get(0).uri()))
                .toList();
    }

    /** The videos among some that may have moved to an input, those of its name first. */
    private List<Video> candidates(Stream<Video> videos, String input) {
        String name = Location.of(input).name();
        return videos.filter(video -> isUnmet(video) && !video.uri().equals(input))
                .distinct()
                .sorted(Comparator.comparing(video -> !video.name().equals(name)))
                .toList();
    }

    private List<Video> withTheFramesOf(String input) {
        VideoSource source = KnownContent.plain(input);
        List<Video> alike =
                byStart.isEmpty() ? List.of() : candidates(byStart.get(contents.start(source)).stream(), input);
        FrameChecksums frames = alike.isEmpty() ? FrameChecksums.NONE : contents.checksums(source);
        return bestFirst(alike.stream(), video -> frames.match(video.content().fingerprint()));
    }

    /** Finds stacks, the channels of a folder, and the videos of earlier releases. */
    private List<Video> withTheDigestOf(String input) {
        String state = states.of(input);
        Stream<Video> ofFiles = state.isEmpty()
                ? Stream.empty()
                : Stream.concat(bySize.get(FileStates.size(state)).stream(), withoutSize.get(folderOf(input)).stream());
        List<Video> alike =
                candidates(Stream.concat(withoutSize.get(Location.of(input).name()).stream(), ofFiles), input);
        Set<String> digests =
                alike.stream().map(video -> video.content().digest()).collect(Collectors.toSet());
        Optional<String> own =
                digests.isEmpty() ? Optional.empty() : contents.digestAmong(KnownContent.plain(input), digests);
        return alike.stream()
                .filter(video -> own.equals(Optional.of(video.content().digest())))
                .toList();
    }

    /** The videos that an input is, or that it may be once it can be read. */
    private List<Video> at(String input) {
        if (recognised.containsKey(input)) {
            return recognised.get(input);
        }
        return successors.contains(input)
                ? List.of()
                : byPlace.get(input).stream().filter(this::isUnmet).toList();
    }

    @Override
    public boolean areKept() {
        return appends;
    }

    @Override
    public boolean isAnother(String id, String input) {
        Video video = byId.get(id);
        return video != null
                && !at(input).contains(video)
                && match(video, input) == Match.OTHER
                && (!byPlace.get(input).isEmpty() || contents.isReadable(video.content(), input));
    }

    /**
     * The ids of the videos whose labels a job that does not append would remove: it lacks these ids, or has other frames under them. It must be the only call
     * of this object.
     */
    public List<String> removedBy(List<VideoSource> videos) {
        recognise(videos.stream().map(VideoSource::uri).distinct().toList());
        Set<String> removed = new LinkedHashSet<>(byId.keySet());
        videos.stream()
                .filter(video -> !isAnother(video.videoId(), video.uri()))
                .forEach(video -> removed.remove(video.videoId()));
        return List.copyOf(removed);
    }

    @Override
    public boolean has(String id) {
        return byId.containsKey(id);
    }

    @Override
    public List<String> idsAt(String input) {
        return recognised.get(input).stream().map(Video::id).toList();
    }

    @Override
    public Map<String, FootageConfig> viewsAt(String input) {
        Map<String, FootageConfig> views = new LinkedHashMap<>();
        at(input)
                .forEach(video -> views.put(video.id(), video.content().source().settings()));
        return views;
    }

    @Override
    public boolean isSuccessor(String input) {
        return successors.contains(input);
    }

    @Override
    public List<VideoSource> rowsAt(String input) {
        List<Video> views = at(input);
        return views.stream().allMatch(Video::row)
                ? views.stream().map(video -> video.content().source()).toList()
                : List.of();
    }

    @Override
    public boolean mayTake(String id, String input, boolean ownView) {
        Video video = Objects.requireNonNull(byId.get(id));
        if (video.row() && !ownView) {
            return false;
        }
        boolean settled = recognisedIds.contains(id) || recognised.containsKey(input) || successors.contains(input);
        return at(input).contains(video) || (!settled && match(video, input) != Match.OTHER);
    }

    /**
     * The inputs that the collection does not have already, from the same file and with the same settings. A job leaves the others out, so that a folder which is
     * labelled every night costs only its new videos. The inputs that are left may still turn out to be unchanged.
     */
    public List<VideoSource> lacking(List<VideoSource> inputs, PipelineConfig config) {
        VideoOrigins origins = new VideoOrigins(config);
        boolean comparable = !origins.mayHaveOtherWeights(storage.artifacts());
        return inputs.stream()
                .filter(input -> {
                    Video video = byId.get(input.videoId());
                    return !(comparable
                            && video != null
                            && origins.isRequestFor(video.request(), input)
                            && isUntouched(video));
                })
                .toList();
    }
}
