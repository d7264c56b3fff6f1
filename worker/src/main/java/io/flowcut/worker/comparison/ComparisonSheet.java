package io.flowcut.worker.comparison;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.FramesOrGrey;
import io.flowcut.activities.output.MaskOverlay;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.video.VideoInfo;
import java.awt.image.BufferedImage;
import java.util.List;

/** An image of some videos: the middle frame of each with the first labels, and beside it with those of the model. */
final class ComparisonSheet {

    private static final int MOST = 8;
    private static final int SIDE = 480;

    private final ContactSheet sheet = new ContactSheet(2, SIDE, 3 * SIDE / 4);
    private final Storage storage;
    private int shown;

    ComparisonSheet(Storage storage) {
        this.storage = storage;
    }

    /** The first few are taken. */
    void offer(VideoInfo video, List<Track> before, List<Track> after) {
        if (shown++ >= MOST) {
            return;
        }
        int frame = video.labelled().frame(video.labelled().count() / 2);
        String caption = video.source().videoId() + ", frame " + frame;
        try (FrameSource frames =
                new FramesOrGrey(video, SIDE, () -> VideoIndex.open(video, storage, SIDE), () -> {})) {
            RgbImage image = frames.read(frame);
            sheet.add(overlay(image, before, frame), caption + ": labels");
            sheet.add(overlay(image, after, frame), caption + ": model");
        }
    }

    private static BufferedImage overlay(RgbImage image, List<Track> tracks, int frame) {
        MaskOverlay overlay = new MaskOverlay(image.buffered());
        for (Track track : tracks) {
            TrackMask.at(track.masks(), frame)
                    .ifPresent(mask -> overlay.add(track.id(), mask.mask().resized(image.width(), image.height())));
        }
        return overlay.paint();
    }

    byte[] png() {
        return sheet.png();
    }
}
