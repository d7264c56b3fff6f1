package io.flowcut.activities.models.encoder;

import io.flowcut.activities.objects.Embedding;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;

/** A network that embeds objects. Opening one loads nothing. */
public interface Encoder extends AutoCloseable {

    /** Tells it from every encoder that gives other embeddings; part of their keys. */
    String identity();

    ModelUse model();

    /** The mean embedding of one or more views of an object. */
    default Embedding embed(List<ObjectCrop> views) {
        return embedEach(List.of(views)).get(0);
    }

    /** The embedding of each of several objects, which may be faster than one by one. No result depends on the other objects. */
    List<Embedding> embedEach(List<List<ObjectCrop>> objects);

    @Override
    void close();
}
