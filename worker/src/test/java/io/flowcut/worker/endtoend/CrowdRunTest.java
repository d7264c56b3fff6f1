package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CrowdRunTest {
    private static final int WIDTH = 400;
    private static final int HEIGHT = 224;
    private static final int FRAMES = 11;
    private static final int SHRUNK = 3;
    private static final Walker HIKER = new Walker("hike/00030", new Box(450, 136, 145, 286), 36);
    /** The instance network may take a large rucksack for a further person. */
    private static final Walker WITHOUT_LUGGAGE = new Walker("lucia/00010", new Box(243, 100, 157, 340), 42);

    @TempDir
    Path folder;

    private static RgbImage davis(String kind, String file) {
        return TestImages.read(Golden.shared().resolve("data/davis/" + kind + "/480p/" + file));
    }

    /**
     * A person of DAVIS, in the frame that has this name.
     *
     * @param spacing the pixels between copies. In a denser crowd, the IoUs lie so close to 0.5 that a CPU's rounding decides
     */
    private record Walker(String frame, Box box, int spacing) {}

    /** Films copies of a walker who overlap and keep in step, with a camera that pans. Returns their masks in the last frame. */
    private List<Rle> film(Walker walker, int people) throws IOException {
        RgbImage ground = davis("JPEGImages", "hike/00030.jpg");
        RgbImage photo = davis("JPEGImages", walker.frame() + ".jpg");
        RgbImage outline = davis("Annotations", walker.frame() + ".png");
        Box box = walker.box();
        Path clip = Files.createDirectories(folder.resolve("crowd"));
        int[] owners = new int[WIDTH * HEIGHT];
        for (int frame = 0; frame < FRAMES; frame++) {
            byte[] rgb = ground.cut(new Box(2 * frame, 200, WIDTH, HEIGHT)).pixels();
            owners = new int[owners.length];
            for (int person = 0; person < people; person++) {
                int left = 50 + 3 * frame + walker.spacing() * (person % 6) + walker.spacing() / 2 * (person / 6);
                int top = 30 + 80 * (person / 6);
                for (int y = 0; y < box.height(); y += SHRUNK) {
                    for (int x = 0; x < box.width(); x += SHRUNK) {
                        int from = 3 * ((box.top() + y) * photo.width() + box.left() + x);
                        int to = (top + y / SHRUNK) * WIDTH + left + x / SHRUNK;
                        if (outline.pixels()[from] != 0) {
                            System.arraycopy(photo.pixels(), from, rgb, 3 * to, 3);
                            owners[to] = person + 1;
                        }
                    }
                }
            }
            TestImages.write(new RgbImage(WIDTH, HEIGHT, rgb), clip.resolve(FrameSource.numbered(frame) + ".png"));
        }
        int[] last = owners;
        return IntStream.rangeClosed(1, people)
                .mapToObj(person -> Rle.encode(
                        BinaryMask.where(WIDTH, HEIGHT, new Box(0, 0, WIDTH, HEIGHT), i -> last[i] == person)))
                .toList();
    }

    private Collection<Rle> label(String... settings) {
        List<String> options = new ArrayList<>();
        for (String setting : settings) {
            options.addAll(List.of("--set", setting));
        }
        Outputs.Run run = Outputs.label(folder.resolve("crowd"), folder.resolve("out"), options.toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return PalettePng.read(folder.resolve("out/masks/crowd/" + FrameSource.numbered(FRAMES - 1) + ".png"))
                .objects()
                .values();
    }

    @Test
    void aCrowdThatMotionTakesForOneObjectIsDivided() throws IOException {
        List<Rle> people = film(WITHOUT_LUGGAGE, 12);
        // The instance embeddings alone would tell the two rows apart.
        String byMotion = "instances.without=appearance";

        assertThat(label(byMotion, "instances.coarseOnly=true")).hasSize(1);
        Collection<Rle> masks = label(byMotion);
        assertThat(people)
                .filteredOn(person -> masks.stream().anyMatch(mask -> mask.iou(person) > 0.5))
                .hasSizeGreaterThanOrEqualTo(10);
    }

    @Test
    void forcedTiledInferenceDividesAGroupThatIsTooSmallForACrowd() throws IOException {
        List<Rle> people = film(HIKER, 3);
        String byMotion = "instances.without=appearance";

        assertThat(label(byMotion)).hasSize(1);
        Collection<Rle> masks = label(byMotion, "instances.alwaysTiled=true");
        assertThat(people).allMatch(person -> masks.stream().anyMatch(mask -> mask.iou(person) > 0.5));
    }

    @Test
    void forcedTiledInferenceLeavesASingleObjectAsItIs() throws IOException {
        film(WITHOUT_LUGGAGE, 1);

        assertThat(label("instances.alwaysTiled=true"))
                .isNotEmpty()
                .containsExactlyElementsOf(label("instances.coarseOnly=true"));
    }

    @Test
    void aPersonOfThirtyPixelsIsFoundInFullHdBeforeACameraThatPans() throws IOException {
        NativeLibraries.load();
        RgbImage photo = davis("JPEGImages", "hike/00030.jpg");
        Box hiker = HIKER.box();
        RgbImage person = photo.cut(hiker).resized(15, 30);
        RgbImage outline = davis("Annotations", "hike/00030.png").cut(hiker).resized(15, 30);
        RgbImage ground = photo.cut(new Box(0, 200, 420, 227)).resized(2000, 1080);
        Path clip = Files.createDirectories(folder.resolve("crowd"));
        IntFunction<Box> place = frame -> new Box(900 + 3 * frame, 500, 15, 30);
        for (int frame = 0; frame < FRAMES; frame++) {
            RgbImage image = ground.cut(new Box(4 * frame, 0, 1920, 1080));
            Box box = place.apply(frame);
            for (int i = 0; i < box.area(); i++) {
                if ((outline.pixels()[3 * i] & 0xff) > 64) {
                    int to = (box.top() + i / box.width()) * image.width() + box.left() + i % box.width();
                    System.arraycopy(person.pixels(), 3 * i, image.pixels(), 3 * to, 3);
                }
            }
            TestImages.write(image, clip.resolve(FrameSource.numbered(frame) + ".png"));
        }

        assertThat(label("fixed.camera=never"))
                .singleElement()
                .matches(mask -> mask.box().iou(place.apply(FRAMES - 1)) > 0.4);
    }
}
