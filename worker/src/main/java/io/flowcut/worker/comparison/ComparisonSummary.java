package io.flowcut.worker.comparison;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.common.collect.Lists;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.evaluation.comparison.ModelComparison;
import io.flowcut.activities.evaluation.frames.Difference;
import io.flowcut.activities.evaluation.frames.Metrics;
import io.flowcut.activities.evaluation.frames.Scorecard;
import io.flowcut.activities.video.input.FolderListing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code flowcut compare} writes to comparison.json.
 *
 * @param verdict one or more sentences for each model
 * @param rankedBy {@code maskAP} or {@code boxAP}
 * @param models in the order of the command, so the first one is the baseline
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ComparisonSummary(
        List<String> verdict, String rankedBy, String groundTruth, int videos, List<Model> models, List<String> notes) {
    /** With fewer videos, resampling them says little. */
    private static final int ENOUGH_VIDEOS = 5;

    private static final int NAMED = 3;

    /**
     * @param name short, and unique in the comparison
     * @param source as the user gave it
     * @param predictions the output folder that was scored
     * @param millisecondsPerFrame the time of the model's own step; null where it is not known
     */
    public record Entry(
            String name,
            String source,
            String predictions,
            @Nullable Double millisecondsPerFrame) {}

    /** @param againstBaseline null for the baseline itself */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Model(
            String name,
            String source,
            String predictions,
            @Nullable Double millisecondsPerFrame,
            Metrics total,
            @Nullable Difference againstBaseline,
            Map<String, Metrics> classes,
            Map<String, Metrics> groups,
            Map<String, Metrics> videos) {}

    /** @param notes come before those of the comparison */
    public static ComparisonSummary of(
            Location truth, List<Entry> entries, ModelComparison comparison, List<String> notes) {
        Scorecard baseline = comparison.scores().getFirst();
        List<Model> models = new ArrayList<>();
        for (Entry entry : entries) {
            Scorecard scores = comparison.scores().get(models.size());
            models.add(new Model(
                    entry.name(),
                    entry.source(),
                    entry.predictions(),
                    entry.millisecondsPerFrame(),
                    scores.total(),
                    models.isEmpty() ? null : Difference.of(baseline, scores),
                    scores.byClass(),
                    scores.byGroup(),
                    scores.byVideo()));
        }
        String metric = baseline.rules().masks() ? "mask AP" : "box AP";
        int videos = baseline.videos().size();
        List<String> verdict = models.size() == 1
                ? List.of(alone(models.getFirst(), baseline, metric))
                : models.stream()
                        .skip(1)
                        .map(model -> against(models.getFirst(), model, metric, videos))
                        .toList();
        return new ComparisonSummary(
                verdict,
                metric.replace(" ", ""),
                truth.toString(),
                videos,
                models,
                Stream.concat(notes.stream(), comparison.notes().stream()).toList());
    }

    private static String alone(Model model, Scorecard scores, String metric) {
        Metrics total = model.total();
        Map<String, Double> parts = scores.parts();
        String weakest = parts.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .filter(part -> part.getValue() < Collections.max(parts.values()))
                .map(part ->
                        " It is weakest in " + part.getKey() + ", with an AP50 of " + points(part.getValue()) + ".")
                .orElse("");
        return model.name() + " has a " + metric + " of " + points(total.ap()) + ", and finds "
                + points(Objects.requireNonNull(total.recall())) + "% of the labelled objects." + weakest;
    }

    private static String against(Model baseline, Model model, String metric, int videos) {
        Difference difference = Objects.requireNonNull(model.againstBaseline());
        String scores = ": " + metric + " " + points(model.total().ap()) + " against "
                + points(baseline.total().ap()) + ".";
        boolean measured = !difference.interval().isEmpty();
        String relation;
        if (difference.ap() == 0) {
            relation = " scores the same as ";
        } else if (measured && difference.withinNoise()) {
            relation = " is not clearly " + (difference.ap() > 0 ? "better" : "worse") + " than ";
        } else if (difference.ap() > 0) {
            relation = difference.losses().isEmpty() ? " is better than " : " is only on average better than ";
        } else {
            relation = " is worse than ";
        }
        String losses = difference.losses().isEmpty()
                ? ""
                : " It clearly loses "
                        + FolderListing.some(Lists.transform(difference.losses(), Difference.Loss::text), NAMED) + ".";
        return model.name() + relation + baseline.name() + scores + losses + noise(difference, videos);
    }

    private static String noise(Difference difference, int videos) {
        if (difference.interval().isEmpty()) {
            return " With a single video, it cannot be told whether a difference is noise.";
        }
        return String.format(
                Locale.ROOT,
                " The difference is %s the noise of resampling the %d videos (95%% interval %+.1f to %+.1f)%s.",
                difference.withinNoise() ? "within" : "beyond",
                videos,
                100 * difference.interval().getFirst(),
                100 * difference.interval().getLast(),
                videos < ENOUGH_VIDEOS ? ", although so few videos tell little about it" : "");
    }

    private static String points(double share) {
        return String.format(Locale.ROOT, "%.1f", 100 * share);
    }
}
