package io.flowcut.activities.select;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.image.FrameSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * Tells the motion of one sample from what its camera shows all the time, by the samples around it.
 *
 * <ul>
 *   <li><b>The same place:</b> leaves, flags and water. A cell of a fixed camera often moves, and has a colour of the background around it. A busy road
 *       often moves too, but its cars have other colours than the road.
 *   <li><b>The same texture:</b> rain, snow and mist. Many regions look alike, wherever they are. If they are blurred, a few are enough.
 *       Drops and flakes are brighter than what they hide, so sharp and dark regions are left alone: they are a shoal or a swarm.
 * </ul>
 */
final class UsualMotion {
    /** The samples on each side that are compared with a sample. */
    static final int AROUND = 30;

    /** An object takes about so many samples to pass, so these do not show what is usual. */
    private static final int PASSING = 3;

    /** A short video is taken to have so many samples, of which the missing ones are empty. */
    private static final int FEWEST = 15;

    /** The shares of the samples in which a cell moves, between which its motion becomes usual. */
    private static final double SOMETIMES = 0.05;

    private static final double OFTEN = 0.15;

    /** A region is divided only if this share of its motion is usual in its place. */
    private static final double MOSTLY = 0.5;

    /** The background is the median of about so many samples. A colour may differ from its range in the neighbouring cells by so many levels. */
    private static final int BACKGROUNDS = 15;

    private static final double TOLERANCE = 12;

    /** The {@linkplain MotionTexture#sharpness sharpness} up to which a region is blurred, and that from which it is sharp. */
    private static final double BLURRED = 0.3;

    private static final double SHARP = 0.48;

    /** The regions in a sample that look alike, from which a texture begins to be usual. At three times as many, it is usual. */
    private static final double ALIKE_IF_BLURRED = 0.2;

    private static final double ALIKE_IF_SHARP = 1.7;

    /** The number of alike regions from which a texture begins to be usual in a place that often moves, as water does where it glitters. One object that stays there reaches only a little more. */
    private static final double ALIKE_IN_PLACE = 0.6;

    /** The shares of their activity that a blurred region and a usual one keep. */
    private static final double KEPT_IF_BLURRED = 0.4;

    private static final double KEPT_IF_USUAL = 0.05;

    private final List<Seen> samples;
    private final int index;

    /** The samples that show what is usual in each place; none for a moving camera. */
    private final List<Seen> others = new ArrayList<>();

    /**
     * What is kept of a sample for the comparison with others.
     *
     * @param moving the cells of its regions
     * @param colours of its cells, as {@link FramePair#colours} has them
     * @param level the median of those, which stands for the light
     */
    record Seen(boolean fixedCamera, BitSet moving, float[] colours, double level, List<MotionTexture> textures) {
        static Seen of(MotionMap map, MotionTexture.Changes changes, float[] colours) {
            List<MotionRegion> regions = MotionRegion.of(map);
            BitSet moving = new BitSet();
            regions.forEach(region -> Arrays.stream(region.cells()).forEach(moving::set));
            double[] levels = new double[map.values().length];
            Arrays.setAll(levels, cell -> colours[3 * cell + 1]);
            List<MotionTexture> textures = regions.stream()
                    .filter(region -> region.motion() > 0)
                    .map(changes::of)
                    .toList();
            return new Seen(map.fixedCamera(), moving, colours, 1 + Median.of(levels), textures);
        }
    }

    /**
     * @param solid the share of its activity that a region keeps for its sharpness
     * @param unusual the share of that which it keeps, unless it looks like a known object
     */
    record Weighted(MotionRegion region, double solid, double unusual) {
        double activity() {
            return region.size() * solid * unusual;
        }
    }

    /** @param index of the sample that is judged; there are at most {@link #AROUND} on each side of it */
    UsualMotion(List<Seen> samples, int index) {
        this.samples = samples;
        this.index = index;
        for (int i = 0; samples.get(index).fixedCamera && i < samples.size(); i++) {
            if (Math.abs(i - index) > PASSING && samples.get(i).fixedCamera) {
                others.add(samples.get(i));
            }
        }
    }

    /** The regions of the sample that are large enough to make it active. The one that is most likely an object comes first. */
    List<Weighted> regions(MotionMap map, MotionTexture.Changes changes) {
        float[] inPlace = inUsualPlaces(map);
        for (MotionRegion region : MotionRegion.of(map)) {
            // An object that often returns to a place matches the background in parts, and must stay whole.
            if (Arrays.stream(region.cells()).mapToDouble(cell -> inPlace[cell]).sum() < MOSTLY * region.motion()) {
                Arrays.stream(region.cells()).forEach(cell -> inPlace[cell] = 0);
            }
        }
        float[] rest = map.values().clone();
        for (int i = 0; i < rest.length; i++) {
            rest[i] -= inPlace[i];
        }
        List<Weighted> all = new ArrayList<>();
        large(map, rest).forEach(region -> all.add(byTexture(region, changes.of(region))));
        large(map, inPlace).forEach(region -> all.add(new Weighted(region, 1, KEPT_IF_USUAL)));
        all.sort(Comparator.comparingDouble(Weighted::activity).reversed());
        return all;
    }

    private static List<MotionRegion> large(MotionMap map, float[] values) {
        return MotionRegion.of(new MotionMap(map.grid(), values, map.fixedCamera())).stream()
                .filter(region -> region.size() >= Scan.Sample.ACTIVE)
                .toList();
    }

    private Weighted byTexture(MotionRegion region, MotionTexture texture) {
        double always = 0;
        double now = 0;
        int near = 0;
        for (int i = 0; i < samples.size(); i++) {
            long alike = samples.get(i).textures.stream()
                    .filter(texture::isRepeatedBy)
                    .count();
            always += (double) alike / Math.max(FEWEST, samples.size());
            if (Math.abs(i - index) <= PASSING) {
                now += alike;
                near++;
            }
        }
        double sharp = Ramp.of(texture.sharpness(), BLURRED, SHARP);
        // A passing object is itself one region in each of the nearest samples.
        double alike = Math.max(always, now / near - 1) * (texture.isDark() ? 1 - sharp : 1);
        double ifSharp = ALIKE_IF_SHARP + (ALIKE_IN_PLACE - ALIKE_IF_SHARP) * region.mean(this::often);
        double least = ALIKE_IF_BLURRED * Math.pow(ifSharp / ALIKE_IF_BLURRED, sharp);
        return new Weighted(
                region,
                KEPT_IF_BLURRED + (1 - KEPT_IF_BLURRED) * sharp,
                1 - (1 - KEPT_IF_USUAL) * Ramp.of(alike, least, 3 * least));
    }

    /** How often a cell moves, from 0 where that is rare to 1 where it is usual. */
    private double often(int cell) {
        double moves = others.stream().filter(other -> other.moving.get(cell)).count();
        return Ramp.of(moves / Math.max(FEWEST, others.size()), SOMETIMES, OFTEN);
    }

    /** The part of a map's values that is usual in its place. */
    private float[] inUsualPlaces(MotionMap map) {
        float[] usual = new float[map.values().length];
        float[] background = new float[3 * usual.length];
        Arrays.fill(background, Float.NaN);
        for (int cell = 0; cell < usual.length; cell++) {
            double often = map.values()[cell] > 0 ? often(cell) : 0;
            if (often > 0) {
                double foreign = Ramp.of(departure(cell, map.grid(), background), TOLERANCE, 2 * TOLERANCE);
                usual[cell] = (float) (map.values()[cell] * often * (1 - foreign));
            }
        }
        return usual;
    }

    /**
     * The levels by which the colour of a cell is outside the range of the background in it and its neighbours.
     *
     * @param background is computed where it is needed, and NaN elsewhere
     */
    private double departure(int cell, FrameSize grid, float[] background) {
        int column = cell % grid.width();
        int row = cell / grid.width();
        double departure = 0;
        for (int k = 0; k < 3; k++) {
            double lowest = Double.MAX_VALUE;
            double highest = 0;
            for (int y = Math.max(0, row - 1); y < Math.min(grid.height(), row + 2); y++) {
                for (int x = Math.max(0, column - 1); x < Math.min(grid.width(), column + 2); x++) {
                    int at = 3 * (y * grid.width() + x) + k;
                    if (Float.isNaN(background[at])) {
                        background[at] = median(at);
                    }
                    lowest = Math.min(lowest, background[at]);
                    highest = Math.max(highest, background[at]);
                }
            }
            float own = samples.get(index).colours[3 * cell + k];
            departure = Math.max(departure, Math.max(lowest - own, own - highest));
        }
        return departure;
    }

    /** In the light of the sample that is judged. */
    private float median(int at) {
        double[] values = new double[Math.min(BACKGROUNDS, others.size())];
        for (int i = 0; i < values.length; i++) {
            Seen other = others.get(i * others.size() / values.length);
            values[i] = other.colours[at] * samples.get(index).level / other.level;
        }
        return (float) Median.of(values);
    }
}
