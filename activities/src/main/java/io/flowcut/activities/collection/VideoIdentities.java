package io.flowcut.activities.collection;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.VideoContent;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;

/**
 * Recognises the videos of a collection among the inputs of a job that appends. A video is known by its content and its view, wherever its file lies. Few
 * files are read for that: one with the size and the time of change that were recorded for its place is unchanged, and one of another size is another video.
 * Not thread-safe.
 */
public final class VideoIdentities implements KnownVideos.Published {
    /** Up to so many digests are also compared in the ways of stacks and mirrored videos, which takes decoding. */
    private static final int PROBED = 16;

    private final Storage storage;
    private final FileStates states;
    private final Map<String, Video> byId = new LinkedHashMap<>();
    private final ListMultimap<String, Video> byPlace = ArrayListMultimap.create();
    private final ListMultimap<String, Video> bySize = ArrayListMultimap.create();

    /** The videos whose size was not recorded, under the name of their file and under the URI of their folder. */
    private final ListMultimap<String, Video> withoutSize = ArrayListMultimap.create();

    /** The videos that each input has turned out to be, by its URI. */
    private final ListMultimap<String, Video> recognised = ArrayListMultimap.create();

    private final Set<String> recognisedIds = new HashSet<>();

    /** The inputs that are new videos at the place of an earlier one. */
    private final Set<String> successors = new HashSet<>();

    /** By the URI of an input and a digest. */
    private final Map<List<String>, Boolean> hasContent = new HashMap<>();

    /**
     * @param state as {@link VideoOrigin#file}
     * @param request as {@link VideoOrigin#request}
     * @param row present where a list has given it a range or a region of its own
     */
    private record Video(
            String id, String uri, String digest, String state, String request, Optional<VideoSource> row) {
        String name() {
            return Location.of(uri).name();
        }
    }

    public VideoIdentities(OutputSnapshot collection, Storage storage) {
        this.storage = storage;
        states = new FileStates(storage.files());
        collection
                .videos()
                .forEach(video -> byId.put(
                        video.videoId(),
                        new Video(video.videoId(), video.uri(), video.digest(), "", "", Optional.empty())));
        collection.forEachStored(video -> {
            VideoOrigin origin = video.origin().orElseThrow();
            VideoSource source = video.info().source();
            Optional<VideoSource> row = Optional.of(source).filter(any -> hasItsOwnView(source, origin));
            byId.replace(
                    video.videoId(),
                    new Video(
                            video.videoId(),
                            source.uri(),
                            video.info().digest(),
                            origin.file(),
                            origin.request(),
                            row));
        });
        for (Video video : byId.values()) {
            byPlace.put(video.uri(), video);
            if (video.state().isEmpty()) {
                withoutSize.put(video.name(), video);
                withoutSize.put(folderOf(video.uri()), video);
            } else {
                bySize.put(FileStates.size(video.state()), video);
            }
        }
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
        for (String input : inputs) {
            note(input, byPlace.get(input).stream().filter(this::isUntouched).toList());
        }
        // A recorder that rotates its files gives their places to newer ones.
        Set<String> rotatingFolders = new HashSet<>();
        for (String input : inputs) {
            List<Video> moved = recognised.containsKey(input) ? List.of() : movedTo(input);
            note(input, moved);
            moved.stream()
                    .filter(video -> !states.of(video.uri()).isEmpty())
                    .forEach(video -> rotatingFolders.add(folderOf(video.uri())));
        }
        for (String input : inputs) {
            List<Video> before = byPlace.get(input);
            if (!recognised.containsKey(input) && !before.isEmpty() && isSuccessor(input, before, rotatingFolders)) {
                successors.add(input);
            }
        }
    }

    private void note(String input, List<Video> videos) {
        recognised.putAll(input, videos);
        videos.forEach(video -> recognisedIds.add(video.id()));
    }

    private boolean isUntouched(Video video) {
        return !video.state().isEmpty() && video.state().equals(states.of(video.uri()));
    }

    /** The videos that have left their place for that of an input. They are views of one file. A copy whose original is still there is a video of its own. */
    private List<Video> movedTo(String input) {
        String state = states.of(input);
        String name = Location.of(input).name();
        Stream<Video> ofFiles = state.isEmpty()
                ? Stream.empty()
                : Stream.concat(bySize.get(FileStates.size(state)).stream(), withoutSize.get(folderOf(input)).stream());
        List<Video> alike = Stream.concat(withoutSize.get(name).stream(), ofFiles)
                .filter(video -> !video.uri().equals(input) && !recognisedIds.contains(video.id()))
                .distinct()
                .toList();
        Set<String> digests = alike.stream().map(Video::digest).collect(Collectors.toSet());
        Optional<String> content = digests.isEmpty() ? Optional.empty() : digestAmong(input, digests);
        if (content.isEmpty()
                || byPlace.get(input).stream().anyMatch(own -> own.digest().equals(content.get()))) {
            return List.of();
        }
        List<Video> gone = alike.stream()
                .filter(video -> video.digest().equals(content.get())
                        && !isUntouched(video)
                        && !hasContentOf(video, video.uri()))
                .sorted(Comparator.comparing(video -> !video.name().equals(name)))
                .toList();
        return gone.stream()
                .filter(video -> video.uri().equals(gone.get(0).uri()))
                .toList();
    }

    private Optional<String> digestAmong(String input, Set<String> digests) {
        return digests.size() <= PROBED || states.of(input).isEmpty()
                ? VideoContent.among(storage, input, digests)
                : VideoContent.ofBytesAmong(storage, input, digests);
    }

    private boolean hasContentOf(Video video, String uri) {
        return hasContent.computeIfAbsent(
                List.of(uri, video.digest()),
                any -> digestAmong(uri, Set.of(video.digest())).isPresent());
    }

    /** Otherwise the file was written anew, as one is that was half copied, and its labels are to be replaced. */
    private boolean isSuccessor(String input, List<Video> before, Set<String> rotatingFolders) {
        boolean madeWay = rotatingFolders.contains(folderOf(input))
                || before.stream()
                        .anyMatch(video -> recognisedIds.contains(video.id())
                                || (!video.state().isEmpty() && states.isBeside(input, video.state())));
        return madeWay && before.stream().noneMatch(video -> hasContentOf(video, input));
    }

    /** The videos that an input is, or whose labels it replaces. */
    private List<Video> at(String input) {
        if (recognised.containsKey(input)) {
            return recognised.get(input);
        }
        return successors.contains(input)
                ? List.of()
                : byPlace.get(input).stream()
                        .filter(video -> !recognisedIds.contains(video.id()))
                        .toList();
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
    public boolean isSuccessor(String input) {
        return successors.contains(input);
    }

    @Override
    public List<VideoSource> rowsAt(String input) {
        List<Video> views = at(input);
        return views.stream().allMatch(video -> video.row().isPresent())
                ? views.stream().map(video -> video.row().orElseThrow()).toList()
                : List.of();
    }

    @Override
    public boolean mayTake(String id, String input, boolean ownView) {
        Video video = Objects.requireNonNull(byId.get(id));
        if (video.row().isPresent() && !ownView) {
            return false;
        }
        boolean settled = recognisedIds.contains(id) || recognised.containsKey(input) || successors.contains(input);
        return at(input).contains(video) || (!settled && hasContentOf(video, input));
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
                            && video.request().equals(origins.request(input))
                            && isUntouched(video));
                })
                .toList();
    }
}
