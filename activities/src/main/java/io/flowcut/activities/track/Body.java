package io.flowcut.activities.track;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.Embedding;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An individual that is seen in every frame. It is expected to keep most of its velocity, and to be missed by as much as it was lately. So a slow
 * cell is looked for in its place, and a robot that is filmed at a low rate several lengths away. It needs no flow, which does not see small, fast
 * animals. Lengths are in pixels.
 */
final class Body implements Footprint {
    /** The variance of colours that light alone causes. */
    private static final double LEAST_VARIANCE = 100;

    /** The shares of the last velocity and of the last step in the next velocity. Their sum is below 1, since animals stop suddenly. */
    private static final double INERTIA = 0.4;

    private static final double STEP = 0.55;

    /** The share of its velocity that lasts through each further frame in which it is not seen. */
    private static final double COASTING = 0.8;

    /** The distance at which its likeness halves is so many of its sizes, and so many of its recent misses. */
    private static final double SIZES = 0.8;

    private static final double MISSES = 2;

    /** The miss of a new one, in its sizes. */
    private static final double FIRST_MISS = 0.5;

    /** The share of the last frame in its recent area and its recent miss. */
    private static final double NEWEST = 0.2;

    /** Growing counts less against a link than shrinking, since a blob may hold others too. */
    private static final double GROWTH_POWER = 0.25;

    private static final double OTHER_CLASS = 0.6;

    /** The least similarity from one frame to the next. All colours change when a camera switches to infrared, and then place and size decide. */
    private static final double OTHER_COLOURS = 0.3;

    /** Its likeness falls by this factor for each frame in which it was not seen. */
    private static final double UNSEEN = 0.85;

    private final Blob pixels;
    private final Source source;

    private final Origin origin;

    /** That of the whole body, of which some may be hidden. */
    private Ellipse ellipse;

    /** Its ellipse when it last touched no other. */
    private Ellipse whole;

    private boolean touching;

    /** These three are from the frames in which it had a mask of its own. */
    private double area;

    private double[] colour;
    private double variance;

    private final double[] velocity = new double[2];

    /** How far it is expected to have moved, in so many frames. */
    private final double[] ahead = new double[2];

    private int frames;
    private double miss;

    /** The frames for which it may still be followed inside a mask that it shares. */
    private double credit = Double.POSITIVE_INFINITY;

    /** The frames in a row in which it has shared a mask. */
    private int sharing;

    /** Whether it was cut from a mask because of the count, and has had none of its own since. */
    private boolean guessed;

    private enum Origin {
        OWN,
        SHARED,
        CUT
    }

    /**
     * The object that a body was found as, or is a part of.
     *
     * @param index among the objects of its frame
     * @param scale cells of the flow for each pixel
     */
    record Source(int index, Embedding embedding, @Nullable String category, double scale) {}

    Body(Blob pixels, Source source) {
        this(pixels, pixels.ellipse(), source, Origin.OWN);
    }

    private Body(Blob pixels, Ellipse ellipse, Source source, Origin origin) {
        this.pixels = pixels;
        this.ellipse = ellipse;
        this.source = source;
        this.origin = origin;
        touching = origin != Origin.OWN;
        guessed = origin == Origin.CUT;
        whole = ellipse;
        area = pixels.area();
        colour = pixels.meanColour();
        variance = LEAST_VARIANCE + pixels.colourVariance(colour);
        miss = FIRST_MISS * size();
    }

    /** A blob whose colours are known, as the object with this index. */
    static Body of(Blob blob, int index) {
        return new Body(blob, new Source(index, blob.appearance(), null, 1));
    }

    /** One of the known individuals that share its pixels. */
    Body part(Blob own, Ellipse shape) {
        return new Body(own, shape, source, Origin.SHARED);
    }

    /** One of the individuals that were taken for this one so far. */
    Body cut(Blob own) {
        return new Body(own, own.ellipse(), source, Origin.CUT);
    }

    /** Changes this one. */
    @Override
    public Body carry(Optional<FlowField> forward, Optional<FlowField> back) {
        Arrays.setAll(ahead, i -> ahead[i] + velocity[i] * Math.pow(COASTING, frames));
        frames++;
        return this;
    }

    @Override
    public void follow(Footprint expected) {
        Body before = (Body) expected;
        velocity[0] = INERTIA * before.velocity[0] + STEP * (ellipse.x() - before.ellipse.x()) / before.frames;
        velocity[1] = INERTIA * before.velocity[1] + STEP * (ellipse.y() - before.ellipse.y()) / before.frames;
        miss = (1 - NEWEST) * before.miss + NEWEST * before.expected().apart(ellipse) / before.frames;
        credit = before.credit + (origin == Origin.SHARED ? -1 : 1);
        sharing = origin == Origin.SHARED ? before.sharing + 1 : 0;
        if (origin == Origin.CUT) {
            // The earlier size and shape were those of all together.
            return;
        }
        if (touching) {
            whole = before.whole;
            ellipse = ellipse.shapedLike(pixels.ellipse()).shapedLike(whole);
        }
        if (origin == Origin.SHARED) {
            guessed = before.guessed;
            area = before.area;
            colour = before.colour;
            variance = before.variance;
        } else {
            area = (1 - NEWEST) * before.area + NEWEST * area;
        }
    }

    @Override
    public double likeness(Footprint found) {
        Body other = (Body) found;
        double spread = (SIZES * Math.max(size(), other.size()) + MISSES * miss) * Math.sqrt(frames);
        double centres = expected().apart(other.ellipse);
        if (centres
                > 3 * spread + other.pixels.box().width() + other.pixels.box().height()) {
            return 0;
        }
        // In a blob of several objects, the centre is far from each.
        double distance = (centres + gap(other.pixels)) / 2 / spread;
        double growth = other.pixels.area() / area;
        double areas = growth < 1 ? Math.sqrt(growth) : Math.pow(growth, -GROWTH_POWER);
        double similarity =
                Math.max(wasJustSeen() ? OTHER_COLOURS : 0, source.embedding().similarity(other.source.embedding()));
        double sameClass = Objects.equals(source.category(), other.source.category()) ? 1 : OTHER_CLASS;
        return areas * similarity * sameClass * Math.pow(UNSEEN, frames - 1) / (1 + distance * distance);
    }

    /** The distance from where it is expected to the nearest pixel of a blob. */
    double gap(Blob blob) {
        Ellipse expected = expected();
        return blob.gap(expected.x(), expected.y());
    }

    /** Where it should be in the present frame. */
    Ellipse expected() {
        return ellipse.moved(ahead[0], ahead[1]);
    }

    /** The side of a square of its area. */
    double size() {
        return Math.sqrt(area);
    }

    boolean wasJustSeen() {
        return frames == 1;
    }

    /** If it is new, it may be a piece of another one. So it shares a mask only for as many frames as it has had one of its own. */
    void mayBeAPiece() {
        credit = 1;
    }

    boolean isGuessed() {
        return guessed;
    }

    int sharing() {
        return sharing;
    }

    boolean mayShare() {
        return credit > 0;
    }

    void touch() {
        touching = true;
    }

    @Override
    public boolean isAlone() {
        return !touching;
    }

    /** Whether its pixels are only a part of those of its source. */
    boolean isPart() {
        return origin != Origin.OWN;
    }

    Blob pixels() {
        return pixels;
    }

    int index() {
        return source.index();
    }

    Ellipse ellipse() {
        return ellipse;
    }

    /** In pixels. */
    double recentArea() {
        return area;
    }

    double[] colour() {
        return colour;
    }

    double variance() {
        return variance;
    }

    @Override
    public double area() {
        return pixels.area() * source.scale() * source.scale();
    }

    @Override
    public double[] centre() {
        return new double[] {ellipse.x() * source.scale(), ellipse.y() * source.scale()};
    }
}
