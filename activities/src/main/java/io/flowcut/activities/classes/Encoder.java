package io.flowcut.activities.classes;

import io.flowcut.workflows.video.ModelUse;
import java.util.List;

/** A network that embeds objects. Opening one loads nothing. */
public interface Encoder extends AutoCloseable {

    /** Tells it from every encoder that gives other embeddings; part of their keys. */
    String identity();

    ModelUse model();

    /** The mean embedding of one or more views of an object. */
    Embedding embed(List<ObjectCrop> views);

    @Override
    void close();
}
