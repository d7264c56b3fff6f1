package io.flowcut.activities.segment;

import com.google.common.collect.Lists;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Suppression;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Shows a network the whole of an image and overlapping tiles of it, in which small objects are larger (Akyon et al. 2022, Slicing Aided Hyper
 * Inference).
 */
public final class Tiles {
    /** Share of a tile's side that it has in common with the next one. */
    private static final double OVERLAP = 0.2;

    /** Share of a tile's side within which an object touches its edge. */
    private static final double EDGE = 0.01;

    /** IoU of their boxes above which two views have found the same object. */
    private static final double SAME = 0.5;

    private final RgbImage image;
    private final Box whole;

    /** The whole image is the last. */
    private final List<Box> views = new ArrayList<>();

    private record TileDetection(Box view, Box box, FrameObject object) {}

    /** @param count tiles along each side; 1 for the whole image alone */
    public Tiles(RgbImage image, int count) {
        this.image = image;
        whole = new Box(0, 0, image.width(), image.height());
        double share = 1 / (count - OVERLAP * (count - 1));
        int width = (int) Math.ceil(share * image.width());
        int height = (int) Math.ceil(share * image.height());
        for (int i = 0; count > 1 && i < count * count; i++) {
            int left = i % count * (image.width() - width) / (count - 1);
            int top = i / count * (image.height() - height) / (count - 1);
            views.add(new Box(left, top, width, height));
        }
        views.add(whole);
    }

    /**
     * The objects of all views of each image, on the grid of the image, each once, and the best first.
     *
     * @param images of one size
     * @param detector takes images of one size: first all tiles, then the whole images
     */
    public static List<List<FrameObject>> detect(
            List<RgbImage> images, int count, Function<List<RgbImage>, List<List<FrameObject>>> detector) {
        if (count <= 1) {
            return detector.apply(images);
        }
        List<Tiles> all = images.stream().map(image -> new Tiles(image, count)).toList();
        int each = count * count;
        List<Integer> numbers = IntStream.range(0, each * images.size()).boxed().toList();
        // A tile is cut when its batch is run.
        List<List<FrameObject>> inTiles =
                detector.apply(Lists.transform(numbers, i -> all.get(i / each).tile(i % each)));
        List<List<FrameObject>> inWholes = detector.apply(images);
        return IntStream.range(0, images.size())
                .mapToObj(i -> all.get(i).merge(view -> view < each ? inTiles.get(i * each + view) : inWholes.get(i)))
                .toList();
    }

    private List<FrameObject> merge(IntFunction<List<FrameObject>> objects) {
        List<TileDetection> all = new ArrayList<>();
        for (int i = 0; i < views.size(); i++) {
            Box view = views.get(i);
            for (FrameObject object : objects.apply(i)) {
                Rle placed = object.mask().placed(view.left(), view.top(), image.width(), image.height());
                if (holds(view, placed.box())) {
                    all.add(new TileDetection(view, placed.box(), object.with(placed)));
                }
            }
        }
        all.sort(Comparator.comparingDouble(found -> -found.object().score()));
        return Suppression.greedy(all, Tiles::isSame).map(TileDetection::object).toList();
    }

    private static boolean isSame(TileDetection one, TileDetection other) {
        return !one.view().equals(other.view())
                && Objects.equals(one.object().category(), other.object().category())
                && one.box().iou(other.box()) > SAME;
    }

    /** The smallest view that shows all of a box. */
    public Box viewOf(Box box) {
        return views.stream().filter(view -> holds(view, box)).findFirst().orElse(whole);
    }

    /** An object at an inner edge of a tile may go on beyond it. */
    private boolean holds(Box view, Box box) {
        int margin = (int) Math.ceil(EDGE * Math.max(view.width(), view.height()));
        Box around = box.grown(margin, margin).within(whole);
        return around.within(view).equals(around);
    }

    private RgbImage tile(int index) {
        return image.cut(views.get(index));
    }
}
