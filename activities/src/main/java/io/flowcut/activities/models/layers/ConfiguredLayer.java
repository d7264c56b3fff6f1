package io.flowcut.activities.models.layers;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A layer whose sizes come from a config.json. Its fields can use them, so each weight is declared once, with its name and its shape. */
public abstract class ConfiguredLayer extends Layer {
    protected final JsonNode config;

    protected ConfiguredLayer(JsonNode config) {
        this.config = config;
    }

    /** @param path a key, or keys and indices with slashes between them */
    protected final int size(String path) {
        return config.at("/" + path).asInt();
    }

    /** Whether the array under a key has a number. */
    protected final boolean lists(String key, int number) {
        return config.path(key).valueStream().anyMatch(one -> one.asInt() == number);
    }

    /** Adds layers whose names are a prefix and their index. */
    protected final <L extends Layer> List<L> parts(String prefix, int count, IntFunction<L> layer) {
        return IntStream.range(0, count)
                .mapToObj(i -> part(prefix + i, layer.apply(i)))
                .toList();
    }
}
