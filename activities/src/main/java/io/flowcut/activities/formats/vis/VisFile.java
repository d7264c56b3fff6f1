package io.flowcut.activities.formats.vis;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.json.JsonFile;
import io.flowcut.activities.formats.json.JsonPlace;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A YouTube-VIS file, 2019 or 2021: {@code videos}, {@code categories} and {@code annotations} in any order, or a list
 * of results. One pass over the file notes where everything stands, about 100 bytes for each video and annotation; masks
 * are read when they are asked for, so a file may be far larger than memory. Ids must be there, unique and known.
 * Thread-safe once it is open.
 */
public final class VisFile {
    /** The category of what is labelled without any. */
    public static final Category FOREGROUND = new Category(1, "object");

    /** The one number that is the id of no category. */
    public static final int NO_CATEGORY = Integer.MIN_VALUE;

    /** Of results whose class the ground truth does not have: they count only where categories do not. */
    private static final int OTHER_CLASS = NO_CATEGORY + 1;

    private static final String VIDEOS = "videos";
    private static final String ANNOTATIONS = "annotations";
    private static final String MASK_SCORES = "mask_scores";
    private static final String FILLED_FRAMES = "filled_frames";
    private static final int MAX_SIDE = 1 << 20;
    private static final int MAX_FRAMES = 1 << 24;

    /**
     * A video without the names of its frames.
     *
     * @param offset bytes of the file before it
     * @param name folder of its frames; its id where the frames have none
     * @param length in frames
     * @param firstFrame above 0 where this goes on with a long video that is in parts: the frames that the parts before it have
     * @param wholeLength the frames of the video that this is a clip of; otherwise 0
     */
    public record Video(
            int index,
            long offset,
            long id,
            String name,
            int width,
            int height,
            int length,
            int firstFrame,
            int wholeLength) {}

    /**
     * Where a segment was taken from.
     *
     * @param videoId id of the video in the dataset
     * @param frames index of each frame in that video
     */
    public record Origin(String videoId, List<Integer> frames) {}

    public record Category(int id, String name) {
        /** Classes with the ids 1, 2 and so on. */
        public static List<Category> numbered(List<String> names) {
            return IntStream.range(0, names.size())
                    .mapToObj(i -> new Category(i + 1, names.get(i)))
                    .toList();
        }
    }

    /**
     * Where an annotation or a result stands, and what is needed of it before its masks are read.
     *
     * @param offset bytes of the file before it
     * @param id its id; of results, the index plus 1
     * @param trackId number of the object in its video; the id where the file does not say
     * @param score how sure a result is; 1 for truth without a score
     * @param area mean area in pixels over the frames that it is seen in, as the file says; -1 where it does not say
     * @param parent the {@code trackId} of the object that it divided from; 0 where there is none
     */
    public record Entry(
            int index,
            long offset,
            long id,
            long trackId,
            long videoId,
            int categoryId,
            double score,
            boolean crowd,
            double area,
            long parent) {}

    private final JsonFile file;
    private final boolean results;
    private final Map<Long, Video> videos = new LinkedHashMap<>();
    private final Map<Integer, Category> categories = new LinkedHashMap<>();
    private final List<Entry> annotations = new ArrayList<>();
    private final Map<Long, List<Entry>> byVideo = new LinkedHashMap<>();

    /** Indices of the annotations that a person checked, and of those that have a class score. */
    private final BitSet checked = new BitSet();

    private final BitSet scored = new BitSet();

    /** Indices of the annotations that have a score for each mask. */
    private final BitSet masksScored = new BitSet();

    /** Indices of the annotations of which FlowCut has filled in some masks. */
    private final BitSet partlyFilled = new BitSet();

    private Optional<String> namedBy = Optional.empty();

    private final Pairing pairing = new Pairing();

    /** By the index of a result whose file lists its own videos. */
    private final Map<Integer, PairedFrames> framesOfTruth = new HashMap<>();

    /** @param results whether scores must be there, and ids need not */
    private VisFile(Path path, boolean results) {
        file = new JsonFile(path);
        this.results = results;
    }

    /** @throws FlowCutException of type BadInput with the JSON path when anything but the masks is malformed */
    public static VisFile open(Path path) {
        VisFile opened = new VisFile(path, /* results= */ false);
        if (opened.scan()) {
            throw badInput(path, "one list, where an object with videos and annotations was expected");
        }
        if (opened.videos.isEmpty()) {
            throw badInput(path, "has no videos");
        }
        if (!opened.annotations.isEmpty() && opened.categories.isEmpty()) {
            throw badInput(path, "has no categories");
        }
        opened.link(opened, ANNOTATIONS);
        return opened;
    }

    /**
     * Opens results for known videos: a list of them, or a file of annotations with scores. The videos of such a file are
     * those of the truth with the same name, of which it may have one alone.
     *
     * @param truth says which videos and categories there are
     * @throws FlowCutException of type BadInput with the JSON path when anything but the masks is malformed
     */
    public static VisFile openResults(Path path, VisFile truth) {
        VisFile opened = new VisFile(path, /* results= */ true);
        boolean list = opened.scan();
        if (!list) {
            opened.renumber(truth);
        }
        opened.link(truth, list ? JsonFile.WHOLE : ANNOTATIONS);
        return opened;
    }

    /**
     * The category of the truth that one of the results stands for: that of the same name, else that of the same id. Results that tell
     * no kinds apart count for the first one of a truth that has neither. The ids of classes that FlowCut named mean nothing to a truth.
     */
    private int category(int id, VisFile truth) {
        Category category = categories.get(id);
        if (category == null) {
            return id;
        }
        Optional<Integer> same = truth.idOf(category.name());
        if (namedBy.isPresent()) {
            return same.or(() -> truth.idOf(FOREGROUND.name())).orElse(OTHER_CLASS);
        }
        return same.orElseGet(() -> categories.size() > 1 || truth.categories.containsKey(id)
                ? id
                : truth.categories.keySet().stream().findFirst().orElse(id));
    }

    private Optional<Integer> idOf(String name) {
        return categories.values().stream()
                .filter(category -> !name.isEmpty() && category.name().equals(name))
                .findFirst()
                .map(Category::id);
    }

    /** Gives results the ids of the true videos and categories that have the names of theirs. */
    private void renumber(VisFile truth) {
        Map<String, List<Video>> byName = truth.videos.values().stream().collect(Collectors.groupingBy(Video::name));
        Map<String, String> truthOf = new HashMap<>();
        pairing.videos(
                        truth.videos.values().stream().map(Video::name).toList(),
                        videos.values().stream().map(Video::name).toList())
                .forEach((given, own) -> truthOf.put(own, given));
        Map<String, Integer> recorded = videos.values().stream()
                .collect(Collectors.toMap(
                        Video::name,
                        part -> Math.max(part.wholeLength(), part.firstFrame() + part.length()),
                        Math::max));
        Map<Video, PairedFrames> paired = new HashMap<>();
        annotations.replaceAll(entry -> {
            String place = ANNOTATIONS + "[" + entry.index() + "].video_id: ";
            Video video = videos.get(entry.videoId());
            if (video == null) {
                throw badInput(file, place + "no video has the id " + entry.videoId());
            }
            List<Video> named = byName.getOrDefault(truthOf.get(video.name()), List.of());
            if (named.size() != 1) {
                String found = named.isEmpty() ? "no video " : "several videos ";
                throw badInput(file, place + "the ground truth has " + found + video.name());
            }
            framesOfTruth.put(
                    entry.index(),
                    paired.computeIfAbsent(
                            video,
                            own -> PairedFrames.of(
                                    truth, named.get(0), this, own, recorded.getOrDefault(own.name(), 0), pairing)));
            return new Entry(
                    entry.index(),
                    entry.offset(),
                    entry.id(),
                    entry.trackId(),
                    named.get(0).id(),
                    category(entry.categoryId(), truth),
                    entry.score(),
                    entry.crowd(),
                    entry.area(),
                    entry.parent());
        });
    }

    /** Notes what stands where; returns whether the file is one list. */
    private boolean scan() {
        Set<Long> ids = new HashSet<>();
        return file.scan((element, section, index, offset) -> {
            switch (section) {
                case VIDEOS -> {
                    Video video = video(element, index, offset);
                    if (videos.put(video.id(), video) != null) {
                        throw element.get("id").problem("another video has this id");
                    }
                }
                case "categories" -> {
                    JsonPlace id = element.get("id");
                    JsonPlace name = element.get("name");
                    Category category = new Category(category(id), name.isMissing() ? "" : name.text());
                    if (categories.put(category.id(), category) != null) {
                        throw id.problem("another category has this id");
                    }
                }
                case ANNOTATIONS, JsonFile.WHOLE -> {
                    Entry entry = entry(element, index, offset);
                    if (!ids.add(entry.id())) {
                        throw element.get("id").problem("another annotation has this id");
                    }
                    checked.set(index, element.value().path("checked").asBoolean());
                    scored.set(index, !element.get("class_score").isMissing());
                    masksScored.set(index, !element.get(MASK_SCORES).isMissing());
                    partlyFilled.set(index, !element.get(FILLED_FRAMES).isMissing());
                    annotations.add(entry);
                }
                case JsonFile.INFO ->
                    namedBy =
                            Optional.ofNullable(element.value().path("named_by").textValue());
                default -> {}
            }
        });
    }

    private static Video video(JsonPlace element, int index, long offset) {
        long id = element.get("id").whole(0, Long.MAX_VALUE);
        int width = (int) element.get("width").whole(1, MAX_SIDE);
        int height = (int) element.get("height").whole(1, MAX_SIDE);
        if ((long) width * height > Integer.MAX_VALUE) {
            throw element.problem(width + "x" + height + " pixels are too many");
        }
        JsonPlace length = element.get("length");
        JsonPlace names = element.get("file_names");
        List<JsonPlace> files = names.isMissing() ? List.of() : names.elements();
        int frames = length.isMissing() && !files.isEmpty() ? files.size() : (int) length.whole(1, MAX_FRAMES);
        if (!names.isMissing() && files.size() != frames) {
            throw names.problem(files.size() + " names, but the length is " + frames);
        }
        String first = files.isEmpty() ? "" : files.get(0).text();
        int slash = first.lastIndexOf('/');
        String name = slash > 0 ? first.substring(0, slash) : String.valueOf(id);
        JsonPlace start = element.get("first_frame");
        int firstFrame = start.isMissing() ? 0 : (int) start.whole(0, Integer.MAX_VALUE - MAX_FRAMES);
        JsonPlace whole = element.get("whole_length");
        int wholeLength = whole.isMissing() ? 0 : (int) whole.whole(firstFrame + frames, Integer.MAX_VALUE);
        return new Video(index, offset, id, name, width, height, frames, firstFrame, wholeLength);
    }

    private Entry entry(JsonPlace element, int index, long offset) {
        JsonPlace score = element.get("score");
        JsonPlace track = element.get("track_id");
        JsonPlace parent = element.get("parent_track_id");
        JsonPlace crowd = element.get("iscrowd");
        JsonPlace areas = element.get("areas");
        long id = results ? index + 1 : element.get("id").whole(0, Long.MAX_VALUE);
        element.get("segmentations").elements();
        return new Entry(
                index,
                offset,
                id,
                results || track.isMissing() ? id : track.whole(0, Long.MAX_VALUE),
                element.get("video_id").whole(0, Long.MAX_VALUE),
                category(element.get("category_id")),
                !results && score.isMissing() ? 1 : score.finite(),
                !results && !crowd.isMissing() && crowd.flag(),
                results || areas.isMissing() ? -1 : meanArea(areas),
                results || parent.isMissing() ? 0 : parent.whole(0, Long.MAX_VALUE));
    }

    private static int category(JsonPlace id) {
        return (int) id.whole(NO_CATEGORY + 1, Integer.MAX_VALUE);
    }

    /** As the official evaluator has it: over the areas that are neither null nor 0. */
    private static double meanArea(JsonPlace areas) {
        return areas.elements().stream()
                .mapToDouble(area -> {
                    double value = area.isNull() ? 0 : area.finite();
                    if (value < 0) {
                        throw area.problem("must not be negative");
                    }
                    return value;
                })
                .filter(area -> area > 0)
                .average()
                .orElse(0);
    }

    /** Notes the annotations of each video, and refuses ids that the ground truth does not have. */
    private void link(VisFile truth, String section) {
        for (Entry entry : annotations) {
            String path = section + "[" + entry.index() + "]";
            if (!truth.videos.containsKey(entry.videoId())) {
                throw badInput(file, path + ".video_id: no video has the id " + entry.videoId());
            }
            if (!truth.categories.containsKey(entry.categoryId())
                    && !(results && namedBy.isPresent() && entry.categoryId() == OTHER_CLASS)) {
                throw badInput(file, path + ".category_id: no category has the id " + entry.categoryId());
            }
            byVideo.computeIfAbsent(entry.videoId(), none -> new ArrayList<>()).add(entry);
        }
    }

    /** Videos by id, in the order of the file; none in a list of results. */
    public Map<Long, Video> videos() {
        return videos;
    }

    /** Categories by id, in the order of the file; none in a list of results. */
    public Map<Integer, Category> categories() {
        return categories;
    }

    /** The model that gave the tracks their classes, where FlowCut named them. */
    public Optional<String> namedBy() {
        return namedBy;
    }

    public boolean isChecked(Entry entry) {
        return checked.get(entry.index());
    }

    /** Whether an annotation is checked and does not say which of its masks are, as in the files of earlier releases. */
    public boolean isCheckedAsWhole(Entry entry) {
        return isChecked(entry) && !masksScored.get(entry.index());
    }

    /**
     * Reads the score of an annotation's mask in each frame, which is its own score unless it lists others.
     *
     * @throws FlowCutException of type BadInput with the JSON path when there are not as many as frames
     */
    public IntToDoubleFunction maskScores(Entry entry, Video video) {
        if (!masksScored.get(entry.index())) {
            return frame -> entry.score();
        }
        JsonPlace scores = read(entry).get(MASK_SCORES);
        List<JsonPlace> frames = scores.elements();
        if (frames.size() != video.length()) {
            throw scores.problem(frames.size() + " scores, but the video has " + video.length() + " frames");
        }
        return frame ->
                frames.get(frame).isNull() ? entry.score() : frames.get(frame).finite();
    }

    /** Reads the indices of an annotation's masks that FlowCut interpolated or copied from other frames. */
    public Set<Integer> filledFrames(Entry entry) {
        return partlyFilled.get(entry.index())
                ? Set.copyOf(Ints.asList(read(entry).get(FILLED_FRAMES).naturals()))
                : Set.of();
    }

    private JsonPlace read(Entry entry) {
        String path = (results && videos.isEmpty() ? "" : ANNOTATIONS) + "[" + entry.index() + "]";
        return file.read(path, entry.offset());
    }

    /** Whether a person gave an annotation of FlowCut's its class. */
    public boolean isNamedByPerson(Entry entry) {
        return isChecked(entry)
                && !scored.get(entry.index())
                && !idOf(FOREGROUND.name()).equals(Optional.of(entry.categoryId()));
    }

    /** Annotations or results in the order of the file. */
    public List<Entry> annotations() {
        return annotations;
    }

    /** Annotations or results by video, in the order of the file. */
    public Map<Long, List<Entry>> byVideo() {
        return byVideo;
    }

    public List<Entry> annotationsOf(Video video) {
        return byVideo.getOrDefault(video.id(), List.of());
    }

    /**
     * Reads the masks of an annotation, one a frame of its video; empty where it has none.
     *
     * @throws FlowCutException of type BadInput with the JSON path when a mask is malformed or of another size, or there
     *     are not as many as frames
     */
    public List<Optional<Rle>> masks(Entry entry, Video video) {
        PairedFrames frames = framesOfTruth.get(entry.index());
        return frames == null
                ? List.copyOf(unreadMasks(entry, video))
                : frames.select(unreadMasks(entry, frames.predicted()));
    }

    /** Whether a result lies only in frames that its ground truth does not list, where nobody can tell whether it is right. */
    public boolean liesBetweenFrames(Entry entry, Video video) {
        PairedFrames frames = framesOfTruth.get(entry.index());
        return frames != null
                && frames.hasUnlistedFrames()
                && masks(entry, video).stream().allMatch(Optional::isEmpty);
    }

    /** How results were paired with their ground truth, a line each. */
    public List<String> notes() {
        return pairing.notes();
    }

    /** The masks of an entry, each of which is read when it is asked for. Reading them in order is fastest. */
    public List<Optional<Rle>> unreadMasks(Entry entry, Video video) {
        JsonPlace masks = read(entry).get("segmentations");
        List<JsonPlace> frames = masks.elements();
        if (frames.size() != video.length()) {
            throw masks.problem(frames.size() + " masks, but the video has " + video.length() + " frames");
        }
        return ComputedList.of(frames, mask -> mask.mask(video.width(), video.height()));
    }

    /** Reads the names of the frames of a video, relative to the folder of all videos. */
    public List<String> fileNames(Video video) {
        JsonPlace names = read(video).get("file_names");
        return names.isMissing() ? List.of() : ComputedList.of(names.elements(), JsonPlace::text);
    }

    private JsonPlace read(Video video) {
        return file.read(VIDEOS + "[" + video.index() + "]", video.offset());
    }

    /**
     * Reads where a segment of a video was taken from; empty for a whole video.
     *
     * @throws FlowCutException of type BadInput with the JSON path when it does not name as many frames as it has
     */
    public Optional<Origin> origin(Video video) {
        JsonPlace element = read(video);
        JsonPlace source = element.get("source_video");
        if (source.isMissing()) {
            return Optional.empty();
        }
        JsonPlace frames = element.get("frames");
        List<Integer> indices = Ints.asList(frames.naturals());
        if (indices.size() != video.length()) {
            throw frames.problem(indices.size() + " frames, but the length is " + video.length());
        }
        return Optional.of(new Origin(source.text(), List.copyOf(indices)));
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
