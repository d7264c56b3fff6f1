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
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;

/** An image as its red, green and blue planes, or as one plane if it is grey. */
record PlanarImage(List<Plane> planes) {
    private static final int CHANNELS = 3;

    /** Channels that differ by less show a grey image. */
    private static final int GREY = 12;

    /** @param grey whether the green channel stands for all */
    static PlanarImage of(RgbImage image, FrameSize size, boolean grey) {
        loadOpenCv();
        List<Plane> planes = new ArrayList<>();
        try (Mat colours = PlaneFilter.image(image, size.width(), size.height());
                Mat plane = new Mat()) {
            for (int channel : grey ? List.of(1) : List.of(0, 1, 2)) {
                opencv_core.extractChannel(colours, plane, channel);
                planes.add(Plane.of(plane));
            }
        }
        return new PlanarImage(planes);
    }

    /** A frame of a video, of which only the channels that are needed are read. */
    static PlanarImage of(FrameSource frames, int index, FrameSize size, boolean grey) {
        loadOpenCv();
        return grey ? new PlanarImage(List.of(frames.green(index).reduced(size))) : of(frames.read(index), size, grey);
    }

    private static void loadOpenCv() {
        NativeLibraries.load();
        opencv_core.setNumThreads(1);
    }

    /** An image with as many channels as this one. */
    PlanarImage byChannel(IntFunction<Plane> planeOf) {
        return new PlanarImage(IntStream.range(0, channels()).mapToObj(planeOf).toList());
    }

    int channels() {
        return planes.size();
    }

    Plane plane(int channel) {
        return planes.get(channel);
    }

    /** Stands for the brightness. */
    Plane green() {
        return plane(channels() / 2);
    }

    PlanarImage asGrey() {
        return new PlanarImage(List.of(green()));
    }

    /** Whether no pixel has a colour. */
    boolean looksGrey() {
        return map(green()::difference).max().smoothed().largest() < GREY;
    }

    FrameSize size() {
        return new FrameSize(green().width(), green().height());
    }

    PlanarImage map(UnaryOperator<Plane> filter) {
        return byChannel(channel -> filter.apply(plane(channel)));
    }

    /** @param mask covers the box; its pixels lie in the image */
    Blob blob(Plane mask, Box box) {
        return Blob.of(mask, box, channels() == 1 ? Collections.nCopies(CHANNELS, green()) : planes);
    }

    /** The mean colour of a blob less that of this image at the same place. */
    double[] offset(Blob blob) {
        double[] offset = Arrays.copyOf(blob.meanColour(), channels());
        for (int channel = 0; channel < offset.length; channel++) {
            offset[channel] -= (double) blob.sum(plane(channel)) / blob.area();
        }
        return offset;
    }

    /** The root mean square of a difference of colours. */
    static double length(double[] offset) {
        return Math.sqrt(Arrays.stream(offset).map(value -> value * value).sum() / offset.length);
    }

    /** Of each pixel its largest channel. */
    Plane max() {
        return planes.stream().reduce(Plane::max).orElseThrow();
    }

    /** Of each pixel the largest difference of a channel. */
    Plane difference(PlanarImage other) {
        return byChannel(channel -> plane(channel).difference(other.plane(channel)))
                .max();
    }

    /** The difference of each pixel after smoothing both images, in which their noise cancels. */
    Plane smoothDifference(PlanarImage other) {
        return map(Plane::smoothed).difference(other.map(Plane::smoothed));
    }

    /** The height of the edges at each pixel. */
    Plane edges() {
        return map(plane -> plane.smoothed().edges(1)).max();
    }

    /** This image with the pixels of another image inside a mask. */
    PlanarImage with(PlanarImage other, Plane mask) {
        return byChannel(channel -> plane(channel).with(other.plane(channel), mask));
    }

    /** This image with a blend of the surroundings inside a mask. */
    PlanarImage inpainted(Plane mask) {
        byte[] pixels = new byte[CHANNELS * mask.values().length];
        for (int channel = 0; channel < CHANNELS; channel++) {
            byte[] values = plane(channel % channels()).values();
            for (int i = 0; i < values.length; i++) {
                pixels[CHANNELS * i + channel] = values[i];
            }
        }
        Rle hidden = Rle.encode(new BinaryMask(mask.width(), mask.height(), mask.values()));
        RgbImage blend = new Inpainting(hidden, size()).process(new RgbImage(mask.width(), mask.height(), pixels));
        return of(blend, size(), channels() == 1);
    }
}
