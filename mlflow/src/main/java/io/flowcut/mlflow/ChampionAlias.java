package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a new version becomes the champion. That takes a higher score than the present champion has on the same validation segments, in
 * the training's contest or in its own validation, and no clear loss of a class or a group. The decision is made when the outbox is sent, which may be late or for a second time.
 */
final class ChampionAlias {
    static final String NAME = "champion";

    /** Errors by which servers of different versions say that no version has an alias. */
    private static final Set<String> NO_ALIAS = Set.of("RESOURCE_DOES_NOT_EXIST", "INVALID_PARAMETER_VALUE");

    private static final String FIGURE_TAG = "flowcut.figure";
    private static final String VALUE_TAG = "flowcut.value";
    private static final String JUDGED_ON_TAG = "flowcut.judgedOn";
    private static final String DECISION_TAG = "flowcut.champion.decision";
    private static final String REASON_TAG = "flowcut.champion.reason";

    private static final String PROMOTED = "promoted";
    private static final String NOT_BETTER = "notBetter";
    private static final String NOT_COMPARED = "notCompared";

    /** A first version with a lower score is of no use to the programs that ask for the alias. */
    private static final double LEAST_VALUE = 0.1;

    /** Begins the paragraph of a run's description that has the decision. */
    private static final String PARAGRAPH = "\n\n**Champion:** ";

    private static final Logger log = LoggerFactory.getLogger(ChampionAlias.class);

    /** @param warns whether no score has decided it, so that the user should look */
    private record Decision(String outcome, String reason, boolean warns) {}

    private final RoutedClient client;
    private final String name;

    /** @param name that of the registered model */
    ChampionAlias(RoutedClient client, String name) {
        this.client = client;
        this.name = name;
    }

    /** The tags by which later versions are compared with this one. */
    static Map<String, String> tags(ModelRegistered model) {
        Map<String, String> tags = new HashMap<>(Map.of(FIGURE_TAG, model.figure(), JUDGED_ON_TAG, model.judgedOn()));
        model.value().ifPresent(value -> tags.put(VALUE_TAG, Double.toString(value)));
        return tags;
    }

    /** The number of the champion, if there is one that a training may replace. */
    Optional<String> contestable() {
        return present()
                .filter(ChampionAlias::isOurs)
                .map(champion -> champion.path("version").asText());
    }

    private Optional<JsonNode> present() {
        return RefusedException.unless(
                        e -> NO_ALIAS.contains(e.code()),
                        () -> client.get("registered-models/alias", Map.of("name", name, "alias", NAME))
                                .path("model_version"))
                .filter(found -> found.has("version"));
    }

    /** A version without the tag is somebody else's, and a person chose it. */
    private static boolean isOurs(JsonNode version) {
        return MlflowServer.tags(version).containsKey(FIGURE_TAG);
    }

    /**
     * Gives a version the alias if it deserves it, and records the decision on the version and on its run.
     *
     * @return what a user would not expect
     */
    Optional<String> decide(MlflowServer.Run run, ModelRegistered model, String version) {
        Map<String, String> own =
                MlflowServer.tags(client.get("model-versions/get", Map.of("name", name, "version", version))
                        .path("model_version"));
        if (PROMOTED.equals(own.get(DECISION_TAG))) {
            // Only once, so that a person can take the alias back.
            recordOnRun(run, new Decision(PROMOTED, own.getOrDefault(REASON_TAG, ""), /* warns= */ false));
            return Optional.empty();
        }
        Decision decision = decision(model, version);
        if (decision.outcome().equals(PROMOTED)) {
            client.post("registered-models/alias", Map.of("name", name, "alias", NAME, "version", version));
        }
        recordOnVersion(version, decision);
        recordOnRun(run, decision);
        return Optional.of(decision.reason()).filter(any -> decision.warns());
    }

    private Decision decision(ModelRegistered model, String version) {
        if (model.tags().containsKey(ModelRegistered.FAILED_CHECK)) {
            return new Decision(
                    NOT_COMPARED,
                    uri(version) + " has failed its check, and does not become @" + NAME,
                    /* warns= */ true);
        }
        Optional<JsonNode> present = present();
        if (present.isEmpty()
                && model.value().filter(value -> value < LEAST_VALUE).isPresent()) {
            String reason = String.format(
                    Locale.ROOT,
                    "%s has learned next to nothing, with an %s of %.1f, and does not become @%s",
                    uri(version),
                    shortName(model.figure()),
                    100 * model.value().get(),
                    NAME);
            return new Decision(NOT_BETTER, reason, /* warns= */ true);
        }
        if (present.isEmpty()) {
            return new Decision(PROMOTED, moves(version) + ", since there was no champion", /* warns= */ false);
        }
        JsonNode champion = present.get();
        String number = champion.path("version").asText();
        if (number.equals(version)) {
            return new Decision(PROMOTED, moves(version), /* warns= */ false);
        }
        if (!isOurs(champion)) {
            return notCompared(number, version, "FlowCut did not register it");
        }
        Map<String, String> tags = MlflowServer.tags(champion);
        Optional<ContestTags> contest = ContestTags.in(model.tags());
        Optional<ContestTags.Scores> scores = contest.filter(held -> held.isAbout(champion))
                .map(ContestTags::scores)
                .orElseGet(() -> ownScores(model, tags));
        if (scores.isPresent()) {
            return byScores(scores.get(), model.figure(), number, version);
        }
        if (replacesEarlierRound(model, tags) && Long.parseLong(version) > Long.parseLong(number)) {
            String reason =
                    ", since the same job made version " + number + " and validated neither; the two were not compared";
            return new Decision(PROMOTED, moves(version) + reason, /* warns= */ true);
        }
        String obstacle = contest.filter(
                        held -> held.isAbout(champion) || held.champion().isEmpty())
                .map(ContestTags::obstacle)
                .filter(cause -> !cause.isEmpty())
                .orElse("the training run has not scored that version, and it was not validated on the same data");
        return notCompared(number, version, obstacle);
    }

    /** Those of their own validations, where both had the same segments. That decides among trainings that ran side by side, or without a server. */
    private static Optional<ContestTags.Scores> ownScores(ModelRegistered model, Map<String, String> champion) {
        return Optional.ofNullable(champion.get(VALUE_TAG))
                .filter(any -> model.figure().equals(champion.get(FIGURE_TAG))
                        && model.judgedOn().equals(champion.get(JUDGED_ON_TAG)))
                .flatMap(toBeat -> model.value()
                        .map(value -> new ContestTags.Scores(
                                value, Double.parseDouble(toBeat), PartTags.loss(champion, model.tags()))));
    }

    /** A self-training registers each of its rounds, as a rule without validation videos, and its result is the last one. */
    private static boolean replacesEarlierRound(ModelRegistered model, Map<String, String> champion) {
        String job = model.tags().get(ModelRegistered.JOB);
        return job != null
                && job.equals(champion.get(ModelRegistered.JOB))
                && model.value().isEmpty()
                && !champion.containsKey(VALUE_TAG);
    }

    private Decision byScores(ContestTags.Scores scores, String figure, String champion, String version) {
        String both = String.format(
                Locale.ROOT,
                ": on the same validation videos, version %s has an %s of %.1f, and version %s of %.1f",
                version,
                shortName(figure),
                100 * scores.model(),
                champion,
                100 * scores.champion());
        if (!scores.loss().isEmpty()) {
            String loss = ", since version " + version + " clearly loses " + scores.loss();
            return new Decision(NOT_BETTER, stays(champion) + loss + both, /* warns= */ true);
        }
        return scores.model() > scores.champion()
                ? new Decision(PROMOTED, moves(version) + both, /* warns= */ false)
                : new Decision(NOT_BETTER, stays(champion) + both, /* warns= */ false);
    }

    private static String shortName(String figure) {
        return figure.replaceFirst(".*/", "");
    }

    private Decision notCompared(String champion, String version, String obstacle) {
        return new Decision(
                NOT_COMPARED,
                stays(champion) + ", since " + obstacle + "; this model is " + uri(version),
                /* warns= */ true);
    }

    private String moves(String version) {
        return ModelVersion.SCHEME + name + "@" + NAME + " is now version " + version;
    }

    private String stays(String champion) {
        return ModelVersion.SCHEME + name + "@" + NAME + " stays version " + champion;
    }

    private String uri(String version) {
        return ModelVersion.SCHEME + name + "/" + version;
    }

    /** A user may have the right to add versions, and none to edit them. */
    private void recordOnVersion(String version, Decision decision) {
        try {
            // The reason first, since the decision ends all later attempts.
            for (Map<String, String> tag :
                    List.of(Map.of(REASON_TAG, decision.reason()), Map.of(DECISION_TAG, decision.outcome()))) {
                Map<String, String> request =
                        new HashMap<>(MlflowServer.tagList(tag).get(0));
                request.putAll(Map.of("name", name, "version", version));
                client.post("model-versions/set-tag", request);
            }
        } catch (RefusedException e) {
            if (e.mayPass()) {
                throw e;
            }
            log.info("only the run of {} has the decision: {}", uri(version), e.getMessage());
        }
    }

    private void recordOnRun(MlflowServer.Run run, Decision decision) {
        String description = MlflowServer.tags(
                        client.get("runs/get", Map.of("run_id", run.id())).at("/run/data"))
                .getOrDefault(MlflowServer.NOTE_TAG, "")
                .replaceAll(Pattern.quote(PARAGRAPH) + ".*", "");
        // Names are the user's text, and must not become markup.
        String text = decision.reason().replaceAll("[^\\p{L}\\p{N}_.,:;/@'-]", " ");
        Map<String, String> tags = Map.of(
                DECISION_TAG,
                decision.outcome(),
                REASON_TAG,
                decision.reason(),
                MlflowServer.NOTE_TAG,
                description + PARAGRAPH + text + ".");
        client.post("runs/log-batch", Map.of("run_id", run.id(), "tags", MlflowServer.tagList(tags)));
    }
}
