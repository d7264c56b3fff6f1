package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.motion.InstanceVote.Instance;
import io.flowcut.activities.propose.motion.foreground.MotionEvidence.Evidence;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Divides the foreground of a shot into the masks of instances: points are tracked, the {@link InstanceVote} clusters them, and each pixel goes
 * to the cluster that has most points around it.
 */
final class InstanceMasks {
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
    /** Cells a frame from which an instance counts as moving. */
    private static final double MOVING = 0.1;

    private final int rows;
    private final int columns;
    private final int flowWidth;
    private final int flowHeight;
    private final List<FlowPair> flows;
    private final InstancesConfig config;

    /** @param flows of each frame of the shot, on the coarse grid */
    InstanceMasks(int rows, int columns, List<FlowPair> flows, InstancesConfig config) {
        this.config = config;
        this.rows = rows;
        this.columns = columns;
        this.flows = flows;
        FlowField grid = flows.get(0).forward().orElseThrow();
        flowWidth = grid.width();
        flowHeight = grid.height();
    }

    /**
     * The masks of each frame, with their identities.
     *
     * @param values by frame and pixel how surely it is an object, from 0 to 1
     * @param first number of the first frame in the video
     */
    List<List<FrameObject>> process(float[][] values, List<Evidence> evidence, List<FrameTokens> tokens, int first) {
        float[][] cells = new float[values.length][];
        Arrays.setAll(cells, t -> PlaneFilter.resize(foreground(values[t]), columns, rows, 1, flowWidth, flowHeight));
        List<Trajectory> points = new PointTracker(flowWidth, flowHeight).process(cells, flows, evidence);
        List<Instance> instances = InstanceVote.process(
                points, new InstanceAffinity(new InstanceEmbeddings(tokens, flowWidth, flowHeight), config));
        List<Map<Integer, List<Trajectory>>> seen = Stream.<Map<Integer, List<Trajectory>>>generate(TreeMap::new)
                .limit(values.length)
                .toList();
        float[] weights = new float[instances.size()];
        for (int k = 0; k < instances.size(); k++) {
            weights[k] = (float) Math.pow(
                    instances.get(k).points().stream()
                            .mapToInt(Trajectory::frames)
                            .sum(),
                    SIZE_POWER);
            for (Trajectory point : instances.get(k).points()) {
                for (int t = point.first(); t < point.end(); t++) {
                    seen.get(t).computeIfAbsent(k, none -> new ArrayList<>()).add(point);
                }
            }
        }
        // Instances that stand still keep their pixels, so that these do not go to a neighbour that moves.
        double[] trust = instances.stream()
                .mapToDouble(
                        one -> config.movingOnly() && !moves(one.points()) ? 0 : 1 - DISPUTED * (1 - one.agreement()))
                .toArray();
        List<List<FrameObject>> masks = new ArrayList<>();
        for (int t = 0; t < values.length; t++) {
            FrameTokens frame = tokens.get(t);
            float[] moving =
                    PlaneFilter.resize(evidence.get(t).moving(), frame.columns(), frame.rows(), 1, columns, rows);
            int[] owners = owners(values[t], seen.get(t), weights, t);
            masks.add(masks(values[t], moving, owners, trust, first));
        }
        return masks;
    }

    /** Whether its points have a mean speed against the camera that noise and swaying do not reach. */
    private static boolean moves(List<Trajectory> instance) {
        double way = instance.stream().mapToDouble(Trajectory::way).sum();
        return way > MOVING * instance.stream().mapToInt(Trajectory::frames).sum();
    }

    private static float[] foreground(float[] values) {
        float[] inside = new float[values.length];
        for (int i = 0; i < inside.length; i++) {
            inside[i] = values[i] > FOREGROUND ? 1 : 0;
        }
        return inside;
    }

    /** The instance of each pixel; -1 for none. */
    private int[] owners(float[] values, Map<Integer, List<Trajectory>> instances, float[] weights, int frame) {
        int[] owners = new int[values.length];
        Arrays.fill(owners, -1);
        float[] most = new float[values.length];
        float[] claim = new float[values.length];
        instances.forEach((instance, points) -> {
            Arrays.fill(claim, 0);
            points.forEach(point -> claim(point, frame, claim));
            for (int i = 0; i < claim.length; i++) {
                if (weights[instance] * claim[i] > most[i] && values[i] > FOREGROUND) {
                    most[i] = weights[instance] * claim[i];
                    owners[i] = instance;
                }
            }
        });
        return owners;
    }

    /** Adds a bell around a point. One that is soon lost lies on a boundary, where its cluster is least sure, and claims less. */
    private void claim(Trajectory point, int frame, float[] claim) {
        double centreX = (point.x(frame) + 0.5) * columns / flowWidth - 0.5;
        double centreY = (point.y(frame) + 0.5) * rows / flowHeight - 0.5;
        double weight = Math.pow(Math.min(point.frames(), RELIABLE), 2);
        int reach = (int) (REACH * columns / flowWidth);
        for (int y = Math.max(0, (int) centreY - reach); y <= Math.min(rows - 1, (int) centreY + reach); y++) {
            for (int x = Math.max(0, (int) centreX - reach); x <= Math.min(columns - 1, (int) centreX + reach); x++) {
                double fall = 1 - ((x - centreX) * (x - centreX) + (y - centreY) * (y - centreY)) / (reach * reach);
                claim[y * columns + x] += fall > 0 ? (float) (weight * fall * fall * fall * fall) : 0;
            }
        }
    }

    /** What is added up over the pixels of an instance. */
    private static final class Sums {
        private int pixels;
        private double values;
        private double motion = 1;
    }

    /**
     * A mask scores by how surely its pixels are an object, and lower with less of the frame's motion: a sofa looks like one as a man does.
     *
     * @param trust a factor of each instance's score; 0 leaves it out
     */
    private List<FrameObject> masks(float[] values, float[] moving, int[] owners, double[] trust, int first) {
        Map<Integer, Sums> instances = new TreeMap<>();
        for (int i = 0; i < owners.length; i++) {
            if (owners[i] >= 0 && trust[owners[i]] > 0) {
                Sums sums = instances.computeIfAbsent(owners[i], none -> new Sums());
                sums.pixels++;
                sums.values += values[i];
                sums.motion += moving[i];
            }
        }
        instances.values().removeIf(sums -> sums.pixels < Math.max(2, SMALLEST * owners.length));
        double most = instances.values().stream()
                .mapToDouble(sums -> sums.motion)
                .max()
                .orElse(1);
        List<FrameObject> masks = new ArrayList<>();
        instances.forEach((instance, sums) -> {
            BinaryMask inside =
                    BinaryMask.where(columns, rows, new Box(0, 0, columns, rows), i -> owners[i] == instance);
            double score = trust[instance]
                    * Math.min(1, sums.values / sums.pixels)
                    * (1 - STILL * (1 - Math.sqrt(sums.motion / most)));
            masks.add(
                    new FrameObject(Rle.encode(inside), score).with(new Identity(first, instance, false), null, null));
        });
        return masks;
    }
}
