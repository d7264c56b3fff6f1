package io.flowcut.activities.formats.labels;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.track.VideoTracks;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A task of CVAT, or one job of it, and what was drawn in it.
 *
 * @param names what its video may be called, the surest first: the name of its file, then that of the task; none for a job
 * @param exported whether CVAT wrote it, and not FlowCut
 * @param fingerprint that of the exported tracks; empty unless FlowCut wrote it, since CVAT drops it
 * @param shown the frames that it shows; empty where the file does not say, which stands for all
 * @param width of a frame; like the height, 0 where the file does not say
 */
public record CvatTask(
        List<String> names,
        boolean exported,
        String fingerprint,
        Optional<CvatFrames> shown,
        int width,
        int height,
        List<CvatTrack> tracks) {

    /**
     * @param group the number that FlowCut gave it, or that of parts that a person grouped; 0 for none
     * @param uploaded whether it is as it was uploaded; CVAT gives a track another source when a person edits it
     * @param shapes by frame; empty where the track is of a kind that cannot be read
     */
    public record CvatTrack(String label, int group, boolean uploaded, NavigableMap<Integer, CvatShape> shapes) {
        /** Takes the shape that an element is; returns whether it is one that covers an area. */
        boolean add(CvatElement element) {
            Optional<CvatShape> shape = CvatShape.read(element);
            shape.ifPresent(here -> shapes.put(element.whole("frame"), here));
            return shape.isPresent();
        }

        /** This track so many frames earlier, with each shape changed. */
        CvatTrack mapped(int earlier, UnaryOperator<CvatShape> change) {
            NavigableMap<Integer, CvatShape> others = new TreeMap<>();
            shapes.forEach((frame, shape) -> others.put(frame - earlier, change.apply(shape)));
            return new CvatTrack(label, group, uploaded, others);
        }

        /** Whether a shape of it is a polygon as FlowCut writes them, which nobody touched. */
        public boolean looksUntouched(CvatShape shape) {
            return uploaded
                    && shape.layer() == 0
                    && shape.area() instanceof CvatShape.Polygon polygon
                    && polygon.isOnHalfPixels();
        }
    }

    /** Whether it may have tracks that FlowCut wrote. */
    public boolean hasNumbers() {
        return tracks.stream().anyMatch(track -> track.group() > 0);
    }

    /** Whether its frames are those of a video, or a smaller or larger copy of them. */
    public boolean hasShapeOf(VideoTracks video) {
        return width == 0
                || ((long) width * height <= FrameSize.MOST_PIXELS
                        && new FrameSize(width, height).hasShapeOf(video.width(), video.height()));
    }

    /** The task in the pixels of a video whose shape it has. */
    public CvatTask at(VideoTracks video) {
        if (width == 0 || (width == video.width() && height == video.height())) {
            return this;
        }
        double x = (double) video.width() / width;
        double y = (double) video.height() / height;
        List<CvatTrack> scaled = tracks.stream()
                .map(track -> track.mapped(0, shape -> shape.scaled(x, y)))
                .toList();
        return new CvatTask(names, exported, fingerprint, shown, video.width(), video.height(), scaled);
    }

    public CvatFrames frames(VideoTracks video) {
        return shown.orElseGet(() -> new CvatFrames(0, 1, video.frames()));
    }

    /** What people call it. */
    @Override
    public String toString() {
        return names.isEmpty() ? "a job" : "\"" + names.getLast() + "\"";
    }
}
