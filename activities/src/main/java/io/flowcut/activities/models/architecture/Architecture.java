package io.flowcut.activities.models.architecture;

import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * All that FlowCut needs to know to fetch, try and load the models of one architecture.
 *
 * @param hub {@link Hub#NONE} for graphs that users export
 * @param loader the digest is checked before it is called
 * @param trial holds what a model computes against what such a model is for
 * @param callsAtOnce 1 where a call keeps all cores or a GPU busy, or {@code ModelRuntime.ONE_CALL_A_CORE}, which a GPU takes as 1
 */
public record Architecture<N extends AutoCloseable>(
        ModelCard.Kind kind,
        Hub hub,
        BiFunction<ModelFolder, Placement, N> loader,
        Function<Trial<N>, Finding> trial,
        int callsAtOnce) {

    /**
     * How its models are published on the Hugging Face hub.
     *
     * @param names what their names begin with, such as facebook/sam2, for the message that says how to add one
     * @param types the values of model_type in their config.json
     * @param files what they need beside the weights and config.json
     */
    public record Hub(List<String> names, List<String> types, List<String> files, Optional<Conversion> conversion) {
        public static final Hub NONE = new Hub(List.of(), List.of(), List.of());

        /** Of models that run from their weights as they are published. */
        public Hub(List<String> names, List<String> types, List<String> files) {
            this(names, types, files, Optional.empty());
        }
    }

    /** Turns the files of the hub into those that are loaded, once, when a model is added. */
    public interface Conversion {
        /** Puts another file in the place of the weights, and returns its card. */
        ModelCard apply(Path weights, String name, ModelCard.Origin origin, ModelCard.Input input) throws IOException;
    }

    /** A model to be tried, with the settings that labelling will use it with. */
    public record Trial<N extends AutoCloseable>(Model<N> model, FlowConfig flow, FeaturesConfig features) {}
}
