package io.flowcut.activities.outline;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.Way;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.video.PlaneFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The outlines of a frame, by all that was drawn in it and in the frames around it. Each drawing counts as far as the flow to its frame
 * is trusted; where none does, the frame's own mask stays. So outlines are steady, and a wrong answer is outvoted. Not thread-safe.
 */
final class Vote {
    /** What the frame's own mask adds to the logits inside, and takes away outside. SAM leaves out more than it adds wrongly. */
    private static final float INSIDE = 0.75f;

    private static final float OUTSIDE = 0.05f;
    /** What a drawing counts where the flow is not trusted at all: enough to keep out what SAM surely refused, such as smoke. */
    private static final float LEAST_TRUST = 0.1f;
    /** Share of the smaller of two masks that they have in common when they show one object. */
    private static final double SAME = 0.5;
    /** IoU of two outlines from which their masks were pieces of one object. */
    private static final double ONE_OBJECT = 0.7;
    /** Share of an outline below which a piece of it, or a hole in it, is noise. */
    private static final double SPECK = 0.005;

    private final List<Rle> masks;
    private final int width;
    private final int height;
    /** For each mask, what frames say of it. */
    private final List<List<Voice>> voices = new ArrayList<>();

    /** What was drawn of an object in one frame, perhaps in pieces. */
    private record Voice(List<Drawn> pieces, Walker walker, float weight) {
        float at(int x, int y) {
            walker.from(x, y);
            float most = -Drawn.SUREST;
            for (Drawn piece : pieces) {
                most = Math.max(most, piece.at(walker.x, walker.y));
            }
            return weight * most * Math.max(most < 0 ? LEAST_TRUST : 0, walker.trust);
        }
    }

    /** Follows pixels of the frame along a way, whatever the size of its flow. */
    private final class Walker {
        private final Way way;
        private final BilinearSampler place;
        private final float across;
        private final float down;
        private float x;
        private float y;
        private float trust;

        Walker(Way way) {
            this.way = way;
            FlowField flow = way.flow();
            place = new BilinearSampler(flow.width(), flow.height());
            across = (float) flow.width() / width;
            down = (float) flow.height() / height;
        }

        void from(int column, int row) {
            place.moveTo((column + 0.5f) * across - 0.5f, (row + 0.5f) * down - 0.5f);
            x = Math.max(0, Math.min(width - 1, column + place.value(way.flow().vectors(), 2, 0) / across));
            y = Math.max(0, Math.min(height - 1, row + place.value(way.flow().vectors(), 2, 1) / down));
            trust = place.value(way.trust(), 1, 0);
        }
    }

    /** @param masks of the frame, at least one, none empty, the most important first */
    Vote(List<Rle> masks) {
        this.masks = masks;
        width = masks.get(0).width();
        height = masks.get(0).height();
        masks.forEach(mask -> voices.add(new ArrayList<>()));
    }

    /**
     * Takes what was drawn in a frame. Each drawing speaks for the mask here that has most of the one it was drawn for.
     *
     * @param way from this frame to that one
     */
    void add(List<Drawn> drawings, Way way, float weight) {
        Walker walker = new Walker(way);
        int[][] shared = shared(drawings, walker);
        List<List<Drawn>> pieces = new ArrayList<>();
        masks.forEach(mask -> pieces.add(new ArrayList<>()));
        for (int k = 0; k < drawings.size(); k++) {
            int best = 0;
            for (int i = 1; i < masks.size(); i++) {
                best = shared[i][k] > shared[best][k] ? i : best;
            }
            long smaller =
                    Math.min(masks.get(best).area(), drawings.get(k).mask().area());
            if (shared[best][k] >= SAME * smaller) {
                pieces.get(best).add(drawings.get(k));
            }
        }
        for (int i = 0; i < masks.size(); i++) {
            // A small piece says nothing of the rest of a mask.
            if (!pieces.get(i).isEmpty()
                    && Arrays.stream(shared[i]).sum() >= SAME * masks.get(i).area()) {
                voices.get(i).add(new Voice(pieces.get(i), walker, weight));
            }
        }
    }

    /** The pixels of each mask that lead into the mask of each drawing. */
    private int[][] shared(List<Drawn> drawings, Walker walker) {
        int[] there = new int[width * height];
        for (int k = 0; k < drawings.size(); k++) {
            int number = k + 1;
            drawings.get(k).mask().forEachPixel(pixel -> there[pixel] = number);
        }
        int[][] shared = new int[masks.size()][drawings.size()];
        for (int i = 0; i < shared.length; i++) {
            int[] counts = shared[i];
            masks.get(i).forEachPixel(pixel -> {
                walker.from(pixel % width, pixel / width);
                int number = there[Math.round(walker.y) * width + Math.round(walker.x)];
                if (number > 0) {
                    counts[number - 1]++;
                }
            });
        }
        return shared;
    }

    /** What becomes of each mask. A pixel belongs to the surest; of the pieces of one object, the first gets all. */
    List<Rle> finish() {
        int[] owners = new int[width * height];
        float[] surest = new float[owners.length];
        List<Rle> outlines = new ArrayList<>();
        // By owner, from 1: the mask that gets its pixels.
        int[] objects = new int[masks.size() + 1];
        objects[0] = -1;
        for (int i = 0; i < masks.size(); i++) {
            outlines.add(claim(i, owners, surest));
            objects[i + 1] = i;
            for (int other = i - 1; other >= 0; other--) {
                if (outlines.get(other).iou(outlines.get(i)) >= ONE_OBJECT) {
                    objects[i + 1] = objects[other + 1];
                }
            }
        }
        List<Rle> result = new ArrayList<>();
        BinaryMask mask = BinaryMask.empty(width, height);
        for (int i = 0; i < masks.size(); i++) {
            for (int pixel = 0; pixel < owners.length; pixel++) {
                mask.pixels()[pixel] = (byte) (objects[owners[pixel]] == i ? 1 : 0);
            }
            tidy(mask, i + 1, owners);
            result.add(Rle.encode(mask));
        }
        return result;
    }

    /** Takes specks from a mask, and gives it the pinholes that nobody owns: both are left where the vote was close. */
    private void tidy(BinaryMask mask, int owner, int[] owners) {
        double small = SPECK * mask.area();
        byte[] pixels = mask.pixels();
        BinaryMask holes = new BinaryMask(width, height, pixels.clone());
        holes.fillHoles();
        for (int pixel = 0; pixel < owners.length; pixel++) {
            holes.pixels()[pixel] &= (byte) (owners[pixel] == 0 ? 1 : 0);
        }
        forSmallRegions(holes, small, pixel -> {
            pixels[pixel] = 1;
            owners[pixel] = owner;
        });
        forSmallRegions(mask, small, pixel -> pixels[pixel] = 0);
    }

    private void forSmallRegions(BinaryMask mask, double small, IntConsumer visitor) {
        mask.box().ifPresent(box -> {
            try (PlaneFilter filter = new PlaneFilter()) {
                int[] regions = filter.regions(mask.cut(box).pixels(), box.width(), box.height());
                int[] areas = new int[regions.length + 1];
                for (int region : regions) {
                    areas[region]++;
                }
                for (int i = 0; i < regions.length; i++) {
                    if (regions[i] > 0 && areas[regions[i]] < small) {
                        visitor.accept((box.top() + i / box.width()) * width + box.left() + i % box.width());
                    }
                }
            }
        });
    }

    /** Gives a mask the pixels that it is surer of than those before; returns all that it would have alone. */
    private Rle claim(int number, int[] owners, float[] surest) {
        BinaryMask mask = masks.get(number).decode();
        Box box = View.around(masks.get(number));
        for (Voice voice : voices.get(number)) {
            for (Drawn piece : voice.pieces()) {
                box = box.with(piece.view());
            }
        }
        for (int y = box.top(); y < box.bottom(); y++) {
            for (int x = box.left(), pixel = y * width + x; x < box.right(); x++, pixel++) {
                float sum = mask.pixels()[pixel] != 0 ? INSIDE : -OUTSIDE;
                for (Voice voice : voices.get(number)) {
                    sum += voice.at(x, y);
                }
                mask.pixels()[pixel] = (byte) (sum > 0 ? 1 : 0);
                if (sum > surest[pixel]) {
                    surest[pixel] = sum;
                    owners[pixel] = number + 1;
                }
            }
        }
        return Rle.encode(mask);
    }
}
