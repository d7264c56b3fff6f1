package io.flowcut.activities.assembly;

import com.fasterxml.jackson.databind.MappingIterator;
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
import org.jspecify.annotations.Nullable;

/**
 * Reads segments.json of a labelling run, one segment at a time: the file lists all segments as "videos" and then their
 * objects as "annotations" in the same order, so two readers go through it side by side. Its digest is checked before, so
 * it is what {@code flowcut label} wrote. Not thread-safe.
 */
final class SegmentFile implements SegmentSource {
    private static final String FILE = OutputNames.SEGMENTS;

    private final LabelFiles files;
    private final String folder;
    private final MappingIterator<Video> videos;
    private final MappingIterator<LabelledObject> objects;
    private final Map<Integer, String> classes = new LinkedHashMap<>();
    private @Nullable LabelledObject nextObject;

    private record Video(
            long id, int width, int height, List<String> fileNames, String sourceVideo, List<Integer> frames) {}

    private record LabelledObject(long videoId, int categoryId, double score, RunLengths[] segmentations) {}

    /**
     * A segment as it stands in the file.
     *
     * @param files file of each of its frames, relative to the folder of all videos
     */
    record Entry(String videoId, List<String> files, Segment segment) {}

    /** @throws FlowCutException of type BadInput when the file is missing, or has another SHA-256 */
    SegmentFile(LabelFiles files, String folder, String digest) {
        this.files = files;
        this.folder = folder;
        String actual = files.digest(folder, FILE);
        if (!actual.equals(digest)) {
            String cause = " has the SHA-256 " + actual + ", but run.json beside it says " + digest + "; label again";
            throw FlowCutException.badInput(folder, FILE + cause);
        }
        try (MappingIterator<VisFile.Category> categories = elements("/categories", VisFile.Category.class)) {
            categories.readAll().forEach(category -> classes.put(category.id(), category.name()));
            videos = elements("/videos", Video.class);
            objects = elements("/annotations", LabelledObject.class);
            nextObject = objects.hasNextValue() ? objects.nextValue() : null;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private <T> MappingIterator<T> elements(String array, Class<T> type) throws IOException {
        return YouTubeVisWriter.ELEMENTS.readerFor(type).at(array).readValues(files.open(folder, FILE));
    }

    @Override
    public List<String> classes() {
        return List.copyOf(classes.values());
    }

    @Override
    public Optional<Entry> next() {
        try {
            if (!videos.hasNextValue()) {
                return Optional.empty();
            }
            Video video = videos.nextValue();
            List<Segment.SegmentObject> found = new ArrayList<>();
            while (nextObject != null && nextObject.videoId() == video.id()) {
                List<Rle> masks = Arrays.stream(nextObject.segmentations())
                        .map(mask -> Rle.parse(video.width(), video.height(), mask.counts()))
                        .toList();
                found.add(new Segment.SegmentObject(nextObject.score(), masks, classes.get(nextObject.categoryId())));
                nextObject = objects.hasNextValue() ? objects.nextValue() : null;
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
