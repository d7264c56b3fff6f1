package io.flowcut.activities.training.rounds;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.evaluation.frames.Difference;
import io.flowcut.activities.evaluation.frames.Metrics;
import io.flowcut.activities.evaluation.frames.Scorecard;
import io.flowcut.activities.evaluation.frames.ScoringRules;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.ContestScores;
import io.flowcut.workflows.training.Validation;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Scores trained models on what a dataset keeps for that: its validation videos, and its held-back windows.
 *
 * @param parent what the model that the training started from has learned from
 * @param alive to be called often; throws when the work shall stop
 */
public record ModelValidation(AssembledDataset dataset, Storage storage, TrainingVideos parent, Runnable alive) {
    /** Segments of a validation at most: enough for a stable metric, and done in about a minute. */
    private static final int MOST_SEGMENTS = 200;

    /** Lowest score of an object in a validation; average precision needs unsure objects as well. */
    private static final double LOWEST_SCORE = 0.05;

    private static final int NAMED_LOSSES = 3;

    /**
     * Step and time are left to the caller.
     *
     * @param predictor labels videos with the same model
     */
    public Validation validate(ScoredModel model, VideoPredictor predictor) {
        ValidationSamples samples = samples();
        ValidationVideos videos = new ValidationVideos(dataset, storage, parent);
        ScoringRules rules = rules(model);
        Optional<HeldBackValidation.Result> heldBack = dataset.heldBackWindows() == 0
                ? Optional.empty()
                : new HeldBackValidation(dataset, predictor, storage).process(rules, samples, frames -> alive.run());
        SegmentValidation.Result ofVideos = dataset.heldBackWindows() > 0 && !dataset.hasValidationVideos()
                ? new SegmentValidation.Result(new Scorecard(rules, List.of()), 0)
                : score(model, rules, videos, samples);
        boolean validated = ofVideos.segments() > 0;
        Scorecard scores = validated
                ? ofVideos.scores()
                : heldBack.map(HeldBackValidation.Result::scores).orElse(ofVideos.scores());
        boolean hasMetrics = validated || heldBack.isPresent();
        Metrics total = scores.total();
        return new Validation(
                0,
                0,
                total.ap50(),
                total.ap(),
                ofVideos.segments(),
                hasMetrics ? Optional.of(storage.artifacts().put("image/png", samples.png())) : Optional.empty(),
                heldBack.map(HeldBackValidation.Result::check),
                Maps.transformValues(Maps.filterValues(scores.byClass(), one -> one.objects() > 0), Metrics::ap50),
                videos.leftOut().isEmpty() ? "" : Sha256.of(Json.text(videos.leftOut())),
                warnings(videos, hasMetrics),
                /* ofBoxes= */ !model.masks() && validated,
                /* parts= */ ofVideos.scores().parts());
    }

    /** The AP of a model on the validation videos; empty where none is left. */
    public Optional<Double> ap(ScoredModel model) {
        return Optional.of(score(model, rules(model), new ValidationVideos(dataset, storage, parent), samples()))
                .filter(result -> result.segments() > 0)
                .map(result -> result.scores().total().ap());
    }

    private ScoringRules rules(ScoredModel... models) {
        List<String> classes = (dataset.hasValidationVideos() ? dataset.val() : dataset.train()).classes();
        return ScoringRules.of(
                classes,
                Stream.of(models).map(ScoredModel::classes).toList(),
                Stream.of(models).allMatch(ScoredModel::masks));
    }

    private List<String> warnings(ValidationVideos videos, boolean hasMetrics) {
        List<String> warnings = new ArrayList<>();
        if (!videos.learned().isEmpty()) {
            warnings.add("left out of the validation, since the model of network.weights has learned from them: "
                    + ValidationVideos.named(videos.learned()));
        }
        if (!videos.unreadable().names().isEmpty()) {
            warnings.add("left out of the validation, since the videos are gone, have changed or cannot be read: "
                    + ValidationVideos.named(videos.unreadable().names()));
        }
        if (!hasMetrics) {
            warnings.add("the model is not validated, since no validation frames with objects are left");
        } else if (!parent.complete()) {
            warnings.add(
                    "the metrics may be too high, since the model of network.weights does not record all videos that it has learned from");
        }
        List<String> withWindows = ValidationVideos.learnedBy(
                parent,
                dataset.videos(Split.TRAIN).stream()
                        .filter(video -> !dataset.evidence(video).heldBack().isEmpty())
                        .toList());
        if (!withWindows.isEmpty()) {
            warnings.add(
                    "the score on held-back tracks may be too high, since the model of network.weights has learned from their videos: "
                            + ValidationVideos.named(withWindows));
        }
        return warnings;
    }

    /**
     * Scores a new model and the champion on the same segments. Against a champion without masks, only the boxes count.
     *
     * @param ofChampion what the champion has learned from
     */
    public Contest compare(ScoredModel model, ScoredModel champion, TrainingVideos ofChampion, Contest contest) {
        if (model.identity().equals(champion.identity())) {
            return contest.preventedBy("the two are the same model");
        }
        List<String> lost = new ArrayList<>(champion.classes());
        lost.removeIf(name -> name.equals(ClassNames.NONE) || model.classes().contains(name));
        if (!lost.isEmpty()) {
            // The validation videos may not have them, but the programs that use the alias would notice.
            return contest.preventedBy("the new model lacks classes of the champion: " + ValidationVideos.named(lost));
        }
        if (champion.masks() && !model.masks()) {
            // The programs that use the alias would then need SAM.
            return contest.preventedBy("the champion gives masks, and the new model only boxes");
        }
        ValidationVideos videos = new ValidationVideos(dataset, storage, parent, ofChampion);
        ScoringRules rules = rules(model, champion);
        Map<String, FrameRange> leftOut;
        SegmentValidation.Result ofModel;
        SegmentValidation.Result toBeat;
        // A video that turns out to be unreadable must not count for only one of the two.
        do {
            leftOut = videos.leftOut();
            toBeat = score(champion, rules, videos, samples());
            ofModel = score(model, rules, videos, samples());
        } while (!leftOut.equals(videos.leftOut()));
        if (ofModel.segments() == 0) {
            return contest.preventedBy("no validation video is left that neither model has learned from");
        }
        List<String> losses =
                Lists.transform(Difference.losses(toBeat.scores(), ofModel.scores()), Difference.Loss::text);
        ContestScores scores = new ContestScores(
                ofModel.scores().total().ap(),
                toBeat.scores().total().ap(),
                contest.version(),
                ofModel.segments(),
                losses.isEmpty() ? "" : FolderListing.some(losses, NAMED_LOSSES));
        return contest.scored(scores, doubts(ofChampion));
    }

    private List<String> doubts(TrainingVideos ofChampion) {
        List<String> doubts = new ArrayList<>();
        List<String> learned = new ArrayList<>(ValidationVideos.learnedBy(ofChampion, dataset.videos(Split.VAL)));
        learned.removeAll(ValidationVideos.learnedBy(parent, dataset.videos(Split.VAL)));
        if (!learned.isEmpty()) {
            doubts.add("left out of the comparison with the champion, since the champion has learned from them: "
                    + ValidationVideos.named(learned));
        }
        if (!parent.complete()) {
            doubts.add(
                    "the new model's AP may be too high, since it does not record all videos that it has learned from");
        }
        if (!ofChampion.complete()) {
            doubts.add(
                    "the champion's AP may be too high, since it does not record all videos that it has learned from");
        }
        return doubts;
    }

    private SegmentValidation.Result score(
            ScoredModel model, ScoringRules rules, ValidationVideos videos, ValidationSamples samples) {
        return new SegmentValidation(videos, storage, MOST_SEGMENTS)
                .process(model, rules, LOWEST_SCORE, samples, alive);
    }

    private ValidationSamples samples() {
        return new ValidationSamples(new LabelledVideos(storage), PredictionConfig.DEFAULT.minScore());
    }
}
