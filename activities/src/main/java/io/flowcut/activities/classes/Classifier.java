package io.flowcut.activities.classes;

import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.TrackClass;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Gives a track the class of the most similar prototype.
 *
 * @param logitScale above 0 for phrases, whose score is a softmax over the classes and the background; 0 where the score is the similarity
 * @param minSimilarity a track that is less similar to every prototype has no class
 */
public record Classifier(List<Prototype> prototypes, double logitScale, double minSimilarity) {

    /**
     * The embedding of a phrase, an example or a cluster's centre.
     *
     * @param wanted whether the name is one of the classes; if not, it stands for what is to be left out
     */
    public record Prototype(String name, boolean wanted, Embedding embedding) {}

    /** Empty for a track that is none of the classes. */
    public Optional<TrackClass> classify(Embedding track) {
        if (prototypes.isEmpty()) {
            return Optional.empty();
        }
        Prototype nearest = prototypes.get(
                track.nearest(prototypes.stream().map(Prototype::embedding).toList()));
        double similarity = track.similarity(nearest.embedding());
        if (!nearest.wanted() || similarity < minSimilarity) {
            return Optional.empty();
        }
        double score = logitScale > 0 ? softmax(track, similarity) : Math.max(0, similarity);
        return Optional.of(new TrackClass(nearest.name(), Math.round(1000 * score) / 1000.0));
    }

    /** Each class counts once, by its best phrase, so that more phrases do not make it more likely. */
    private double softmax(Embedding track, double best) {
        Map<String, Double> byName = new TreeMap<>();
        prototypes.forEach(one -> byName.merge(one.name(), track.similarity(one.embedding()), Math::max));
        return 1
                / byName.values().stream()
                        .mapToDouble(similarity -> StrictMath.exp(logitScale * (similarity - best)))
                        .sum();
    }
}
