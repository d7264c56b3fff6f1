package io.flowcut.activities.models.encoder;

import io.flowcut.activities.objects.Embedding;
import java.util.List;

/** An encoder that embeds phrases in the same space as objects. */
public interface TextEncoder extends Encoder {

    List<Embedding> embedPhrases(List<String> phrases);

    /** What a similarity is multiplied by to become a logit. */
    double logitScale();
}
