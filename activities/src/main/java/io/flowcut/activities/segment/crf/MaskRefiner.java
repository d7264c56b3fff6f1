package io.flowcut.activities.segment.crf;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.crf.Crf.RefinedMask;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;

/**
 * Brings the masks of a frame from the token grid to the frame's pixels.
 *
 * <ol>
 *   <li>Masks whose score is at most {@code crf.minScore} are dropped: refining what no filter lets pass costs time.
 *   <li>Each token mask is stretched over the frame by bilinear interpolation; inside is what is above 0.5.
 *   <li>Unless {@code crf.enabled} is off, a {@link Crf} refines it and what is near it; a mask whose IoU before and
 *       after is below {@code crf.minIou} is dropped. A frame whose longer side is above {@code crf.maxSide} is refined at a
 *       size reduced to that, and the probability is stretched over the frame.
 *   <li>Holes are filled: 4-connected regions of background that do not touch the frame's border.
 *   <li>Where masks overlap, the one with the higher probability has the pixel, the earlier one on a tie. Holes are filled
 *       before that, so that an object inside the hole of another keeps its pixels.
 *   <li>What is empty after any step is dropped.
 * </ol>
 *
 * <p>Scores are those of the token masks. Memory is kept between calls; an instance is used by one caller at
 * a time.
 */
public final class MaskRefiner {
    /** Bytes a pixel of the frame: the image, its Lab, masks and probabilities. */
    private static final long BYTES_PER_PIXEL = 48;
    /** Bytes a pixel at which masks are refined: the lattices, probabilities and labels of some masks. */
    private static final long BYTES_PER_WORKING_PIXEL = 260;
    /** Deviations of the CRF's wide kernel within which pixels around a mask are refined; the others are outside. */
    private static final double REACH = 0.75;
    /** The level of the probability one half. */
    private static final int HALF = 127;

    private final CrfConfig config;
    private final Crf crf;

    public MaskRefiner(CrfConfig config) {
        this(config, new DenseCrf(config, REACH));
    }

    private MaskRefiner(CrfConfig config, Crf crf) {
        this.config = config;
        this.crf = crf;
    }

    /** One that is far faster, for masks whose outlines are nearly right. It keeps no memory, and is thread-safe. */
    public static MaskRefiner ofOutlines(CrfConfig config) {
        return new MaskRefiner(config, new NarrowBandCrf(config));
    }

    /** Bytes that refining the masks of a frame takes at most, with the frame itself. */
    public static long bytes(CrfConfig config, int width, int height) {
        long pixels = (long) width * height;
        double reduced = Math.min(1, config.maxSide() / (double) Math.max(width, height));
        return BYTES_PER_PIXEL * pixels + (long) (BYTES_PER_WORKING_PIXEL * reduced * reduced * pixels);
    }

    /** A mask that is still in, with its probability at the working size. */
    private record Candidate(FrameObject source, float[] probability) {}

    /**
     * @param proposals its objects, on any grid
     * @return the masks that are left, disjoint, in the order of {@code proposals}
     */
    public List<FrameObject> process(RgbImage frame, List<FrameObject> proposals) {
        FrameSize size = config.enabled() ? frame.size().within(config.maxSide()) : frame.size();
        List<Candidate> candidates = new ArrayList<>();
        List<BinaryMask> likely = new ArrayList<>();
        for (FrameObject proposal : proposals) {
            if (proposal.score() > config.minScore()) {
                float[] soft = PlaneFilter.resize(proposal.mask().decode(), size.width(), size.height());
                BinaryMask mask = BinaryMask.likely(soft, size.width(), size.height());
                if (mask.box().isPresent()) {
                    candidates.add(new Candidate(proposal, soft));
                    likely.add(mask);
                }
            }
        }
        if (config.enabled() && !candidates.isEmpty()) {
            List<RefinedMask> results = crf.process(frame.downsampled(size), likely);
            List<Candidate> refined = new ArrayList<>();
            for (int i = 0; i < results.size(); i++) {
                if (results.get(i).agreement() >= config.minIou()) {
                    refined.add(new Candidate(
                            candidates.get(i).source(), results.get(i).probability()));
                }
            }
            candidates = refined;
        }
        return assign(frame, size, candidates);
    }

    /** A mask in its box of the frame, and its probability there in levels. */
    private record Claim(FrameObject source, Box box, BinaryMask inside, Plane levels) {

        int index(int x, int y) {
            return (y - box.top()) * box.width() + x - box.left();
        }
    }

    /** Gives each pixel of the frame to one mask. Each is kept only in its box, since frames may be large. */
    private List<FrameObject> assign(RgbImage frame, FrameSize size, List<Candidate> candidates) {
        List<Claim> claims = new ArrayList<>();
        for (Candidate candidate : candidates) {
            Plane levels = PlaneFilter.enlarged(candidate.probability(), size, frame.size());
            Plane likely = levels.above(HALF);
            Box box = likely.bounds();
            if (box.area() > 0) {
                BinaryMask inside = new BinaryMask(
                        box.width(), box.height(), likely.cut(box).values());
                inside.fillHoles();
                Claim claim = new Claim(candidate.source(), box, inside, levels.cut(box));
                claims.forEach(earlier -> settle(earlier, claim));
                claims.add(claim);
            }
        }
        return claims.stream()
                .filter(claim -> claim.inside().box().isPresent())
                .map(claim -> object(claim, frame))
                .toList();
    }

    /** Takes each pixel that two masks share from the less probable one. */
    private static void settle(Claim earlier, Claim later) {
        Box shared = earlier.box().within(later.box());
        for (int y = shared.top(); y < shared.bottom(); y++) {
            for (int x = shared.left(); x < shared.right(); x++) {
                int one = earlier.index(x, y);
                int other = later.index(x, y);
                if (earlier.inside().pixels()[one] != 0 && later.inside().pixels()[other] != 0) {
                    Claim loser = later.levels().at(other) > earlier.levels().at(one) ? earlier : later;
                    loser.inside().pixels()[loser.index(x, y)] = 0;
                }
            }
        }
    }

    private FrameObject object(Claim claim, RgbImage frame) {
        FrameObject source = claim.source();
        Rle mask = new BoxedMask(claim.box(), claim.inside()).inFrame(frame.width(), frame.height());
        boolean boxOnly = source.boxOnly() && !config.enabled();
        ColourHistogram colours = ColourMeter.process(frame.cut(claim.box()), claim.inside());
        return new FrameObject(mask, boxOnly, source.score(), colours, null, null, null)
                .with(source.identity(), source.category(), source.embedding());
    }
}
