package io.flowcut.activities.assembly;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectReader;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.formats.export.YouTubeVisWriter.RunLengths;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads segments.json of a labelling run, one segment at a time: the file lists all segments as "videos" and then their
 * objects as "annotations" in the same order, so two readers go through it side by side. Its digest is checked before, so
 * it is what {@code flowcut label} wrote. Not thread-safe.
 */
final class SegmentFile implements AutoCloseable {
    private static final String FILE = OutputNames.SEGMENTS;
    private static final ObjectReader VIDEO = YouTubeVisWriter.ELEMENTS.readerFor(Video.class);
    private static final ObjectReader OBJECT = YouTubeVisWriter.ELEMENTS.readerFor(LabelledObject.class);

    private static final ObjectReader CATEGORY = YouTubeVisWriter.ELEMENTS.readerFor(VisFile.Category.class);

    private final String folder;
    private final JsonParser videos;
    private final JsonParser objects;
    private final Map<Integer, String> classes = new LinkedHashMap<>();
    private Optional<LabelledObject> nextObject;

    private record Video(
            long id, int width, int height, List<String> fileNames, String sourceVideo, List<Integer> frames) {}

    private record LabelledObject(long videoId, int categoryId, double score, RunLengths[] segmentations) {}

    /**
     * A segment as it stands in the file.
     *
     * @param files file of each of its frames, relative to the folder of all videos
     */
    record Entry(String videoId, List<String> files, Segment segment) {}

    /**
     * Opens the segments of an output folder.
     *
     * @param digest SHA-256 that the file must have
     * @throws FlowCutException of type BadInput when there are none, or others
     */
    SegmentFile(LabelFiles files, String folder, String digest) {
        this.folder = folder;
        String actual = files.digest(folder, FILE);
        if (!actual.equals(digest)) {
            throw FlowCutException.badInput(
                    folder,
                    FILE + " has the SHA-256 " + actual + ", but run.json beside it says " + digest + "; label again");
        }
        try {
            videos = YouTubeVisWriter.ELEMENTS.createParser(files.open(folder, FILE));
            objects = YouTubeVisWriter.ELEMENTS.createParser(files.open(folder, FILE));
            readClasses(files);
            enter(videos, "videos");
            enter(objects, "annotations");
            nextObject = next(objects, OBJECT);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private void readClasses(LabelFiles files) throws IOException {
        try (JsonParser parser = YouTubeVisWriter.ELEMENTS.createParser(files.open(folder, FILE))) {
            enter(parser, "categories");
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                VisFile.Category category = CATEGORY.readValue(parser);
                classes.put(category.id(), category.name());
            }
        }
    }

    /** The names of the classes, in the order of their numbers. */
    List<String> classes() {
        return List.copyOf(classes.values());
    }

    private static void enter(JsonParser parser, String array) throws IOException {
        parser.nextToken();
        while (!array.equals(parser.nextFieldName())) {
            parser.nextToken();
            parser.skipChildren();
        }
        parser.nextToken();
    }

    private static <T> Optional<T> next(JsonParser parser, ObjectReader reader) throws IOException {
        return parser.nextToken() == JsonToken.START_OBJECT ? Optional.of(reader.readValue(parser)) : Optional.empty();
    }

    /** The next segment; empty after the last. */
    Optional<Entry> next() {
        try {
            Optional<Video> next = next(videos, VIDEO);
            if (next.isEmpty()) {
                return Optional.empty();
            }
            Video video = next.get();
            List<Segment.SegmentObject> found = new ArrayList<>();
            while (nextObject.isPresent() && nextObject.get().videoId() == video.id()) {
                LabelledObject object = nextObject.get();
                List<Rle> masks = Arrays.stream(object.segmentations())
                        .map(mask -> Rle.parse(video.width(), video.height(), mask.counts()))
                        .toList();
                found.add(new Segment.SegmentObject(object.score(), masks, classes.get(object.categoryId())));
                nextObject = next(objects, OBJECT);
            }
            return Optional.of(new Entry(video.sourceVideo(), video.fileNames(), new Segment(video.frames(), found)));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private FlowCutException unreadable(IOException e) {
        return FlowCutException.badInput(folder, FILE + " cannot be read: " + e.getMessage());
    }

    @Override
    public void close() {
        try (videos) {
            objects.close();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }
}
