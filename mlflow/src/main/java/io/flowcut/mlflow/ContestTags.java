package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What a training found when it compared its model with the champion. It travels in the tags of the new version, since older workers could not read
 * an event with further fields.
 *
 * @param champion the number of the version that was the champion; empty where the registry could not be asked
 * @param createdMillis when that version was made
 * @param obstacle why there are no scores, as a clause
 */
public record ContestTags(String champion, long createdMillis, Optional<Scores> scores, String obstacle) {
    private static final String CHAMPION = "flowcut.contest.champion";
    private static final String CREATED = "flowcut.contest.championCreated";
    private static final String AP = "flowcut.contest.AP";
    private static final String CHAMPION_AP = "flowcut.contest.championAP";
    private static final String OBSTACLE = "flowcut.contest.obstacle";

    private static final String LOSS = "flowcut.contest.loss";

    /**
     * Those of the new model and of the champion on the same segments.
     *
     * @param loss names the classes and groups that the new model clearly loses; else empty
     */
    public record Scores(double model, double champion, String loss) {}

    public Map<String, String> tags() {
        Map<String, String> tags =
                new HashMap<>(Map.of(CHAMPION, champion, CREATED, Long.toString(createdMillis), OBSTACLE, obstacle));
        scores.ifPresent(both -> tags.putAll(Map.of(
                AP, Double.toString(both.model()), CHAMPION_AP, Double.toString(both.champion()), LOSS, both.loss())));
        tags.values().removeIf(String::isEmpty);
        return tags;
    }

    /** Empty where the training knew of no champion. */
    static Optional<ContestTags> in(Map<String, String> tags) {
        Optional<Scores> scores = Optional.ofNullable(tags.get(AP))
                .map(ap -> new Scores(
                        Double.parseDouble(ap),
                        Double.parseDouble(tags.getOrDefault(CHAMPION_AP, ap)),
                        tags.getOrDefault(LOSS, "")));
        return Optional.ofNullable(tags.get(CREATED))
                .map(created -> new ContestTags(
                        tags.getOrDefault(CHAMPION, ""),
                        Long.parseLong(created),
                        scores,
                        tags.getOrDefault(OBSTACLE, "")));
    }

    /** Whether a version, as the server describes it, is the one that the model was to be compared with. */
    boolean isAbout(JsonNode version) {
        return version.path("version").asText().equals(champion)
                && version.path("creation_timestamp").asLong() == createdMillis;
    }
}
