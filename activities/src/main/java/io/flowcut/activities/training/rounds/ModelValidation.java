package io.flowcut.activities.training.rounds;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.Validation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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

    /**
     * Step and time are left to the caller.
     *
     * @param predictor labels videos with the same model
     */
    public Validation validate(ScoredModel model, VideoPredictor predictor) {
        ValidationSamples samples = samples();
        ValidationVideos videos = new ValidationVideos(dataset, storage, parent);
        Optional<Validation> heldBack = dataset.heldBackWindows() == 0
                ? Optional.empty()
                : Optional.of(new HeldBackValidation(dataset, predictor, storage)
                        .process(model.classes(), samples, frames -> alive.run()));
        Validation metrics =
                heldBack.filter(any -> !dataset.hasValidationVideos()).orElseGet(() -> score(model, videos, samples));
        if (!metrics.hasMetrics()) {
            metrics = heldBack.orElse(metrics);
        }
        return new Validation(
                0,
                0,
                metrics.ap50(),
                metrics.ap(),
                metrics.segments(),
                metrics.hasMetrics()
                        ? Optional.of(storage.artifacts().put("image/png", samples.png()))
                        : Optional.empty(),
                heldBack.flatMap(Validation::score),
                metrics.classes(),
                videos.leftOut().isEmpty() ? "" : Sha256.of(Json.text(videos.leftOut())),
                warnings(videos, metrics),
                /* ofBoxes= */ !model.masks() && metrics.segments() > 0);
    }

    private List<String> warnings(ValidationVideos videos, Validation metrics) {
        List<String> warnings = new ArrayList<>();
        if (!videos.learned().isEmpty()) {
            warnings.add("left out of the validation, since the model of network.weights has learned from them: "
                    + ValidationVideos.named(videos.learned()));
        }
        if (!videos.unreadable().names().isEmpty()) {
            warnings.add("left out of the validation, since the videos are gone, have changed or cannot be read: "
                    + ValidationVideos.named(videos.unreadable().names()));
        }
        if (!metrics.hasMetrics()) {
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
            // A class-agnostic AP would not notice, but the programs that use the alias would.
            return contest.preventedBy("the new model lacks classes of the champion: " + ValidationVideos.named(lost));
        }
        if (champion.masks() && !model.masks()) {
            // The programs that use the alias would then need SAM.
            return contest.preventedBy("the champion gives masks, and the new model only boxes");
        }
        ValidationVideos videos = new ValidationVideos(dataset, storage, parent, ofChampion);
        Set<String> leftOut;
        Validation ofModel;
        Validation toBeat;
        // A video that turns out to be unreadable must not count for only one of the two.
        do {
            leftOut = videos.leftOut();
            toBeat = score(champion, videos, samples());
            ofModel = score(champion.masks() ? model : model.byBoxes(), videos, samples());
        } while (!leftOut.equals(videos.leftOut()));
        if (!ofModel.hasMetrics()) {
            return contest.preventedBy("no validation video is left that neither model has learned from");
        }
        return contest.scored(ofModel, toBeat, doubts(ofChampion));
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

    private Validation score(ScoredModel model, ValidationVideos videos, ValidationSamples samples) {
        return new SegmentValidation(videos, storage, MOST_SEGMENTS).process(model, LOWEST_SCORE, samples, alive);
    }

    private ValidationSamples samples() {
        return new ValidationSamples(new LabelledVideos(storage), PredictionConfig.DEFAULT.minScore());
    }
}
