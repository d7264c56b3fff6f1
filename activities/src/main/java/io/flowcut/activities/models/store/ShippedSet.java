package io.flowcut.activities.models.store;

import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.List;

/** Three shipped networks that were trained together, and label videos together. */
public enum ShippedSet {
    /** These learned from DAVIS, whose terms are non-commercial. */
    DEFAULT(ShippedModel.OBJECTNESS, ShippedModel.FUSION, ShippedModel.INSTANCES),
    /** These learned from footage whose licences permit commercial use, as {@code tools/models/make_shipped.py} makes them. */
    OPEN(ShippedModel.OPEN_OBJECTNESS, ShippedModel.OPEN_FUSION, ShippedModel.OPEN_INSTANCES);

    /**
     * The set whose instance network follows crowds of upright objects, whichever set labels the video. It has learned from such crowds and from tall
     * patches, and has the shorter backbone. It misses more small objects that are alone.
     */
    public static final ShippedSet FOR_UPRIGHT_CROWDS = OPEN;

    @SuppressWarnings("ImmutableEnumChecker") // A shipped model never changes.
    private final List<ShippedModel> models;

    ShippedSet(ShippedModel objectness, ShippedModel fusion, ShippedModel instances) {
        models = List.of(objectness, fusion, instances);
    }

    public static ShippedSet of(PipelineConfig config) {
        return config.features().allowsDavis() ? DEFAULT : OPEN;
    }

    /** The set that a trained model is built on, unless it names other weights. */
    public static ShippedSet of(NetworkConfig network) {
        return network.open() ? OPEN : DEFAULT;
    }

    /** The set that a network belongs to. */
    public static ShippedSet of(ShippedModel model) {
        return OPEN.models.contains(model) ? OPEN : DEFAULT;
    }

    public List<ShippedModel> models() {
        return models;
    }

    public ShippedModel objectness() {
        return models.get(0);
    }

    public ShippedModel fusion() {
        return models.get(1);
    }

    public ShippedModel instances() {
        return models.get(2);
    }
}
