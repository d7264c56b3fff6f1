package io.flowcut.activities.models.store;

import io.flowcut.workflows.config.NetworkConfig;

/** Describes the networks that FlowCut shipped up to 0.8, which were trained on DAVIS. Stored models still contain or refer to them. */
public final class ReleasedWeights {
    /** The digest by which a model's description refers to the objectness network's patch descriptors. */
    public static final String CHECKPOINT = "775a4ea52a2e72c53a7a3c03846fe312b812a32fbd7fd76762bc63c34463bdf7";

    /** The number of patches along the longer side of a frame that the objectness network was trained with. */
    public static final int LONGEST = 37;

    public static final String TERMS =
            "This model is built on weights that were trained on DAVIS, whose terms of use are"
                    + " non-commercial (CC BY-NC 4.0).";

    private ReleasedWeights() {}

    /**
     * Whether a model whose description states no terms is built on these networks.
     *
     * @param look the checkpoint of its patch descriptors
     */
    public static boolean arePartOf(NetworkConfig network, String look) {
        return CHECKPOINT.equals(look)
                || (network.onDinov2() && network.weights().isEmpty() && !network.open());
    }
}
