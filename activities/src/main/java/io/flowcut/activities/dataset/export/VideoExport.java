package io.flowcut.activities.dataset.export;

import io.flowcut.activities.dataset.Lettering;
import io.flowcut.activities.dataset.MaskOverlay;
import io.flowcut.activities.dataset.OutputFolder;
import io.flowcut.activities.dataset.benchmark.LabelledDataset;
import io.flowcut.activities.dataset.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.storage.WorkFolder;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.nio.file.Path;
import java.util.List;

/** A video to look at: the frames with coloured masks and the numbers of their tracks. */
public final class VideoExport {
    private final DatasetPictures pictures;

    public VideoExport(DatasetPictures pictures) {
        this.pictures = pictures;
    }

    /** Writes a video as an MP4 file; returns how many objects it shows. */
    public long write(LabelledDataset dataset, LabelledVideo video, OutputFolder output, String file) {
        List<List<SeenObject>> seen = SeenObject.byFrame(dataset, video);
        try (WorkFolder work = new WorkFolder()) {
            Path mp4 = work.path().resolve("video.mp4");
            int[] labelled = dataset.labelledFrames(video);
            double share =
                    labelled.length < 2 ? 1 : (labelled.length - 1.0) / (labelled[labelled.length - 1] - labelled[0]);
            try (DatasetPictures.Frames frames = pictures.open(video);
                    Mp4Writer writer = new Mp4Writer(
                            mp4, video.width(), video.height(), share * frames.perSecond(), frames.pixelAspect())) {
                for (int frame : labelled) {
                    writer.add(paint(frames.read(frame), seen.get(frame)));
                }
            }
            output.copy(mp4, file);
        }
        return SeenObject.count(seen);
    }

    private static BufferedImage paint(BufferedImage frame, List<SeenObject> objects) {
        MaskOverlay overlay = new MaskOverlay(frame);
        objects.forEach(object -> overlay.add((int) object.track().id(), object.mask()));
        BufferedImage painted = overlay.paint();
        Graphics2D graphics = painted.createGraphics();
        Lettering letters = new Lettering(Math.max(9, painted.getHeight() / 32));
        int stroke = Math.max(1, letters.height() / 7);
        for (SeenObject object : objects) {
            // White with a dark line around, in the middle of the box of the mask.
            String number = Long.toString(object.track().id());
            int[] box = object.mask().boundingBox();
            int x = box[0] + (box[2] - letters.width(number)) / 2;
            int y = box[1] + (box[3] + letters.height()) / 2;
            letters.draw(graphics, number, x, y, 0, 4 * stroke);
            letters.draw(graphics, number, x, y, 0xffffff, stroke);
        }
        graphics.dispose();
        return painted;
    }
}
