package io.flowcut.activities.foreground;

import io.flowcut.activities.natives.NativeLibraries;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_dnn;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_dnn.Net;

/**
 * Decides of each pixel whether it is an object, by all {@link Cues} around it. The network is a small U-Net (Ronneberger, Fischer and
 * Brox, MICCAI 2015) that learned from clips which were put together of FlowCut's own labels, with shadows, reflections, dust and things
 * in front. Not thread-safe; native memory is held until {@link #close()}.
 */
public final class FusionNetwork implements AutoCloseable {
    /** The network halves a picture three times. */
    private static final int MULTIPLE = 8;

    private static final byte[] WEIGHTS = ShippedWeights.read("fusion.onnx");

    private static final ModelUse MODEL = new ModelUse("flowcut-fusion", Sha256.of(WEIGHTS), "OpenCV", "fp32", false);

    private final Net network;

    FusionNetwork() {
        NativeLibraries.load();
        // Frames are looked at side by side, and sums keep their order. The setting holds for the process.
        opencv_core.setNumThreads(1);
        try (BytePointer weights = new BytePointer(WEIGHTS)) {
            network = opencv_dnn.readNetFromONNX(weights, WEIGHTS.length);
        }
    }

    /** The weights, on whose digest depends what is found. */
    public static ModelUse model() {
        return MODEL;
    }

    /** How surely each pixel of a frame is an object, from 0 to 1. */
    float[] process(List<float[]> cues, int width, int height) {
        int across = (width + MULTIPLE - 1) / MULTIPLE * MULTIPLE;
        int down = (height + MULTIPLE - 1) / MULTIPLE * MULTIPLE;
        try (Mat shown = new Mat(new int[] {1, cues.size(), down, across}, opencv_core.CV_32F);
                FloatPointer planes = new FloatPointer(shown.data())) {
            for (int k = 0; k < cues.size(); k++) {
                planes.position((long) k * down * across).put(fitted(cues.get(k), width, height, across, down));
            }
            network.setInput(shown);
            float[] objects = new float[across * down];
            try (Mat answer = network.forward();
                    FloatPointer numbers = new FloatPointer(answer.data())) {
                numbers.get(objects);
            }
            return fitted(objects, across, down, width, height);
        }
    }

    /** The upper left part of a plane, or the plane with its last row and column repeated. */
    private static float[] fitted(float[] plane, int width, int height, int newWidth, int newHeight) {
        if (width == newWidth && height == newHeight) {
            return plane;
        }
        float[] fitted = new float[newWidth * newHeight];
        for (int y = 0, i = 0; y < newHeight; y++) {
            for (int x = 0; x < newWidth; x++) {
                fitted[i++] = plane[Math.min(y, height - 1) * width + Math.min(x, width - 1)];
            }
        }
        return fitted;
    }

    @Override
    public void close() {
        network.close();
    }
}
