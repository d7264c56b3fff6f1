package io.flowcut.activities.video;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgcodecs;
import org.bytedeco.opencv.opencv_core.Mat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames of a folder are read as viewers show them. */
class FrameKindsTest {
    @TempDir
    Path folder;

    private final MemoryStore store = new MemoryStore();
    private final Storage storage = new LocalStorage(store);

    @ParameterizedTest
    @ValueSource(strings = {"tif", "tiff", "bmp", "webp"})
    void framesOfAllUsualKindsAreRead(String ending) throws IOException {
        for (int k = 0; k < 3; k++) {
            Path png = TestImages.write(TestImages.moving(80, 64, k, 3, 1), folder.resolve(k + ".png"));
            try (Mat image = opencv_imgcodecs.imread(png.toString())) {
                assertThat(opencv_imgcodecs.imwrite(
                                folder.resolve(k + "." + ending).toString(), image))
                        .isTrue();
            }
            Files.delete(png);
        }
        VideoInfo info = probe();
        assertThat(info.frames()).isEqualTo(3);
        assertThat(info.warnings()).isEmpty();
        assertThat(TestVideo.difference(read(info, 2), TestImages.moving(80, 64, 2, 3, 1)))
                .isLessThan(3);
    }

    /** The corners that a viewer shows of an image with the corners AB above CD. */
    @ParameterizedTest
    @CsvSource({
        "1, ABCD", "2, BADC", "3, DCBA", "4, CDAB", "5, ACBD", "6, CADB", "7, DBCA", "8, BDAC", "9, ABCD",
    })
    void framesStandAsTheirExifOrientationSays(int number, String corners) throws IOException {
        Path file = TestImages.write(TestImages.moving(96, 64, 0, 1, 1), folder.resolve("0.jpg"));
        VideoInfo plain = probe();
        List<Integer> stored = corners(read(plain, 0));
        Files.write(file, withOrientation(Files.readAllBytes(file), number));
        VideoInfo info = probe();
        boolean turned = number >= 5 && number <= 8;
        assertThat(info.width()).isEqualTo(turned ? 64 : 96);
        assertThat(info.height()).isEqualTo(turned ? 96 : 64);
        assertThat(corners(read(info, 0)))
                .isEqualTo(corners.chars()
                        .mapToObj(corner -> stored.get(corner - 'A'))
                        .toList());
    }

    @Test
    void labelsOfFramesThatWereReadAsStoredKeepTheirFrames() throws IOException {
        Path file = TestImages.write(TestImages.moving(96, 64, 0, 1, 1), folder.resolve("0.jpg"));
        Files.write(file, withOrientation(Files.readAllBytes(file), 6));
        VideoInfo turned = probe();
        VideoIndex.Folder index = StoredJson.read(store, turned.index(), VideoIndex.Folder.class);
        String before = new VideoIndex.Folder(index.files(), null).digest();
        assertThat(turned.digest()).isNotEqualTo(before);
        VideoInfo earlier = ReleasedReading.of(turned, before, 96, 64, store).orElseThrow();
        assertThat(read(earlier, 0).width()).isEqualTo(96);
        assertThat(ReleasedReading.of(turned, "of another file", 96, 64, store)).isEmpty();
    }

    @Test
    void aSeriesTakenWithTheCameraTurnedIsReadAsStored() throws IOException {
        for (int k = 0; k < 3; k++) {
            Path file = TestImages.write(TestImages.moving(96, 64, k, 1, 1), folder.resolve(k + ".jpg"));
            Files.write(file, withOrientation(Files.readAllBytes(file), k == 2 ? 6 : 1));
        }
        VideoInfo info = probe();
        assertThat(info.width()).isEqualTo(96);
        assertThat(info.warnings()).singleElement().asString().contains("different camera orientations");
        assertThat(read(info, 2).width()).isEqualTo(96);
    }

    @Test
    void theLevelsOfAThermalCameraAreSpreadTheSameForAllFrames() {
        // Levels from 30000 to 30300, a frame k that is warmer by 30 k, and a dead pixel.
        for (int k = 0; k < 3; k++) {
            BufferedImage thermal = new BufferedImage(100, 64, BufferedImage.TYPE_USHORT_GRAY);
            for (int y = 0; y < 64; y++) {
                for (int x = 0; x < 100; x++) {
                    thermal.getRaster().setSample(x, y, 0, x + y == 0 ? 0 : 30000 + 2 * x + 50 * k);
                }
            }
            TestImages.write(thermal, folder.resolve(k + ".png"));
        }
        VideoInfo info = probe();
        for (int k = 0; k < 3; k++) {
            byte[] pixels = read(info, k).pixels();
            for (int x = 1; x < 100; x += 7) {
                assertThat((double) (pixels[3 * x] & 0xff))
                        .as("frame %d, column %d", k, x)
                        .isCloseTo((2 * x + 50 * k) * 255 / 298.0, within(2.0));
            }
        }
    }

    @Test
    void imagesThatUseTheirSixteenBitsAreReadAsBefore() {
        BufferedImage deep = new BufferedImage(80, 64, BufferedImage.TYPE_USHORT_GRAY);
        for (int y = 0; y < 64; y++) {
            for (int x = 0; x < 80; x++) {
                deep.getRaster().setSample(x, y, 0, 10_000 + 250 * x);
            }
        }
        TestImages.write(deep, folder.resolve("0.png"));
        assertThat(read(probe(), 0).pixels()[3 * 40] & 0xff).isEqualTo(20_000 >> 8);
    }

    @Test
    void radiometricImagesAreRead() throws IOException {
        float[] kelvin = new float[80 * 64];
        for (int i = 0; i < kelvin.length; i++) {
            kelvin[i] = 290 + (i % 80) / 8f;
        }
        try (Mat image = new Mat(64, 80, opencv_core.CV_32FC1)) {
            new FloatPointer(image.data()).put(kelvin);
            assertThat(opencv_imgcodecs.imwrite(folder.resolve("0.tif").toString(), image))
                    .isTrue();
        }
        byte[] pixels = read(probe(), 0).pixels();
        assertThat(pixels[3 * 79] & 0xff).isEqualTo(255);
        assertThat(pixels[3 * 40] & 0xff).isBetween(125, 133);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10})
    void aJpegWithoutItsLastBytesIsReadWhole(int missing) throws IOException {
        Path file = TestImages.write(TestImages.moving(320, 240, 0, 1, 1), folder.resolve("0.jpg"));
        RgbImage whole = read(probe(), 0);
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - missing));
        VideoInfo info = probe();
        assertThat(info.warnings()).singleElement().asString().contains("one frame");
        assertThat(TestVideo.difference(read(info, 0), whole)).isLessThan(0.5);
    }

    @Test
    void aPngWithoutTheMarkAtItsEndIsReadWhole() throws IOException {
        Path file = TestImages.write(TestImages.moving(80, 64, 0, 1, 1), folder.resolve("0.png"));
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 5));
        assertThat(read(probe(), 0).pixels())
                .isEqualTo(TestImages.moving(80, 64, 0, 1, 1).pixels());
    }

    @ParameterizedTest
    @ValueSource(strings = {"jpg", "png"})
    void damagedFramesAreLeftOutAndNamed(String ending) throws IOException {
        for (int k = 0; k < 6; k++) {
            TestImages.write(TestImages.moving(320, 240, k, 1, 1), folder.resolve(k + "." + ending));
        }
        byte[] good = Files.readAllBytes(folder.resolve("1." + ending));
        Files.write(folder.resolve("1." + ending), Arrays.copyOf(good, good.length / 2));
        VideoInfo info = probe();
        assertThat(info.frames()).isEqualTo(5);
        assertThat(info.warnings()).singleElement().asString().contains("1." + ending, "truncated");
        assertThat(TestVideo.difference(read(info, 1), TestImages.moving(320, 240, 2, 1, 1)))
                .isLessThan(5);

        Files.write(folder.resolve("0." + ending), new byte[0]);
        Files.writeString(folder.resolve("3." + ending), "no image");
        Files.delete(folder.resolve("4." + ending));
        Files.createSymbolicLink(folder.resolve("4." + ending), folder.resolve("nowhere"));
        assertThat(probe().warnings())
                .singleElement()
                .asString()
                .contains("0." + ending + ", 1." + ending + ", 3." + ending + " and 1 more", "empty");
    }

    @Test
    void aFolderOfDamagedFramesAloneIsRefused() throws IOException {
        Files.write(folder.resolve("0.jpg"), new byte[0]);
        Files.write(folder.resolve("1.jpg"), new byte[] {1});
        badInput(this::probe, "0.jpg", "empty");
    }

    private VideoInfo probe() {
        return new VideoProber(storage)
                .probe(new VideoSource("clip", folder.toUri().toString(), Optional.empty()));
    }

    private RgbImage read(VideoInfo info, int frame) {
        try (FrameSource frames = VideoIndex.open(info, storage)) {
            return frames.read(frame);
        }
    }

    private static List<Integer> corners(RgbImage image) {
        int last = image.width() - 1;
        int below = image.height() - 1;
        BufferedImage shown = image.buffered();
        return Stream.of(shown.getRGB(0, 0), shown.getRGB(last, 0), shown.getRGB(0, below), shown.getRGB(last, below))
                .toList();
    }

    /** Puts EXIF data behind the start of a JPEG file: one entry, the orientation, with the bytes of a number in Intel order. */
    private static byte[] withOrientation(byte[] jpeg, int number) throws IOException {
        byte[] exif = {
            (byte) 0xff,
            (byte) 0xe1,
            0,
            34,
            'E',
            'x',
            'i',
            'f',
            0,
            0,
            'I',
            'I',
            42,
            0,
            8,
            0,
            0,
            0,
            1,
            0,
            0x12,
            1,
            3,
            0,
            1,
            0,
            0,
            0,
            (byte) number,
            0,
            0,
            0,
            0,
            0,
            0,
            0
        };
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(jpeg, 0, 2);
        out.write(exif);
        out.write(jpeg, 2, jpeg.length - 2);
        return out.toByteArray();
    }
}
