package io.flowcut.activities.segment.crf;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.workflows.video.Box;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/** Measures the colours of masks in CIE Lab, as OpenCV puts it into bytes. */
public final class ColourMeter {
    private ColourMeter() {}

    /** Three bytes for each pixel of a box. */
    public static byte[] lab(RgbImage image, Box box) {
        try (Mat source = PlaneFilter.mat(image.cut(box).pixels(), box.width(), box.height(), 3);
                Mat target = new Mat()) {
            opencv_imgproc.cvtColor(source, target, opencv_imgproc.COLOR_RGB2Lab);
            return PlaneFilter.bytes(target);
        }
    }

    /** The colours of a mask of the image's size, which is not empty. */
    public static ColourHistogram process(RgbImage image, BinaryMask mask) {
        Box box = mask.box().orElseThrow();
        byte[] lab = lab(image, box);
        byte[] pixels = mask.cut(box).pixels();
        int[] counts = new int[ColourHistogram.BINS];
        for (int i = 0; i < pixels.length; i++) {
            if (pixels[i] != 0) {
                counts[ColourHistogram.bin(lab[3 * i] & 0xff, lab[3 * i + 1] & 0xff, lab[3 * i + 2] & 0xff)]++;
            }
        }
        return ColourHistogram.ofCounts(counts);
    }
}
