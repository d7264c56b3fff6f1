package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.foreground.MotionEvidence.Evidence;
import io.flowcut.activities.propose.motion.InstanceVote.Instance;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Divides the foreground of a shot into the masks of instances: points are tracked, the {@link InstanceVote} clusters them, and each pixel goes
 * to the cluster that has most points around it.
 *
 * @param flows of each frame of the shot, on the coarse grid
 */
record InstanceMasks(int rows, int columns, List<FlowPair> flows, InstancesConfig config) {
    /** Values above this are foreground. */
    private static final float FOREGROUND = 0.5f;
    /** Share of the grid below which a mask is noise. */
    private static final double SMALLEST = 0.0005;
    /** Cells of the flow up to which a point claims pixels. */
    private static final double REACH = 4.5;
    /** Frames from which a point claims in full. */
    private static final int RELIABLE = 8;
    /** How a claim grows with the size of its cluster, so that a speck of points takes no piece out of an object. */
    private static final double SIZE_POWER = 0.3;
    /** Share of its score that a mask loses which stands still while another one moves. */
    private static final double STILL = 0.25;
    /** Share of its score that a mask loses when no run of the vote agrees with its instance. */
    private static final double DISPUTED = 0.25;
    /** Cells a frame against the camera from which an instance counts as moving; noise and swaying stay below. */
    private static final double MOVING = 0.1;

    /**
     * The masks of each frame, with their identities.
     *
     * @param values by frame and pixel how surely it is an object, from 0 to 1
     * @param first number of the first frame in the video
     */
    List<List<FrameObject>> process(float[][] values, List<Evidence> evidence, List<FrameTokens> tokens, int first) {
        FrameSize grid = flows.get(0).forward().orElseThrow().size();
        float[][] cells = Arrays.stream(values)
                .map(frame -> PlaneFilter.resize(BinaryMask.likely(frame, columns, rows), grid.width(), grid.height()))
                .toArray(float[][]::new);
        List<Trajectory> points = new PointTracker(grid.width(), grid.height()).process(cells, flows, evidence);
        InstanceEmbeddings embeddings = new InstanceEmbeddings(tokens, grid.width(), grid.height());
        List<Instance> instances = InstanceVote.process(points, new InstanceAffinity(embeddings, config));
        double[] trust = instances.stream().mapToDouble(this::trust).toArray();
        return IntStream.range(0, values.length)
                .parallel()
                .mapToObj(t -> {
                    FrameTokens frame = tokens.get(t);
                    float[] moving = PlaneFilter.resize(
                            evidence.get(t).moving(), frame.columns(), frame.rows(), 1, columns, rows);
                    return masks(values[t], moving, owners(values[t], instances, t, grid), trust, first);
                })
                .toList();
    }

    /** A factor of the instance's score. One that is left out by a 0 keeps its pixels, so that these do not go to a neighbour. */
    private double trust(Instance instance) {
        double way = instance.points().stream().mapToDouble(Trajectory::way).sum();
        boolean moves = way > MOVING * instance.size();
        return config.movingOnly() && !moves ? 0 : 1 - DISPUTED * (1 - instance.agreement());
    }

    /** The instance of each pixel; -1 for none. */
    private int[] owners(float[] values, List<Instance> instances, int frame, FrameSize grid) {
        int[] owners = new int[values.length];
        Arrays.fill(owners, -1);
        float[] most = new float[values.length];
        float[] claim = new float[values.length];
        for (int k = 0; k < instances.size(); k++) {
            boolean seen = false;
            for (Trajectory point : instances.get(k).points()) {
                if (point.first() <= frame && frame < point.end()) {
                    claim(point, frame, grid, claim);
                    seen = true;
                }
            }
            float weight = (float) Math.pow(instances.get(k).size(), SIZE_POWER);
            for (int i = 0; seen && i < claim.length; i++) {
                if (weight * claim[i] > most[i] && values[i] > FOREGROUND) {
                    most[i] = weight * claim[i];
                    owners[i] = k;
                }
                claim[i] = 0;
            }
        }
        return owners;
    }

    /** Adds a bell around a point. One that is soon lost lies on a boundary, where its cluster is least sure, and claims less. */
    private void claim(Trajectory point, int frame, FrameSize grid, float[] claim) {
        double centreX = (point.x(frame) + 0.5) * columns / grid.width() - 0.5;
        double centreY = (point.y(frame) + 0.5) * rows / grid.height() - 0.5;
        double weight = Math.pow(Math.min(point.frames(), RELIABLE), 2);
        int reach = (int) (REACH * columns / grid.width());
        for (int y = Math.max(0, (int) centreY - reach); y <= Math.min(rows - 1, (int) centreY + reach); y++) {
            for (int x = Math.max(0, (int) centreX - reach); x <= Math.min(columns - 1, (int) centreX + reach); x++) {
                double fall = 1 - ((x - centreX) * (x - centreX) + (y - centreY) * (y - centreY)) / (reach * reach);
                claim[y * columns + x] += fall > 0 ? (float) (weight * fall * fall * fall * fall) : 0;
            }
        }
    }

    /** A mask scores by how surely its pixels are an object, and lower with less of the frame's motion: a sofa looks like one as a man does. */
    private List<FrameObject> masks(float[] values, float[] moving, int[] owners, double[] trust, int first) {
        int[] areas = new int[trust.length];
        double[] sums = new double[trust.length];
        double[] motions = new double[trust.length];
        Arrays.fill(motions, 1);
        for (int i = 0; i < owners.length; i++) {
            if (owners[i] >= 0 && trust[owners[i]] > 0) {
                areas[owners[i]]++;
                sums[owners[i]] += values[i];
                motions[owners[i]] += moving[i];
            }
        }
        double least = Math.max(2, SMALLEST * owners.length);
        int[] kept =
                IntStream.range(0, areas.length).filter(k -> areas[k] >= least).toArray();
        double most = Arrays.stream(kept).mapToDouble(k -> motions[k]).max().orElse(1);
        List<FrameObject> masks = new ArrayList<>();
        for (int k : kept) {
            BinaryMask inside = BinaryMask.where(columns, rows, i -> owners[i] == k);
            double score =
                    trust[k] * Math.min(1, sums[k] / areas[k]) * (1 - STILL * (1 - Math.sqrt(motions[k] / most)));
            masks.add(new FrameObject(Rle.encode(inside), score).with(new Identity(first, k, false), null, null));
        }
        return masks;
    }
}
