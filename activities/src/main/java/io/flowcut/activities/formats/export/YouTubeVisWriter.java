package io.flowcut.activities.formats.export;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a YouTube-VIS file as the YouTube-VIS API reads it: first every video, then every annotation; nothing is held
 * in memory. Closing it completes the JSON.
 */
public final class YouTubeVisWriter implements AutoCloseable {
    /** Writes and reads records, their names in snake case, as the elements of such a file. */
    public static final JsonMapper ELEMENTS = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE)
            // Reading the next masks of a track may meet a full disk, or a stop.
            .disable(SerializationFeature.WRAP_EXCEPTIONS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private static final String VERSION = "1.0";

    private final JsonGenerator json;
    private final Map<String, Integer> categoryIds = new HashMap<>();
    private boolean hasConfidences;
    private boolean inAnnotations;
    private long videos;
    private long annotations;

    record Info(
            String description,
            String version,
            @Nullable String labelledBy,
            @Nullable String namedBy) {
        @JsonProperty
        @Nullable
        String terms() {
            return labelledBy == null ? null : Provenance.of(labelledBy).terms().orElse(null);
        }

        static Info of(LabelledDataset exported) {
            return new Info(
                    "exported by FlowCut", VERSION, null, exported.namedBy().orElse(null));
        }
    }

    private record Category(int id, String name, String supercategory) {}

    private record Video(
            long id,
            int width,
            int height,
            int length,
            List<String> fileNames,
            @Nullable String sourceVideo,
            @Nullable List<Integer> frames,
            @Nullable Integer firstFrame,
            @Nullable Integer wholeLength,
            int @Nullable [] labelledFrames,
            @Nullable Rle ignored) {}

    /**
     * The arrays hold a value for each frame: null where the object has no mask or an empty one.
     *
     * @param continued whether the track has an annotation in an earlier part of its video
     * @param continues whether it has one in a later part
     * @param maskScores only of a detector's labels and of a checked track, in which the masks that a person gave or accepted have the score 1
     * @param filledFrames the indices of the masks that FlowCut interpolated or copied from other frames
     */
    private record Annotation(
            long id,
            long videoId,
            int categoryId,
            int iscrowd,
            double score,
            long trackId,
            @Nullable Long parentTrackId,
            @Nullable Boolean checked,
            @Nullable Double classScore,
            @Nullable Boolean continued,
            @Nullable Boolean continues,
            int width,
            int height,
            int length,
            Iterable<@Nullable RunLengths> segmentations,
            Iterable<@Nullable Long> areas,
            Iterable<int @Nullable []> bboxes,
            @Nullable Iterable<@Nullable Double> maskScores,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) int[] filledFrames) {}

    /** A mask as COCO and YouTube-VIS write it: [height, width] and compressed counts. */
    public record RunLengths(int[] size, String counts) {
        public static RunLengths of(Rle mask) {
            return new RunLengths(new int[] {mask.height(), mask.width()}, mask.compressed());
        }
    }

    /**
     * @param out closed with this writer
     * @param labelledBy how the labels were made
     * @param namedBy the model that gave the tracks their classes, if one did
     */
    public YouTubeVisWriter(
            OutputStream out, String description, String labelledBy, @Nullable String namedBy, List<String> classes)
            throws IOException {
        this(
                ELEMENTS.createGenerator(out),
                new Info(description, VERSION, labelledBy, namedBy),
                VisFile.Category.numbered(classes));
    }

    YouTubeVisWriter(JsonGenerator json, Info info, List<VisFile.Category> categories) throws IOException {
        this.json = json;
        categories.forEach(category -> categoryIds.putIfAbsent(category.name(), category.id()));
        begin(json, info, categories);
    }

    /** Makes it write the score of each mask, also of tracks that nobody has checked. */
    public void keepConfidences() {
        hasConfidences = true;
    }

    /** Writes what COCO and YouTube-VIS have in common, up to the first video. */
    static void begin(JsonGenerator json, Info info, List<VisFile.Category> categories) throws IOException {
        json.writeStartObject();
        json.writePOJOField("info", info);
        json.writePOJOField("licenses", List.of());
        json.writePOJOField(
                "categories", ComputedList.of(categories, one -> new Category(one.id(), one.name(), "object")));
        json.writeArrayFieldStart("videos");
    }

    /** Writes any dataset. */
    static long export(Export export) {
        export.noteIgnoredPixels();
        export.noteUnlabelledFrames("check videos[].labelled_frames, or export ytvis-frames, which leaves them out");
        return export.images()
                .with(images -> export.toJson((dataset, json) -> writeAll(dataset, images::withTrueEndings, json)));
    }

    /** Returns the number of annotations. */
    public static long writeAll(LabelledDataset dataset, JsonGenerator json) throws IOException {
        return writeAll(dataset, dataset::frameNames, json);
    }

    private static long writeAll(
            LabelledDataset dataset, Function<LabelledVideo, List<String>> files, JsonGenerator json)
            throws IOException {
        try (YouTubeVisWriter writer = new YouTubeVisWriter(json, Info.of(dataset), dataset.categories())) {
            for (LabelledVideo video : dataset.videos()) {
                writer.video(video, files.apply(video), dataset.listed(video), dataset.coverage(video));
            }
            for (LabelledVideo video : dataset.videos()) {
                for (LabelledTrack track : dataset.eachTrack(video)) {
                    FrameSize size = new FrameSize(video.width(), video.height());
                    writer.annotation(video.index() + 1L, dataset.listed(video), size, track, null, null);
                }
            }
            return writer.annotations;
        }
    }

    /** Appends a video; all come before the first annotation. Their ids count from 1. */
    public void video(int width, int height, List<String> fileNames) throws IOException {
        write(new Video(++videos, width, height, fileNames.size(), fileNames, null, null, null, null, null, null));
    }

    /** The labelled frames are counted from the first listed one, as all lists of the entry are. */
    private void video(LabelledVideo video, List<String> fileNames, FrameRange listed, Coverage coverage)
            throws IOException {
        int[] labelled =
                coverage.framesIn(listed).map(frame -> frame - listed.first()).toArray();
        boolean clip = listed.size() < video.frames();
        write(new Video(
                ++videos,
                video.width(),
                video.height(),
                listed.size(),
                fileNames.subList(listed.first(), listed.end()),
                null,
                null,
                clip ? listed.first() : null,
                clip ? video.frames() : null,
                labelled.length < listed.size() ? labelled : null,
                coverage.ignored()));
    }

    /**
     * Appends a part of a long video as a video of its own; all parts stand one after the other.
     *
     * @param firstFrame frames of the video before it
     * @param wholeLength the frames of the video, if its parts leave some out
     */
    public void part(int width, int height, List<String> fileNames, int firstFrame, @Nullable Integer wholeLength)
            throws IOException {
        write(new Video(
                ++videos, width, height, fileNames.size(), fileNames, null, null, firstFrame, wholeLength, null, null));
    }

    /**
     * Appends a segment of a video as a video of its own.
     *
     * @param frames index of each frame in the video that it was taken from
     */
    public void segment(int width, int height, List<String> fileNames, String sourceVideo, List<Integer> frames)
            throws IOException {
        write(new Video(
                ++videos, width, height, fileNames.size(), fileNames, sourceVideo, frames, null, null, null, null));
    }

    private void write(Video video) throws IOException {
        if (inAnnotations) {
            throw new IllegalStateException("videos come before annotations");
        }
        json.writePOJO(video);
    }

    /** Appends all objects of a segment that was written before. */
    public void objects(long videoId, Segment segment) throws IOException {
        int id = 0;
        for (Segment.SegmentObject object : segment.objects()) {
            annotation(videoId, segment.frames().size(), object.asTrack(++id));
        }
    }

    /** Appends an object of a whole video with this number of frames. */
    public void annotation(long videoId, int length, Track track) throws IOException {
        annotation(videoId, new FrameRange(0, length), track, /* checked= */ false);
    }

    /**
     * Appends an object of a video that was written before.
     *
     * @param part the frames of the track that this video consists of
     * @param checked by a person
     */
    public void annotation(long videoId, FrameRange part, Track track, boolean checked) throws IOException {
        int category = Objects.requireNonNull(categoryIds.get(track.className()), track.className());
        Rle first = track.masks().get(0).mask();
        FrameSize size = new FrameSize(first.width(), first.height());
        LabelledTrack labelled = new LabelledTrack(
                track.id(), category, track.score(), /* crowd= */ false, track.masks(), track.parent());
        Double classScore = track.named() == null ? null : track.named().score();
        annotation(videoId, part, size, labelled, checked ? true : null, classScore);
    }

    /** Appends an object of so many frames, which have the size of a video's. */
    void annotation(long videoId, int length, LabelledVideo video, LabelledTrack track) throws IOException {
        annotation(videoId, new FrameRange(0, length), new FrameSize(video.width(), video.height()), track, null, null);
    }

    private void annotation(
            long videoId,
            FrameRange part,
            FrameSize size,
            LabelledTrack track,
            @Nullable Boolean checked,
            @Nullable Double classScore)
            throws IOException {
        beginAnnotations();
        List<TrackMask> masks = track.masks();
        json.writePOJO(new Annotation(
                ++annotations,
                videoId,
                track.category(),
                track.crowd() ? 1 : 0,
                track.score(),
                track.id(),
                track.parent() > 0 ? track.parent() : null,
                checked,
                classScore,
                TrackMask.before(masks, part.first()) > 0 ? true : null,
                TrackMask.before(masks, part.end()) < masks.size() ? true : null,
                size.width(),
                size.height(),
                part.size(),
                byFrame(masks, part, mask -> RunLengths.of(mask.mask())),
                byFrame(masks, part, mask -> mask.mask().area()),
                byFrame(masks, part, mask -> mask.mask().boundingBox()),
                checked == null && !hasConfidences ? null : byFrame(masks, part, TrackMask::score),
                filledFrames(masks, part)));
    }

    private static int[] filledFrames(List<TrackMask> masks, FrameRange part) {
        return masks.subList(TrackMask.before(masks, part.first()), TrackMask.before(masks, part.end())).stream()
                .filter(mask -> mask.filled() && mask.mask().area() > 0)
                .mapToInt(mask -> mask.frame() - part.first())
                .toArray();
    }

    /** A value for each frame, made when it is written. */
    private static <T> Iterable<@Nullable T> byFrame(
            List<TrackMask> masks, FrameRange part, Function<TrackMask, T> value) {
        return () -> {
            ListIterator<TrackMask> rest = masks.listIterator(TrackMask.before(masks, part.first()));
            IntFunction<@Nullable T> inFrame = frame -> {
                boolean seen = rest.hasNext() && masks.get(rest.nextIndex()).frame() <= frame;
                TrackMask mask = seen ? rest.next() : null;
                return mask != null && mask.mask().area() > 0 ? value.apply(mask) : null;
            };
            return IntStream.range(part.first(), part.end())
                    .<@Nullable T>mapToObj(inFrame)
                    .iterator();
        };
    }

    private void beginAnnotations() throws IOException {
        if (!inAnnotations) {
            json.writeEndArray();
            json.writeArrayFieldStart("annotations");
            inAnnotations = true;
        }
    }

    public long videos() {
        return videos;
    }

    @Override
    public void close() throws IOException {
        if (!json.isClosed()) {
            beginAnnotations();
            json.writeEndArray();
            json.writeEndObject();
            json.close();
        }
    }
}
