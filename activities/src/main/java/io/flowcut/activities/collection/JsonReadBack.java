package io.flowcut.activities.collection;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads annotations.json and segments.json back. The first has the scores of single masks only in checked tracks and for a detector; the others get that of their track. */
final class JsonReadBack implements LabelReadBack {
    private final Location file;
    private final VisEntries annotations;
    private final VisEntries segments;
    private final List<String> classes;

    /** The videos that annotations.json has before the one that is asked for. Many have no segment, so that file cannot tell. */
    private final Set<String> passed = new HashSet<>();

    JsonReadBack(FileSystem files, Location folder) {
        file = folder.resolve(OutputNames.ANNOTATIONS);
        annotations = new VisEntries(files, file);
        segments = new VisEntries(files, folder.resolve(OutputNames.SEGMENTS));
        classes = annotations.classes();
    }

    @Override
    public List<String> classes() {
        return classes;
    }

    @Override
    public Labels of(SourceVideo video) {
        String id = video.videoId();
        List<VisEntries.Annotated> parts = annotations.of(id, other -> passes(other, id));
        List<String> names = parts.stream()
                .flatMap(part -> part.clip().fileNames().stream())
                .map(name -> Location.stem(name.substring(id.length() + 1)))
                .toList();
        if (!parts.isEmpty() && parts.get(0).clip().wholeLength() > 0) {
            VisEntries.Clip first = parts.get(0).clip();
            names = FrameNames.around(names, first.firstFrame(), first.wholeLength(), number -> number);
        }
        if (names.size() != video.frames()) {
            throw FlowCutException.badInput(file, "lacks frames of the video " + id + ", which run.json lists");
        }
        List<Segment> pairs = segments.of(id, passed::contains).stream()
                .map(pair -> segment(pair, video))
                .toList();
        return new Labels(names, tracks(parts, video), pairs);
    }

    private boolean passes(String other, String wanted) {
        if (other.equals(wanted)) {
            return false;
        }
        passed.add(other);
        return true;
    }

    /** A track that goes through several parts of a long video has an annotation in each. */
    private List<Track> tracks(List<VisEntries.Annotated> parts, SourceVideo video) {
        Map<Integer, VisEntries.Annotation> firsts = new TreeMap<>();
        ListMultimap<Integer, TrackMask> masks = ArrayListMultimap.create();
        for (VisEntries.Annotated part : parts) {
            for (VisEntries.Annotation piece : part.annotations()) {
                firsts.putIfAbsent(piece.trackId(), piece);
                masks.putAll(piece.trackId(), masks(piece, part.clip().firstFrame(), video));
            }
        }
        return firsts.values().stream()
                .filter(first -> masks.containsKey(first.trackId()))
                .map(first -> new Track(
                        first.trackId(),
                        first.score(),
                        masks.get(first.trackId()),
                        LabelReadBack.named(new TrackClass(className(first), first.classScore())),
                        first.parentTrackId()))
                .toList();
    }

    private static List<TrackMask> masks(VisEntries.Annotation piece, int firstFrame, SourceVideo video) {
        List<TrackMask> masks = new ArrayList<>();
        for (int i = 0; i < piece.segmentations().size(); i++) {
            YouTubeVisWriter.RunLengths mask = piece.segmentations().get(i);
            Double score =
                    piece.maskScores() == null ? null : piece.maskScores().get(i);
            if (mask != null) {
                TrackMask read =
                        new TrackMask(firstFrame + i, pixels(mask, video), score == null ? piece.score() : score);
                boolean filled =
                        piece.filledFrames() != null && piece.filledFrames().contains(i);
                masks.add(filled ? read.filledIn() : read);
            }
        }
        return masks;
    }

    private Segment segment(VisEntries.Annotated pair, SourceVideo video) {
        List<Segment.SegmentObject> objects = new ArrayList<>();
        for (VisEntries.Annotation object : pair.annotations()) {
            List<Rle> masks = object.segmentations().stream()
                    .map(mask -> pixels(mask, video))
                    .toList();
            objects.add(new Segment.SegmentObject(object.score(), masks, className(object)));
        }
        return new Segment(Objects.requireNonNull(pair.clip().frames()), objects);
    }

    private static Rle pixels(YouTubeVisWriter.@Nullable RunLengths mask, SourceVideo video) {
        return mask == null
                ? Rle.empty(video.width(), video.height())
                : Rle.parse(video.width(), video.height(), mask.counts());
    }

    private String className(VisEntries.Annotation annotation) {
        return classes.get(annotation.categoryId() - 1);
    }

    @Override
    public void close() {
        try (annotations) {
            segments.close();
        }
    }
}
