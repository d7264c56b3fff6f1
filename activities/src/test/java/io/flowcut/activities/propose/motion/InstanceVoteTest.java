package io.flowcut.activities.propose.motion;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.propose.foreground.MotionEvidence;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InstanceVoteTest {
    private static final int WIDTH = 60;
    private static final int HEIGHT = 40;

    private final float[][] objects;
    private final float[][] forward;
    private final float[][] backward;
    private InstancesConfig config = InstancesConfig.DEFAULT;

    InstanceVoteTest() {
        int frames = 12;
        objects = new float[frames][WIDTH * HEIGHT];
        forward = new float[frames][2 * WIDTH * HEIGHT];
        backward = new float[frames][2 * WIDTH * HEIGHT];
    }

    /** Where a cell of an object is after a number of frames. */
    private interface Way {
        double[] place(double x, double y, int frames);
    }

    /** Adds an object whose cells in frame 0 are those from (x, y) on. */
    private void add(int x, int y, int width, int height, Way way) {
        for (int t = 0; t < objects.length; t++) {
            // Steps of a third leave no holes where it turns.
            for (int i = 0; i < 9 * width * height; i++) {
                double u = x + i % (3 * width) / 3.0;
                double v = y + i / (3 * width) / 3.0;
                double[] here = way.place(u, v, t);
                int cell = (int) Math.round(here[1]) * WIDTH + (int) Math.round(here[0]);
                objects[t][cell] = 1;
                for (int axis = 0; axis < 2; axis++) {
                    forward[t][2 * cell + axis] = (float) (way.place(u, v, t + 1)[axis] - here[axis]);
                    backward[t][2 * cell + axis] = (float) (way.place(u, v, t - 1)[axis] - here[axis]);
                }
            }
        }
    }

    /** The points of each object, where nothing is known of how they look. */
    private List<List<Trajectory>> found() {
        return found(new float[0]);
    }

    /** @param embeddings of the first frame, a token for each cell */
    private List<List<Trajectory>> found(float[] embeddings) {
        return instances(embeddings).stream().map(InstanceVote.Instance::points).toList();
    }

    private List<InstanceVote.Instance> instances(float[] embeddings) {
        List<FlowPair> flows = new ArrayList<>();
        for (int t = 0; t < objects.length; t++) {
            flows.add(new FlowPair(
                    Optional.of(new FlowField(WIDTH, HEIGHT, forward[t])),
                    Optional.of(new FlowField(WIDTH, HEIGHT, backward[t]))));
        }
        List<FrameTokens> tokens = new ArrayList<>();
        for (int t = 0; t < objects.length; t++) {
            tokens.add(new FrameTokens(
                    HEIGHT, WIDTH, new float[0], new float[0], new float[0], t == 0 ? embeddings : new float[0]));
        }
        List<MotionEvidence.Evidence> evidence = flows.stream()
                .map(flow ->
                        new MotionEvidence.Evidence(new float[0], flow.forward(), Optional.empty(), Optional.empty()))
                .toList();
        List<Trajectory> points = new PointTracker(WIDTH, HEIGHT).process(objects, flows, evidence);
        // Specks of a few points make no mask.
        return InstanceVote.process(points, new InstanceAffinity(new InstanceEmbeddings(tokens, WIDTH, HEIGHT), config))
                .stream()
                .filter(instance ->
                        instance.points().stream().mapToInt(Trajectory::frames).sum() > 4 * objects.length)
                .toList();
    }

    @Test
    void touchingObjectsThatMoveApartLaterAreTwoFromTheStart() {
        add(10, 9, 12, 10, (x, y, t) -> new double[] {x + t, y});
        add(10, 20, 12, 10, (x, y, t) -> new double[] {x + t, y + 1.5 * Math.max(0, t - 5)});
        // Points on a motion boundary are lost.
        assertThat(found())
                .map(object -> object.stream()
                        .filter(one -> one.frames() == objects.length)
                        .map(one -> one.y(0))
                        .distinct()
                        .sorted()
                        .toList())
                .containsExactlyInAnyOrder(List.of(10f, 12f, 14f, 16f, 18f), List.of(22f, 24f, 26f, 28f));
    }

    @Test
    void touchingObjectsThatMoveAlikeAreTwoWhereTheyLookLikeTwo() {
        add(10, 9, 24, 10, (x, y, t) -> new double[] {x + t, y});
        float[] embeddings = new float[ObjectnessNetwork.EMBEDDING * WIDTH * HEIGHT];
        for (int i = 0; i < WIDTH * HEIGHT; i++) {
            embeddings[ObjectnessNetwork.EMBEDDING * i + 1] = i % WIDTH < 22 ? 10 : 25;
        }
        assertThat(found()).hasSize(1);
        assertThat(found(embeddings))
                .hasSize(2)
                .allSatisfy(object -> assertThat(object)
                        .extracting(one -> one.x(one.first()) - one.first() < 22)
                        .containsOnly(object.get(0).x(object.get(0).first())
                                        - object.get(0).first()
                                < 22));
        config = new InstancesConfig(false, "appearance", false, false);
        assertThat(found(embeddings)).hasSize(1);
    }

    @Test
    void theRunsAgreeOnAClearDivisionAndDisputeADoubtfulOne() {
        add(10, 9, 24, 10, (x, y, t) -> new double[] {x + t, y});
        List<Double> agreements = new ArrayList<>();
        // The halves look less and less alike.
        for (float distance = 0; distance <= 10; distance += 0.25f) {
            float[] embeddings = new float[ObjectnessNetwork.EMBEDDING * WIDTH * HEIGHT];
            for (int i = 0; i < WIDTH * HEIGHT; i++) {
                embeddings[ObjectnessNetwork.EMBEDDING * i + 1] = i % WIDTH < 22 ? 0 : distance;
            }
            agreements.add(instances(embeddings).get(0).agreement());
        }
        assertThat(agreements.get(0)).isEqualTo(1);
        assertThat(agreements.getLast()).isGreaterThan(0.95);
        assertThat(agreements).anyMatch(agreement -> agreement < 0.85);
    }

    @Test
    void partsThatSwingAgainstEachOtherAreOneWhereTheyLookLikeOne() {
        add(10, 9, 30, 10, (x, y, t) -> new double[] {x + swing(t), y});
        add(10, 20, 30, 10, (x, y, t) -> new double[] {x - swing(t), y});

        assertThat(found()).hasSize(2);
        assertThat(found(new float[ObjectnessNetwork.EMBEDDING * WIDTH * HEIGHT]))
                .hasSize(1);
    }

    private static double swing(int frame) {
        return 2 * Math.sin(0.8 * frame);
    }

    @Test
    void objectsThatSlidePastEachOtherAreTwoAlsoWhereTheyLookLikeOne() {
        add(10, 9, 30, 10, (x, y, t) -> new double[] {x + t, y});
        add(20, 20, 30, 10, (x, y, t) -> new double[] {x - t, y});

        assertThat(found()).hasSize(2);
        assertThat(found(new float[ObjectnessNetwork.EMBEDDING * WIDTH * HEIGHT]))
                .hasSize(2);
    }

    @Test
    void objectsThatPartAreTwoAlsoWhereTheyLookLikeOne() {
        add(10, 9, 12, 10, (x, y, t) -> new double[] {x + 3 * Math.max(0, t - 2), y});
        add(10, 20, 12, 10, (x, y, t) -> new double[] {x, y});
        assertThat(found(new float[ObjectnessNetwork.EMBEDDING * WIDTH * HEIGHT]))
                .hasSize(2);
    }

    @Test
    void objectsThatSomethingJoinsForAMomentAreTwo() {
        add(10, 2, 10, 10, (x, y, t) -> new double[] {x, y});
        add(4, 26, 30, 10, (x, y, t) -> new double[] {x, y});
        for (int t = 4; t < 9; t++) {
            for (int row = 12; row < 26; row++) {
                Arrays.fill(objects[t], row * WIDTH + 12, row * WIDTH + 18, 1);
            }
        }
        assertThat(found()).hasSize(2);
    }

    @Test
    void aLimbThatCannotBeFollowedBelongsToItsBody() {
        add(10, 9, 12, 20, (x, y, t) -> new double[] {x + t, y});
        for (int t = 4; t < 8; t++) {
            for (int row = 14 + 2 * (t % 3); row < 18 + 2 * (t % 3); row++) {
                Arrays.fill(objects[t], row * WIDTH + 22 + t, row * WIDTH + 34 + t, 1);
                Arrays.fill(forward[t], 2 * (row * WIDTH + 22 + t), 2 * (row * WIDTH + 34 + t), 1);
            }
        }
        assertThat(found())
                .singleElement()
                .satisfies(body -> assertThat(body).anyMatch(point -> point.x(point.first()) > 35));
    }

    @Test
    void anObjectThatTurnsIsOne() {
        add(20, 10, 20, 16, (x, y, t) -> {
            double angle = 0.12 * t;
            double u = x - 30;
            double v = y - 18;
            return new double[] {
                30 + u * Math.cos(angle) - v * Math.sin(angle), 18 + u * Math.sin(angle) + v * Math.cos(angle)
            };
        });
        assertThat(found()).hasSize(1);
    }

    @Test
    void aFastObjectThatComesCloserIsOne() {
        add(4, 6, 10, 10, (x, y, t) -> {
            double size = 1 + 0.15 * t;
            return new double[] {4 + (x - 4) * size + 2 * t, 6 + (y - 6) * size};
        });
        assertThat(found()).hasSize(1);
    }

    @Test
    void whereNothingIsAnObjectThereAreNoPoints() {
        assertThat(found()).isEmpty();
    }
}
