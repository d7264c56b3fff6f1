package io.flowcut.activities.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.natives.NativeLibraries;
import java.util.HexFormat;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgcodecs;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Scalar;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OversizedImageTest {
    private static byte[] encoded(String ending, int width, int height) {
        NativeLibraries.load();
        try (Mat image = new Mat(height, width, opencv_core.CV_8UC3, Scalar.WHITE);
                BytePointer file = new BytePointer()) {
            assertThat(opencv_imgcodecs.imencode(ending, image, file)).isTrue();
            byte[] bytes = new byte[(int) file.limit()];
            file.get(bytes);
            return bytes;
        }
    }

    private static void assertRefused(byte[] image, String size) {
        String message = "big: " + size + " is too large";
        ImageDecoder decoder = new ImageDecoder();
        assertThatThrownBy(() -> decoder.look("big", image, new LevelRange())).hasMessageContaining(message);
        assertThatThrownBy(() -> decoder.opaque("big", image)).hasMessageContaining(message);
        assertThatThrownBy(() -> MaskImage.decode("big", image)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {".png", ".jpg", ".bmp", ".tif", ".gif", ".ppm", ".hdr"})
    void everyFormatIsRefusedBeyondTheLongestSide(String ending) {
        assertRefused(encoded(ending, 16385, 32), "16385x32");
        assertThat(MaskImage.decode("small", encoded(ending, 40, 32)).area()).isEqualTo(40 * 32);
    }

    /** These files end after their headers, so no decoder could have found the size. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2000000000000000" + "9d012a803e983a0000",
                "4c000000002f7ffea50e000000000000ff",
                "580a000000000000007f3e00973a000000"
            })
    void theThreeKindsOfWebpAreRefusedByTheirHeaders(String chunk) {
        assertRefused(HexFormat.of().parseHex("524946460000000057454250565038" + chunk), "16000x15000");
    }
}
