package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.SeenObjects.SeenObject;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.output.Lettering;
import io.flowcut.activities.output.MaskOverlay;
import io.flowcut.activities.output.OutputFolder;
import java.awt.image.BufferedImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.bytedeco.opencv.opencv_core.Mat;

/** A video to look at: the frames with coloured masks and the numbers and classes of their tracks. */
final class VideoExport {
    private VideoExport() {}

    static long write(Export export) {
        return export.images()
                .with(images -> export.inParallel(pipeline -> export.toFileForEachVideo(
                        ".mp4", (video, folder, file) -> write(export, images, pipeline, video, folder, file))));
    }

    private static long write(
            Export export,
            DatasetImages images,
            FramePipeline pipeline,
            LabelledVideo video,
            OutputFolder output,
            String file) {
        LabelledDataset dataset = export.dataset();
        SeenObjects seen = new SeenObjects(dataset, video);
        Map<Integer, String> classes = dataset.classNames();
        try (WorkFolder work = new WorkFolder()) {
            Path mp4 = work.path().resolve("video.mp4");
            int[] labelled = dataset.labelledFrames(video);
            try (DatasetImages.Frames frames = images.open(video);
                    Mp4Writer writer = frames.mp4(mp4, video, new FrameRates(export, images).played(video))) {
                for (int frame : labelled) {
                    Supplier<RgbImage> image = frames.read(frame);
                    pipeline.add(
                            video,
                            () -> writer.planes(
                                    paint(image.get().resized(video.width(), video.height()), seen.in(frame), classes)),
                            writer::add,
                            Mat::close);
                }
                pipeline.finish();
            }
            output.copy(Location.of(mp4), file);
        }
        return seen.count();
    }

    private static RgbImage paint(RgbImage frame, List<SeenObject> objects, Map<Integer, String> classes) {
        MaskOverlay overlay = MaskOverlay.inPlace(frame);
        objects.forEach(object -> overlay.add((int) object.track().id(), object.mask()));
        BufferedImage painted = overlay.paint();
        Lettering letters = new Lettering(Math.max(9, painted.getHeight() / 32));
        for (SeenObject object : objects) {
            String text = object.track().id() + " "
                    + classes.getOrDefault(object.track().category(), "");
            letters.label(painted, text.strip(), object.mask().box());
        }
        return frame;
    }
}
