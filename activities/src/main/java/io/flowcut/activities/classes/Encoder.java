package io.flowcut.activities.classes;

import io.flowcut.workflows.video.ModelUse;

/** A network that embeds objects. Opening one loads nothing. */
public interface Encoder extends AutoCloseable {

    /** Tells it from every encoder that gives other embeddings; part of their keys. */
    String identity();

    ModelUse model();

    Embedding embed(ObjectCrop crop);

    @Override
    void close();
}
