package io.flowcut.activities.video.decode;

import java.nio.ShortBuffer;
import java.util.Optional;
import java.util.function.DoubleUnaryOperator;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.global.avutil;

/**
 * Shows HDR frames on an ordinary screen, after ITU-R BT.2100 and BT.2408: diffuse white, 203 cd/m², becomes nearly white, brighter
 * highlights are compressed, and the colours of BT.2020 become those of BT.709. The curve is the same for all frames, or it would
 * look like motion. FFmpeg's scaler can do this too, but takes seconds to set up for each decoder, and gives dim frames.
 */
public enum ToneMap {
    /** SMPTE ST 2084. */
    PQ(signal -> {
        double power = Math.pow(signal, 1 / 78.84375);
        return 10000 * Math.pow(Math.max(0, power - 0.8359375) / (18.8515625 - 18.6875 * power), 1 / 0.1593017578125);
    }),

    /** Hybrid log-gamma, on a display of 1000 cd/m². */
    HLG(signal -> {
        double scene =
                signal <= 0.5 ? signal * signal / 3 : (Math.exp((signal - 0.55991073) / 0.17883277) + 0.28466892) / 12;
        return 1000 * Math.pow(scene, 1.2);
    });

    private static final double WHITE = 203;

    /** Light, as a share of white, from which highlights are compressed. */
    private static final float KNEE = 0.7f;

    private static final int LEVELS = 1 << 12;
    private static final float[] TO_BT709 = {
        1.6605f, -0.5876f, -0.0728f, -0.1246f, 1.1329f, -0.0083f, -0.0182f, -0.1006f, 1.1187f
    };

    /** The level that shows some light, by the root of that light, so that dark levels are as fine as bright ones. */
    private static final byte[] ENCODED = new byte[LEVELS + 1];

    static {
        for (int i = 0; i <= LEVELS; i++) {
            ENCODED[i] = (byte) Math.round(255 * Math.pow((double) i / LEVELS, 2 / 2.4));
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // written once, in the constructor
    private final float[] light = new float[LEVELS];

    ToneMap(DoubleUnaryOperator candelas) {
        for (int i = 0; i < LEVELS; i++) {
            light[i] = (float) (candelas.applyAsDouble(i / (LEVELS - 1.0)) / WHITE);
        }
    }

    /** Empty for a frame that is not HDR. */
    public static Optional<ToneMap> of(AVFrame frame) {
        return switch (frame.color_trc()) {
            case avutil.AVCOL_TRC_SMPTE2084 -> Optional.of(PQ);
            case avutil.AVCOL_TRC_ARIB_STD_B67 -> Optional.of(HLG);
            default -> Optional.empty();
        };
    }

    /**
     * Converts a row of pixels with 16 bits a colour to 8 bits.
     *
     * @param wide whether the colours are those of BT.2020
     */
    void process(ShortBuffer row, boolean wide, byte[] pixels, int at) {
        float[] m = TO_BT709;
        for (int i = at; row.hasRemaining(); i += 3) {
            float r = light[(row.get() & 0xffff) >> 4];
            float g = light[(row.get() & 0xffff) >> 4];
            float b = light[(row.get() & 0xffff) >> 4];
            float red = wide ? m[0] * r + m[1] * g + m[2] * b : r;
            float green = wide ? m[3] * r + m[4] * g + m[5] * b : g;
            float blue = wide ? m[6] * r + m[7] * g + m[8] * b : b;
            // All three are scaled alike, which keeps the hue.
            float most = Math.max(red, Math.max(green, blue));
            float scale = most <= KNEE ? 1 : (1 - (1 - KNEE) * (1 - KNEE) / (most + 1 - 2 * KNEE)) / most;
            pixels[i] = encoded(red * scale);
            pixels[i + 1] = encoded(green * scale);
            pixels[i + 2] = encoded(blue * scale);
        }
    }

    private static byte encoded(float light) {
        return ENCODED[(int) (Math.sqrt(Math.max(0, light)) * LEVELS)];
    }
}
