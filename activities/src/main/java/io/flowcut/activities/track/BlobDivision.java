package io.flowcut.activities.track;

import io.flowcut.activities.objects.Ellipse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Divides a blob among the bodies that are expected in it. They are a mixture of Gaussians in place and colour, which expectation
 * maximisation moves and turns. Each keeps its shape and its share of the area, so that none shrinks to the tail of another.
 */
public final class BlobDivision {
    private static final int ROUNDS = 8;

    /** The mixture is fitted to about so many pixels of each body, at most. */
    private static final int FITTED = 300;

    private static final int FEWEST_PIXELS = 4;

    /** The squared Mahalanobis distance within which a pixel is well inside a body. */
    private static final double COVERED = 3;

    private final Blob blob;
    private final List<Body> bodies;
    private final Ellipse[] ellipses;
    private final double variance;

    /** Added to the costs of a body that has too many pixels. */
    private final double[] handicaps;

    private BlobDivision(Blob blob, List<Body> bodies) {
        this.blob = blob;
        this.bodies = bodies;
        ellipses = bodies.stream().map(Body::expected).toArray(Ellipse[]::new);
        variance = bodies.stream().mapToDouble(Body::variance).average().orElseThrow();
        handicaps = new double[bodies.size()];
    }

    /** @param ellipse that of the whole body, of which some may be hidden */
    record Part(Blob pixels, Ellipse ellipse) {}

    /** The parts of a blob that covers several objects whose pixels are known. */
    public static List<Blob> among(Blob blob, List<Blob> objects) {
        List<Body> bodies = objects.stream().map(object -> Body.of(object, 0)).toList();
        return of(blob, bodies).values().stream().map(Part::pixels).toList();
    }

    /** The parts of the bodies that get one, by their places in the list. */
    static Map<Integer, Part> of(Blob blob, List<Body> bodies) {
        BlobDivision division = new BlobDivision(blob, bodies);
        for (int round = 0; round < ROUNDS; round++) {
            division.fit();
        }
        double[] costs = new double[bodies.size()];
        int[] owners = new int[blob.area()];
        Arrays.setAll(owners, pixel -> division.cheapest(pixel, costs));
        Map<Integer, Part> parts = new TreeMap<>();
        IntStream.range(0, bodies.size())
                .forEach(body -> blob.part(pixel -> owners[pixel] == body)
                        .filter(part -> part.area() >= FEWEST_PIXELS)
                        .ifPresent(part -> parts.put(body, new Part(part, division.ellipses[body]))));
        return parts;
    }

    /** Cuts a blob across its longer axis into equal parts, for objects that were never seen apart. */
    static List<Blob> evenly(Blob blob, int parts) {
        Ellipse axis = blob.ellipse();
        double[] along = new double[blob.area()];
        Arrays.setAll(along, pixel -> blob.x(pixel) * axis.cos() + blob.y(pixel) * axis.sin());
        double[] sorted = Arrays.stream(along).sorted().toArray();
        return IntStream.range(0, parts)
                .mapToObj(part -> blob.part(pixel -> along[pixel] >= sorted[part * sorted.length / parts]
                        && (part == parts - 1 || along[pixel] < sorted[(part + 1) * sorted.length / parts])))
                .flatMap(Optional::stream)
                .toList();
    }

    private void fit() {
        Ellipse.Moments[] moments = new Ellipse.Moments[bodies.size()];
        Arrays.setAll(moments, body -> new Ellipse.Moments());
        double[] costs = new double[bodies.size()];
        double[] shares = new double[bodies.size()];
        int stride = 1 + blob.area() / (FITTED * bodies.size());
        for (int pixel = 0; pixel < blob.area(); pixel += stride) {
            double least = costs[cheapest(pixel, costs)];
            double sum = 0;
            for (int body = 0; body < costs.length; body++) {
                costs[body] = Math.exp((least - costs[body]) / 2);
                sum += costs[body];
            }
            for (int body = 0; body < costs.length; body++) {
                shares[body] += stride * costs[body] / sum;
                // Bodies may overlap. If a pixel counted for only one, they would push each other aside.
                boolean covered = ellipses[body].distance(blob.x(pixel), blob.y(pixel)) < COVERED;
                moments[body].add(blob.x(pixel), blob.y(pixel), stride * (covered ? 1 : costs[body] / sum));
            }
        }
        double areas = bodies.stream().mapToDouble(Body::recentArea).sum();
        for (int body = 0; body < costs.length; body++) {
            double due = blob.area() * bodies.get(body).recentArea() / areas;
            handicaps[body] += 2 * Math.log((shares[body] + 1) / due);
            if (moments[body].weight() >= FEWEST_PIXELS) {
                ellipses[body] = ellipses[body].following(moments[body].ellipse());
            }
        }
    }

    /** Fills in the cost of a pixel for each body, and returns the body with the least. */
    private int cheapest(int pixel, double[] costs) {
        int best = 0;
        for (int body = 0; body < costs.length; body++) {
            costs[body] = ellipses[body].distance(blob.x(pixel), blob.y(pixel))
                    + blob.colourDistance(pixel, bodies.get(body).colour()) / variance
                    + handicaps[body];
            best = costs[body] < costs[best] ? body : best;
        }
        return best;
    }
}
