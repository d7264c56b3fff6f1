package io.flowcut.activities.segment.crf;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import java.util.List;

/** A conditional random field that aligns masks with the edges in an image. */
interface Crf {

    /**
     * A mask after refinement.
     *
     * @param probability probability of each pixel to be inside, row-major (H, W), in [0, 1]
     * @param agreement IoU of the mask before and after refinement, without what other masks had, in [0, 1]; 1 when both are
     *     empty
     */
    record RefinedMask(float[] probability, double agreement) {}

    /**
     * Refines the masks of one image, each on its own.
     *
     * @param masks of the image's size
     * @return one result a mask, in their order: inside where the probability is above one half
     */
    List<RefinedMask> process(RgbImage image, List<BinaryMask> masks);
}
