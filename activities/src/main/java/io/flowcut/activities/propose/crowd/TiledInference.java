package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.crowd.TileLayout.Tile;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Runs the instance network on the tiles of a frame, and keeps the best view of each instance. */
record TiledInference(InstanceNetwork network, FrameRunner runner, StepProgress progress) {
    /** Weaker instances continue no track. */
    static final double WEAKEST = 0.25;

    /** Share of an instance from which better ones suppress it. */
    private static final double COVERED = 0.4;

    /** The length along which a whole instance may touch the border of its tile, relative to the root of its area. */
    private static final double CONTACT = 0.4;

    private static final FrameObjectsCodec CODEC = new FrameObjectsCodec();

    /**
     * @param whole instances that a tile shows completely
     * @param truncated other ones, which go on beyond their tile
     */
    record Instances(List<FrameObject> whole, List<FrameObject> truncated) {}

    Instances process(RgbImage image, List<Tile> tiles) {

        List<FrameObject> whole = new ArrayList<>();
        List<FrameObject> truncated = new ArrayList<>();
        Iterator<Tile> next = tiles.iterator();
        Consumer<byte[]> keep = record -> {
            Box window = next.next().window();
            Rle inside = withoutBorder(window, image.width(), image.height());
            for (FrameObject one : CODEC.decode(record).objects()) {
                Rle mask = one.mask().placed(window.left(), window.top(), image.width(), image.height());
                long atBorder = mask.area() - Rle.intersection(mask, inside);
                (atBorder < CONTACT * Math.sqrt((double) mask.area()) ? whole : truncated).add(one.with(mask));
            }
        };
        progress.finished(0);
        if (!tiles.isEmpty()) {
            runner.runParts(
                    new TileStep(network, image, tiles),
                    tiles.size(),
                    progress.attempt(),
                    keep,
                    () -> progress.finished(0));
        }
        List<FrameObject> kept = distinct(whole, List.of());
        return new Instances(kept, distinct(truncated, kept));
    }

    /** Where a window ends with the frame, it cuts nothing off. */
    private static Rle withoutBorder(Box window, int width, int height) {
        Box inside = Box.between(
                window.left() + (window.left() > 0 ? 1 : 0),
                window.top() + (window.top() > 0 ? 1 : 0),
                window.right() - (window.right() < width ? 1 : 0),
                window.bottom() - (window.bottom() < height ? 1 : 0));
        return Rle.ofBox(inside, width, height);
    }

    /** Leaves out what is a part or a group of better instances. */
    private static List<FrameObject> distinct(List<FrameObject> instances, List<FrameObject> better) {
        List<FrameObject> kept = new ArrayList<>(better);
        instances.sort(Comparator.comparingDouble(FrameObject::score).reversed());
        for (FrameObject one : instances) {

            if (FrameCandidates.shared(one, kept) < COVERED * one.mask().area()) {
                kept.add(one);
            }
        }
        return kept.subList(better.size(), kept.size());
    }

    /** Tiles take the place of frames, so that several are computed at a time. */
    private record TileStep(InstanceNetwork network, RgbImage image, List<Tile> tiles) implements FrameStep<Tile> {
        @Override
        public Tile read(int index) {
            return tiles.get(index);
        }

        @Override
        public List<byte[]> compute(List<Tile> inputs) {
            return inputs.stream().map(this::detect).map(CODEC::encode).toList();
        }

        private FrameObjects detect(Tile tile) {
            RgbImage window = image.cut(tile.window());
            return new FrameObjects(
                    0, window.width(), window.height(), network.detect(window, tile.rows(), tile.columns(), WEAKEST));
        }

        /** The window, the owner of each of its pixels, and the network's buffers. */
        @Override
        public long bytes() {
            return 11
                            * tiles.stream()
                                    .mapToLong(tile -> tile.window().area())
                                    .max()
                                    .orElse(0)
                    + (64 << 20);
        }

        @Override
        public int place() {
            return 2;
        }

        @Override
        public String unit() {
            return "tiles";
        }

        @Override
        public void close() {}
    }
}
