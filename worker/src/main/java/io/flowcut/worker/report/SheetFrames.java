package io.flowcut.worker.report;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.MaskOverlay;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.Box;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The frames of a video, of which some are added to the contact sheet as the reader passes them. To come back for these would decode
 * much of the video again.
 */
final class SheetFrames implements FrameSource {
    private final FrameSource frames;
    private final ContactSheet sheet;
    private final String videoId;
    private final MasksByFrame<Track> masks;
    private final Deque<Integer> waiting = new ArrayDeque<>();

    /**
     * @param frames stay open when this is closed
     * @param images the frames that the page shows, ascending. Any other frame might have to be decoded from the last key frame on
     * @param most so many of these are added, spread evenly
     */
    SheetFrames(FrameSource frames, ContactSheet sheet, VideoTracks tracks, List<Integer> images, int most) {
        this.frames = frames;
        this.sheet = sheet;
        videoId = tracks.videoId();
        masks = new MasksByFrame<>(tracks.tracks(), Track::masks);
        int count = Math.min(images.size(), most);
        for (int i = 0; i < count; i++) {
            waiting.add(images.get((2 * i + 1) * images.size() / (2 * count)));
        }
    }

    @Override
    public RgbImage read(int index) {
        addUpTo(index);
        return frames.read(index);
    }

    @Override
    public String name(int index) {
        return frames.name(index);
    }

    /** Adds the frames that the reader has not passed. */
    void finish() {
        addUpTo(Integer.MAX_VALUE);
    }

    private void addUpTo(int last) {
        while (!waiting.isEmpty() && waiting.element() <= last) {
            add(waiting.remove());
        }
    }

    private void add(int frame) {
        RgbImage image = frames.read(frame);
        MaskOverlay labels = new MaskOverlay(image.buffered());
        Map<Box, String> names = new LinkedHashMap<>();
        for (MasksByFrame.Seen<Track> seen : masks.at(frame)) {
            Track track = seen.track();
            Rle mask = seen.pixels().resized(image.width(), image.height());
            labels.add(track.id(), mask);
            if (mask.area() > 0) {
                names.put(mask.box(), track.named() == null ? "" : track.className());
            }
        }
        sheet.add(labels.paint(), videoId + ", frame " + frame, names);
    }
}
