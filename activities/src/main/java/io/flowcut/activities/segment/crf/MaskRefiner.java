package io.flowcut.activities.segment.crf;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.crf.DenseCrf.RefinedMask;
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
 *   <li>Unless {@code crf.enabled} is off, {@link DenseCrf} refines it and what is near it; a mask whose IoU before and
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
    /** Bytes a pixel of the frame: the image, its Lab, the owner of each pixel, masks and probabilities. */
    private static final long BYTES_PER_PIXEL = 48;
    /** Bytes a pixel at which masks are refined: the lattices, probabilities and labels of some masks. */
    private static final long BYTES_PER_WORKING_PIXEL = 260;
    /** Deviations of the CRF's wide kernel within which pixels around a mask are refined; the others are outside. */
    private static final double REACH = 0.75;

    private final CrfConfig config;
    private final DenseCrf crf;

    public MaskRefiner(CrfConfig config) {
        this.config = config;
        crf = new DenseCrf(config, REACH);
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
            List<RefinedMask> results = crf.process(frame.resized(size.width(), size.height()), likely);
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

    /** Gives each pixel of the frame to one mask; works on one mask at a time, since frames may be large. */
    private List<FrameObject> assign(RgbImage frame, FrameSize size, List<Candidate> candidates) {
        if (candidates.isEmpty()) {
            return List.of();
        }
        int width = frame.width();
        int height = frame.height();
        // The index of a candidate plus 1.
        int[] owner = new int[width * height];
        float[] best = new float[width * height];
        List<Box> boxes = new ArrayList<>();
        for (Candidate candidate : candidates) {
            float[] probability = candidate.probability();
            if (!size.equals(frame.size())) {
                probability = PlaneFilter.resize(probability, size.width(), size.height(), 1, width, height);
            }
            BinaryMask mask = BinaryMask.likely(probability, width, height);
            mask.fillHoles();
            Box box = mask.box().orElse(new Box(0, 0, 0, 0));
            boxes.add(box);
            byte[] inside = mask.pixels();
            for (int y = box.top(); y < box.bottom(); y++) {
                for (int i = y * width + box.left(); i < y * width + box.right(); i++) {
                    if (inside[i] != 0 && (owner[i] == 0 || probability[i] > best[i])) {
                        owner[i] = boxes.size();
                        best[i] = probability[i];
                    }
                }
            }
        }
        List<FrameObject> masks = new ArrayList<>(candidates.size());
        for (int index = 0; index < candidates.size(); index++) {
            int number = index + 1;
            BinaryMask mask = BinaryMask.where(width, height, boxes.get(index), pixel -> owner[pixel] == number);
            Rle runs = Rle.encode(mask);
            if (runs.area() > 0) {
                FrameObject source = candidates.get(index).source();
                boolean boxOnly = source.boxOnly() && !config.enabled();
                ColourHistogram colours = ColourMeter.process(frame, mask);
                masks.add(new FrameObject(runs, boxOnly, source.score(), colours, null, null, null)
                        .with(source.identity(), source.category(), source.embedding()));
            }
        }
        return List.copyOf(masks);
    }
}
