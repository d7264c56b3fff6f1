package io.flowcut.activities.segment;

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

    private record Found(Box view, Box box, FrameObject object) {}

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

    /** The objects of all views on the grid of the image, each once, and the best first. */
    public List<FrameObject> detect(Function<RgbImage, List<FrameObject>> detector) {
        List<Found> all = new ArrayList<>();
        for (Box view : views) {
            for (FrameObject object : detector.apply(crop(view))) {
                Rle placed = object.mask().placed(view.left(), view.top(), image.width(), image.height());
                if (holds(view, placed.box())) {
                    all.add(new Found(view, placed.box(), object.with(placed)));
                }
            }
        }
        all.sort(Comparator.comparingDouble(found -> -found.object().score()));
        return Suppression.greedy(all, Tiles::isSame).map(Found::object).toList();
    }

    private static boolean isSame(Found one, Found other) {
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
        Box around = new Box(
                        box.left() - margin, box.top() - margin, box.width() + 2 * margin, box.height() + 2 * margin)
                .within(whole);
        return around.within(view).equals(around);
    }

    RgbImage crop(Box view) {
        return view.equals(whole) ? image : image.cut(view);
    }
}
