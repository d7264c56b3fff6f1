package io.flowcut.activities.classes;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.classes.Classifier.Prototype;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored centres of a collection's clusters.
 *
 * @param encoder identifies the weights that computed them; absent where an earlier release stored them
 * @param lost the clusters whose centres could not be computed again after the network changed
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Centres(List<Prototype> prototypes, @Nullable String encoder, List<String> lost) {
    Centres {
        lost = lost == null ? List.of() : lost;
    }
}
