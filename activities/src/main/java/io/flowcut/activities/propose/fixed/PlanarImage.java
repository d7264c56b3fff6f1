package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Inpainting;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.track.Blob;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_core;

/** An image as its red, green and blue planes. */
record PlanarImage(List<Plane> planes) {
    static final int CHANNELS = 3;

    static PlanarImage of(RgbImage image, FrameSize size) {
        NativeLibraries.load();
        opencv_core.setNumThreads(1);
        byte[] pixels = PlaneFilter.pixels(image, size.width(), size.height());
        return of(channel -> {
            byte[] values = new byte[pixels.length / CHANNELS];
            for (int i = 0; i < values.length; i++) {
                values[i] = pixels[CHANNELS * i + channel];
            }
            return new Plane(size.width(), size.height(), values);
        });
    }

    static PlanarImage of(IntFunction<Plane> channels) {
        return new PlanarImage(IntStream.range(0, CHANNELS).mapToObj(channels).toList());
    }

    Plane plane(int channel) {
        return planes.get(channel);
    }

    /** Stands for the brightness. */
    Plane green() {
        return plane(1);
    }

    FrameSize size() {
        return new FrameSize(green().width(), green().height());
    }

    PlanarImage map(UnaryOperator<Plane> filter) {
        return of(channel -> filter.apply(plane(channel)));
    }

    /** @param mask covers the box; its pixels lie in the image */
    Blob blob(Plane mask, Box box) {
        return Blob.of(mask, box, planes);
    }

    /** The mean colour of a blob less that of this image at the same place. */
    double[] offset(Blob blob) {
        double[] offset = blob.meanColour();
        for (int channel = 0; channel < CHANNELS; channel++) {
            offset[channel] -= (double) blob.sum(plane(channel)) / blob.area();
        }
        return offset;
    }

    /** The length of a difference of colours. */
    static double length(double[] offset) {
        return Math.sqrt(Arrays.stream(offset).map(value -> value * value).sum());
    }

    /** Of each pixel its largest channel. */
    Plane max() {
        return plane(0).max(plane(1)).max(plane(2));
    }

    /** Of each pixel the largest difference of a channel. */
    Plane difference(PlanarImage other) {
        return of(channel -> plane(channel).difference(other.plane(channel))).max();
    }

    /** The same after smoothing both, in which their noise cancels. */
    Plane smoothDifference(PlanarImage other) {
        return map(Plane::smoothed).difference(other.map(Plane::smoothed));
    }

    /** The same with the pixels of another image inside a mask. */
    PlanarImage with(PlanarImage other, Plane mask) {
        return of(channel -> {
            byte[] values = plane(channel).values().clone();
            byte[] others = other.plane(channel).values();
            for (int i = 0; i < values.length; i++) {
                values[i] = mask.has(i) ? others[i] : values[i];
            }
            return new Plane(mask.width(), mask.height(), values);
        });
    }

    /** The same with a blend of the surroundings inside a mask. */
    PlanarImage inpainted(Plane mask) {
        byte[] pixels = new byte[CHANNELS * mask.values().length];
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = plane(i % CHANNELS).values()[i / CHANNELS];
        }
        Rle hidden = Rle.encode(new BinaryMask(mask.width(), mask.height(), mask.values()));
        return of(new Inpainting(hidden, size()).process(new RgbImage(mask.width(), mask.height(), pixels)), size());
    }
}
