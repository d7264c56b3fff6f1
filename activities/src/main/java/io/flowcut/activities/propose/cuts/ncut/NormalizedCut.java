package io.flowcut.activities.propose.cuts.ncut;

import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import io.flowcut.activities.propose.cuts.ncut.LanczosEigensolver.Eigenvector;
import io.flowcut.workflows.config.NcutConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Token masks of a frame by repeated normalised cuts of its affinity graph (Shi and Malik 2000; MaskCut, Wang et al.
 * 2023, with the affinity of FlowCut, arXiv 2505.13174).
 *
 * <p>The affinity of the first mask serves all: masking a token clears its row and its column. From the second mask on, one
 * that overlaps an earlier one with an IoU above 0.5, or that covers at most {@code ncut.minArea} of the tokens, ends the
 * search.
 *
 * @param recursive whether each mask is cut tightly and then divided further, which MaskCut does not do
 */
public record NormalizedCut(NcutConfig config, boolean recursive) {
    private static final double SAME_MASK_IOU = 0.5;

    /** MaskCut as it was published. */
    public NormalizedCut(NcutConfig config) {
        this(config, /* recursive= */ false);
    }

    /**
     * The masks of a frame, in the order in which they were found; disjoint, none empty, at most {@code ncut.maxMasks}. A
     * grid of one token has none.
     */
    public List<FrameObject> process(FrameFeatures frame) {
        return process(frame, eigenvector -> {});
    }

    /** @param solved is told the eigenvector of each cut, also of the last one, whose mask may be refused */
    List<FrameObject> process(FrameFeatures frame, Consumer<Eigenvector> solved) {
        int tokens = frame.tokens();
        if (tokens < 2) {
            return List.of();
        }
        TokenFeatures features = TokenFeatures.of(frame, config.alpha());
        AffinityGraph graph = AffinityGraph.of(features, config);
        MaskScore score = new MaskScore(frame, features);
        List<FrameObject> masks = new ArrayList<>();
        List<Rle> components = new ArrayList<>();
        byte[] covered = new byte[tokens];
        // Each cut starts from the vector of the one before.
        double[] near = new double[tokens];
        while (components.size() < config.maxMasks()) {
            Eigenvector eigenvector = LanczosEigensolver.solve(graph, near);
            solved.accept(eigenvector);
            near = eigenvector.values();
            byte[] component = recursive
                    ? new RecursiveCut(features, config, frame.rows(), frame.columns())
                            .process(Bipartition.atHalf(near, frame.rows(), frame.columns())
                                    .component())
                    : Bipartition.of(near, frame.rows(), frame.columns()).component();
            Rle whole = Rle.encode(new BinaryMask(frame.columns(), frame.rows(), component));
            if (!components.isEmpty() && isLast(whole, components, tokens)) {
                break;
            }
            Rle rest = whole.without(components);
            components.add(whole);
            if (rest.area() > 0) {
                masks.add(new FrameObject(
                        rest, score.of(rest.decode().pixels(), component, covered, eigenvector.eigenvalue())));
            }
            whole.paint(covered, (byte) 1);
            graph.mask(component);
        }
        return masks;
    }

    private boolean isLast(Rle component, List<Rle> earlier, int tokens) {
        return (double) component.area() / tokens <= config.minArea()
                || earlier.stream().anyMatch(other -> other.iou(component) > SAME_MASK_IOU);
    }
}
