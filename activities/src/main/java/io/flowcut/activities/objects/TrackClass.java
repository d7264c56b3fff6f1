package io.flowcut.activities.objects;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The class of a track.
 *
 * @param score how sure the model is, at most 1; null where a person gave the name, or it is not known
 */
public record TrackClass(
        String name,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Double score) {}
