package io.flowcut.activities.output;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.SetMultimap;
import com.google.common.graph.Traverser;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.activities.video.input.SplitNames;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.video.Membership;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rule by which assembly and exports divide videos between training and validation. The copies, parts and excerpts of a recording form a group, which
 * stays in one split. A group is kept for validation if its hash is below the share, so its split does not depend on the other groups. There are two
 * exceptions. The last group that has a class stays in training, and the groups nearest to the threshold cross it until validation covers several
 * recordings and each camera. A few long recordings, and those of which training can spare none, are split by time ({@link TimeSplit}). The splits that a
 * list gives come before all of this.
 */
public final class Split {

    public static final String TRAIN = SplitNames.TRAIN;
    public static final String VAL = SplitNames.VAL;
    public static final String TEST = SplitNames.TEST;

    private static final Logger LOG = LoggerFactory.getLogger(Split.class);

    /** What programs that cut a recording into files append to its name. */
    private static final Pattern PART = Pattern.compile(
            "(?i)(?<=[^/])(?:(?:[-_.]|%20)(?:part|chunk|segment)(?:[-_]|%20)?\\d+|-Scene-\\d{3})(?=\\.\\w+$)");

    /** As Kinetics names its clips: a YouTube id, and the seconds at which the clip begins and ends. */
    private static final Pattern EXCERPT = Pattern.compile("(.*/[-\\w]{11})_(0\\d{5})_(0\\d{5})(\\.\\w+)");

    /** Two numbers that differ by more are rather a date and a time. */
    private static final int LONGEST_EXCERPT_SECONDS = 300;

    /** With fewer recordings, two whole ones would take too much from training. Each is split by time if it has enough frames with objects. */
    private static final int ENOUGH_RECORDINGS = 5;

    private static final int ENOUGH_FRAMES = 150;

    /** So many hexadecimal digits fit into a double. */
    private static final int HASH_DIGITS = 13;

    /**
     * @param content the same for all ranges and regions of one video, such as its digest
     * @param uri the same for all its channels
     * @param hasObjects whether it gives its side any object; a video that is left out gives none
     * @param side the split that its list or its annotated dataset has it in
     * @param listed what its list says. Its group is called a camera here
     */
    public record Video(
            String content,
            String uri,
            int frames,
            boolean hasObjects,
            Optional<String> side,
            Membership listed,
            Reader reader) {
        /** Unlike the training split of an annotated dataset, that of a list gives nothing to validation. */
        boolean isListedAs(String split) {
            return listed.split().equals(split);
        }
    }

    /** Reads more of a video, where the split needs that. Several threads read other videos at the same time. What it gives is empty where the frames cannot be read. */
    public interface Reader {
        Optional<FrameSample> sample();

        /** Only of a video that FlowCut has labelled. */
        Optional<VideoEnds> ends();

        /** Those of each range that was labelled of this content. */
        List<Thumbnails> thumbnails();

        IntStream framesWithObjects();

        /** The frames that a model would see of the video, including its examples of background. */
        default IntStream framesInUse() {
            return framesWithObjects();
        }

        /** The frames with objects of each class that the video has. */
        Map<String, BitSet> framesByClass();
    }

    private record Sampled(Video video, FrameSample sample, double mean) {}

    /** @param position in [0, 1), evenly distributed */
    private record Group(List<Video> videos, double position) {
        boolean hasObjects() {
            return videos.stream().anyMatch(Video::hasObjects);
        }

        boolean isListedForTraining() {
            return videos.stream().anyMatch(video -> video.isListedAs(TRAIN));
        }

        boolean isLong() {
            return videos.stream()
                            .flatMapToInt(video -> video.reader().framesWithObjects())
                            .limit(ENOUGH_FRAMES)
                            .count()
                    == ENOUGH_FRAMES;
        }

        Set<String> cameras() {
            return videos.stream()
                    .map(video -> video.listed().group())
                    .filter(camera -> !camera.isEmpty())
                    .collect(Collectors.toSet());
        }
    }

    private final double share;
    private final int seed;
    private final Consumer<String> warn;
    private final Runnable alive;

    /**
     * @param share of the groups that are kept for validation, or of the frames of a single one
     * @param alive is called often, and may throw to end the work
     */
    public Split(double share, int seed, Consumer<String> warn, Runnable alive) {
        this.warn = warn;
        this.alive = alive;
        this.share = share;
        this.seed = seed;
    }

    /** The placement of each video, in their order. Unlike {@link #place}, it lets a list put the clips of one file into different splits. */
    public List<Placement> placeEach(List<Video> videos) {
        ListedClips clips = new ListedClips(videos, warn);
        Map<String, Placement> byContent = place(clips.remaining());
        return videos.stream()
                .map(video ->
                        clips.placement(video).orElseGet(() -> Objects.requireNonNull(byContent.get(video.content()))))
                .toList();
    }

    /**
     * The placement of each content. A dataset's own validation split is kept, unless nothing else is there to train on. Its test split is left out, together
     * with the copies and excerpts of it.
     */
    Map<String, Placement> place(List<Video> videos) {
        Map<String, Placement> placements = new HashMap<>();
        videos.forEach(video -> placements.put(video.content(), Placement.TRAINING));
        boolean validates = share > 0 || videos.stream().anyMatch(video -> video.isListedAs(VAL));
        if (!validates && !hasSide(videos, TEST)) {
            return placements;
        }
        List<Video> distinct = oneOfEachContent(videos);
        // This comes first, since it decodes the frames that the search for copies needs too.
        List<Link> parts = parts(distinct);
        List<Link> copies = copies(distinct);
        List<Group> groups = joined(groups(videos, copies), parts).stream()
                .map(group -> withoutTests(group, placements))
                .toList();
        List<Video> rest =
                groups.stream().flatMap(group -> group.videos().stream()).toList();
        if (!validates) {
            return placements;
        }
        List<Link> links = Stream.concat(copies.stream(), parts.stream()).toList();
        List<Group> free = groups.stream()
                .filter(group -> group.hasObjects() && !group.isListedForTraining())
                .toList();
        if (!hasSide(rest, VAL)
                && free.size() > 1
                && free.size() < ENOUGH_RECORDINGS
                && free.stream().allMatch(Group::isLong)) {
            Map<String, Placement> cut = byTime(free, links, "there are only " + free.size() + " recordings");
            if (!cut.isEmpty()) {
                placements.putAll(cut);
                return placements;
            }
        }
        List<Video> validation = validation(groups, rest);
        validation.forEach(video -> placements.put(video.content(), Placement.VALIDATION));
        if (validation.isEmpty()) {
            String cause = free.size() == 1
                    ? oneRecording(oneOfEachContent(free.getFirst().videos()).size())
                    : "each recording has a class that no other has";
            placements.putAll(byTime(free, links, cause));
        }
        return placements;
    }

    /** The excerpts come first, since their frames are matched exactly. */
    private List<Link> parts(List<Video> videos) {
        List<Video> moving = videos.stream()
                .filter(video -> video.frames() > 1)
                .sorted(Comparator.comparing(Video::content))
                .toList();
        return moving.stream().allMatch(video -> video.side().isPresent())
                ? List.of()
                : Stream.concat(Excerpts.among(moving, alive).stream(), Continuations.among(moving).stream())
                        .toList();
    }

    private static Group withoutTests(Group group, Map<String, Placement> placements) {
        if (!hasSide(group.videos(), TEST)) {
            return group;
        }
        Set<String> tests = group.videos().stream()
                .filter(video -> video.side().orElse(TEST).equals(TEST))
                .map(Video::content)
                .collect(Collectors.toSet());
        tests.forEach(content -> placements.put(content, Placement.LEFT_OUT));
        return new Group(
                group.videos().stream()
                        .filter(video -> !tests.contains(video.content()))
                        .toList(),
                group.position());
    }

    /** The videos that are kept whole for validation; none where that would leave nothing to train on. */
    private List<Video> validation(List<Group> groups, List<Video> videos) {
        boolean given = hasSide(videos, VAL)
                && videos.stream().anyMatch(video -> !video.side().equals(Optional.of(VAL)));
        List<Video> validation = new ArrayList<>();
        List<Group> withObjects = new ArrayList<>();
        List<Group> empty = new ArrayList<>();
        for (Group group : groups) {
            if (given && hasSide(group.videos(), VAL)) {
                group.videos().stream()
                        .filter(video -> video.side().orElse(VAL).equals(VAL))
                        .forEach(validation::add);
            } else if (given ? !hasSide(group.videos(), TRAIN) : !group.isListedForTraining()) {
                (group.hasObjects() ? withObjects : empty).add(group);
            }
        }
        if (given || withObjects.size() > 1) {
            IdentityHashMap<Video, Set<String>> classes = classes(videos);
            Multiset<String> inTraining = count(videos, classes);
            Multiset<String> inValidation = count(validation, classes);
            Multisets.removeOccurrences(inTraining, inValidation);
            ClassCoverage coverage = new ClassCoverage();
            coverage.add(inTraining.elementSet(), /* isValidation= */ false);
            coverage.add(inValidation.elementSet(), /* isValidation= */ true);
            coverage.warning().ifPresent(warn);
            // A list that names its validation videos has said all that it wants there.
            if (videos.stream().noneMatch(video -> video.isListedAs(VAL)) || !given) {
                keptOf(withObjects, empty, inTraining, classes).forEach(group -> validation.addAll(group.videos()));
            }
        }
        if (!validation.isEmpty()) {
            empty.stream().filter(this::isBelowShare).forEach(group -> validation.addAll(group.videos()));
        }
        return validation;
    }

    private IdentityHashMap<Video, Set<String>> classes(List<Video> videos) {
        IdentityHashMap<Video, Set<String>> classes = new IdentityHashMap<>();
        for (Video video : videos) {
            alive.run();
            classes.put(
                    video,
                    video.hasObjects()
                            ? Set.copyOf(video.reader().framesByClass().keySet())
                            : Set.of());
        }
        return classes;
    }

    /** How many of some videos have each class. */
    private static Multiset<String> count(List<Video> videos, IdentityHashMap<Video, Set<String>> classes) {
        Multiset<String> counts = HashMultiset.create();
        videos.forEach(video -> counts.addAll(Objects.requireNonNull(classes.get(video))));
        return counts;
    }

    /** Splits each recording that is long enough. */
    private Map<String, Placement> byTime(List<Group> recordings, List<Link> links, String cause) {
        Map<String, Placement> placements = new HashMap<>();
        recordings.forEach(recording -> placements.putAll(TimeSplit.of(recording.videos(), links, share)));
        if (!placements.isEmpty()) {
            long leftOut = recordings.stream()
                    .flatMap(recording -> recording.videos().stream())
                    .filter(Video::hasObjects)
                    .mapToLong(video -> {
                        Placement placement = placements.getOrDefault(video.content(), Placement.TRAINING);
                        return video.reader()
                                .framesWithObjects()
                                .filter(frame -> placement.of(frame).isEmpty())
                                .count();
                    })
                    .sum();
            warn.accept(cause + (recordings.size() > 1 ? ": the end of each" : ": its end")
                    + " is kept for validation, after a gap of " + Markdown.count(leftOut, "frame")
                    + " with objects; a model will score higher there than on other recordings");
        }
        return placements;
    }

    /** Joins the groups that are linked, in the order of their positions. The leader of a link gives the position. */
    private static List<Group> joined(List<Group> groups, List<Link> links) {
        Map<String, Chain> chains = new LinkedHashMap<>();
        for (Group group : groups) {
            Chain chain = new Chain(group);
            group.videos().forEach(video -> chains.put(video.content(), chain));
        }
        for (Link link : links) {
            Chain leading = Objects.requireNonNull(chains.get(link.leader().content()));
            Chain following = Objects.requireNonNull(chains.get(link.follower().content()));
            if (!leading.equals(following)) {
                leading.videos.addAll(following.videos);
                following.videos.forEach(video -> chains.put(video.content(), leading));
            }
        }
        return chains.values().stream()
                .distinct()
                .map(chain -> new Group(chain.videos, chain.position))
                .sorted(Comparator.comparingDouble(Group::position))
                .toList();
    }

    /** A group that grows by the videos that are linked to it. */
    private static final class Chain {
        private final List<Video> videos;
        private final double position;

        Chain(Group group) {
            videos = new ArrayList<>(group.videos());
            position = group.position();
        }
    }

    private static List<Video> oneOfEachContent(List<Video> videos) {
        return Multimaps.index(videos, Video::content).asMap().values().stream()
                .map(same -> same.iterator().next())
                .toList();
    }

    private boolean isBelowShare(Group group) {
        return group.position() < share;
    }

    /**
     * The groups with objects that are kept for validation.
     *
     * @param empty the groups without objects. A recording that has expired keeps its place, so that no training video takes it while validation has another
     * @param inTraining how many training videos have each class; those of the kept groups are subtracted
     */
    private List<Group> keptOf(
            List<Group> groups,
            List<Group> empty,
            Multiset<String> inTraining,
            IdentityHashMap<Video, Set<String>> classes) {
        long most = groups.size() < 2 ? Math.round(share * groups.size()) : groups.size() - 1;
        // From four recordings on, two can validate and still leave half for training.
        int least = groups.size() >= 4 ? 2 : 1;
        Set<String> cameras = new HashSet<>();
        Multiset<String> recordingsOf = HashMultiset.create();
        groups.forEach(group -> recordingsOf.addAll(group.cameras()));
        // Where cameras are still to come, they make up the number.
        boolean enoughCameras = recordingsOf.entrySet().stream()
                        .filter(camera -> camera.getCount() > 1)
                        .count()
                >= least;
        List<Group> kept = new ArrayList<>();
        for (Group group : groups) {
            boolean newCamera = 2 * kept.size() + 2 <= groups.size()
                    && group.cameras().stream()
                            .anyMatch(camera -> !cameras.contains(camera) && recordingsOf.count(camera) > 1);
            boolean tooFew = kept.size() < least
                    && (kept.isEmpty()
                            || empty.stream()
                                    .noneMatch(gone -> gone.position() < group.position()
                                            && gone.videos().getFirst().frames() > 1))
                    && !enoughCameras;
            Multiset<String> own = count(group.videos(), classes);
            boolean spare = own.elementSet().stream().allMatch(name -> inTraining.count(name) > own.count(name));
            if (spare && kept.size() < most && (tooFew || newCamera || isBelowShare(group))) {
                kept.add(group);
                cameras.addAll(group.cameras());
                Multisets.removeOccurrences(inTraining, own);
            }
        }
        return kept;
    }

    private static String recording(String uri) {
        Matcher clip = EXCERPT.matcher(uri);
        int seconds = clip.matches() ? Integer.parseInt(clip.group(3)) - Integer.parseInt(clip.group(2)) : 0;
        return seconds > 0 && seconds <= LONGEST_EXCERPT_SECONDS
                ? clip.group(1) + clip.group(4)
                : PART.matcher(uri).replaceFirst("");
    }

    /** Why nothing was kept of the videos with objects, although a share was asked for. */
    public static String whyNone(List<Membership> withObjects) {
        if (withObjects.stream().anyMatch(video -> video.split().equals(TRAIN))) {
            return "the list puts no video into the split val: nothing is kept for validation";
        }
        int videos = withObjects.size();
        return oneRecording(videos) + (videos > 1 ? " or have classes of their own, and are" : ", which is")
                + " too short to be split by time: nothing is kept for validation";
    }

    private static String oneRecording(long videos) {
        return videos <= 1 ? "only one video" : "all videos are copies or parts of one recording";
    }

    private static boolean hasSide(List<Video> videos, String side) {
        return videos.stream().anyMatch(video -> video.side().equals(Optional.of(side)));
    }

    /** In the order of their positions. */
    private List<Group> groups(List<Video> videos, List<Link> copies) {
        ListMultimap<String, Video> byContent = Multimaps.index(videos, Video::content);
        SetMultimap<String, String> links = HashMultimap.create();
        BiConsumer<String, String> link = (one, other) -> {
            links.put(one, other);
            links.put(other, one);
        };
        videos.stream()
                .filter(video -> video.frames() > 1)
                .forEach(video -> link.accept(video.content(), recording(video.uri())));
        copies.forEach(
                copy -> link.accept(copy.leader().content(), copy.follower().content()));
        List<Group> groups = new ArrayList<>();
        NavigableSet<String> waiting = new TreeSet<>(byContent.keySet());
        while (!waiting.isEmpty()) {
            String first = waiting.first();
            List<Video> group = new ArrayList<>();
            for (String content : Traverser.<String>forGraph(links::get).breadthFirst(first)) {
                waiting.remove(content);
                group.addAll(byContent.get(content));
            }
            groups.add(new Group(group, position(group)));
        }
        groups.sort(Comparator.comparingDouble(Group::position));
        return groups;
    }

    /**
     * A recording has the position of its first part, so that later parts do not move it. Of copies the highest position counts, so that a further
     * copy never moves a training video into validation.
     */
    private double position(List<Video> group) {
        Comparator<Video> firstPart =
                Comparator.comparing(Video::uri, new NaturalOrder()).thenComparing(Video::content);
        return Multimaps.index(group, video -> recording(video.uri())).asMap().values().stream()
                .map(parts -> Collections.min(parts, firstPart))
                .mapToDouble(first -> position(first.content()))
                .max()
                .orElseThrow();
    }

    private double position(String content) {
        String hash = Sha256.of(seed + " " + content);
        return Long.parseLong(hash.substring(0, HASH_DIGITS), 16) / Math.pow(16, HASH_DIGITS);
    }

    private static List<Link> copies(List<Video> videos) {
        List<Link> links = new ArrayList<>();
        int unread = 0;
        for (Collection<Video> ofOneLength :
                Multimaps.index(videos, Video::frames).asMap().values()) {
            if (ofOneLength.size() < 2
                    || ofOneLength.stream()
                            .allMatch(
                                    video -> video.frames() == 1 || video.side().isPresent())) {
                continue;
            }
            List<Sampled> sampled = new ArrayList<>();
            Map<String, Optional<FrameSample>> samples = readAll(ofOneLength, Reader::sample);
            for (Video video : ofOneLength) {
                Optional<FrameSample> sample = Objects.requireNonNull(samples.get(video.content()));
                sample.ifPresent(frames -> sampled.add(new Sampled(video, frames, frames.mean())));
                unread += sample.isEmpty() && video.hasObjects() ? 1 : 0;
            }
            linkSimilar(sampled, links);
        }
        if (unread > 0) {
            LOG.warn(
                    "{} cannot be read, so copies of them may be in both the training and the validation split",
                    Markdown.count(unread, "video"));
        }
        return links;
    }

    /** Reads something of each video, on all cores, and returns it by the videos' contents. */
    static <T> Map<String, T> readAll(Collection<Video> videos, Function<Reader, T> read) {
        Map<String, T> all = new ConcurrentHashMap<>();
        Parallel.onAllCores(videos, video -> all.put(video.content(), read.apply(video.reader())));
        return all;
    }

    private static void linkSimilar(List<Sampled> videos, List<Link> links) {
        videos.sort(Comparator.comparingDouble(Sampled::mean)
                .thenComparing(one -> one.video().content()));
        for (int i = 0; i < videos.size(); i++) {
            Sampled one = videos.get(i);
            int tolerance = one.sample().tolerance();
            videos.subList(i + 1, videos.size()).stream()
                    .takeWhile(other -> other.mean() - one.mean() <= Math.min(tolerance, FrameSample.MEAN_ERROR))
                    .filter(other -> one.sample().isWithin(tolerance, other.sample()))
                    .findFirst()
                    .ifPresent(other -> links.add(Link.at(one.video(), other.video(), 0)));
        }
    }
}
