package io.flowcut.worker.comparison;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.evaluation.ModelCheck;
import io.flowcut.activities.evaluation.Steadiness;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.run.ModelPublisher;
import io.flowcut.activities.training.sampling.CollectionSample;
import io.flowcut.activities.training.sampling.CollectionSample.Nearest;
import io.flowcut.activities.training.sampling.CollectionSample.Part;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.Comparison.Advice;
import io.flowcut.workflows.training.TrainedModel;
import io.flowcut.workflows.training.Validation;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Measures the model of a self-training on one video after the other, and sums up the advice. */
final class ModelJudge {

    /** Bounds the payload of the result. */
    private static final int MOST_NAMED = 100;

    private final Storage storage;
    private final AssembledDataset dataset;
    private final ListMultimap<String, DatasetVideo> byDigest;
    private final Map<String, Nearest> nearest;
    private final ListMultimap<String, Part> parts;
    private final Set<String> learnedParts = new HashSet<>();
    private final Optional<Double> score;
    private final boolean passed;
    private final Multiset<String> uses = HashMultiset.create();
    private final List<Nearest> toSample = new ArrayList<>();

    /** @param labelled the first labels of the parts of a sample, by their ids */
    ModelJudge(
            Storage storage,
            AssembledDataset dataset,
            ModelPublisher.Summary training,
            CollectionSample sample,
            Map<String, VideoResult> labelled) {
        this.storage = storage;
        this.dataset = dataset;
        byDigest = Multimaps.index(dataset.videos().values(), DatasetVideo::digest);
        nearest = Maps.uniqueIndex(sample.videos(), Nearest::videoId);
        parts = Multimaps.index(sample.parts(), Part::videoId);
        labelled.forEach((id, part) -> {
            if (byDigest.containsKey(part.info().digest())) {
                learnedParts.add(id);
            }
        });
        TrainedModel model = training.rounds().get(training.best() - 1).model();
        score = model.validation().flatMap(Validation::score);
        passed = model.failure(training.config().rounds()).isEmpty();
    }

    /** The ids of the parts that a sample has of a video. */
    List<String> partsOf(String video) {
        return Lists.transform(parts.get(video), Part::id);
    }

    /** For a video that both stages have labelled whole. */
    Advice ofLabelled(VideoResult video, List<Track> predicted, List<Track> first, boolean byAPerson) {
        Advice advice = new LabelAdvice(
                        agreement(video, predicted),
                        steadiness(video, predicted),
                        Optional.of(steadiness(video, first)))
                .ofLabelled(masks(predicted) / Math.max(1, masks(first)), byAPerson);
        uses.add(advice.use());
        return advice;
    }

    Advice ofUnlabelled(VideoResult video, List<Track> predicted) {
        Optional<Nearest> near = Optional.ofNullable(nearest.get(video.videoId()));
        boolean unlike = near.filter(one -> one.unlike() || !learnedParts.contains(one.part()))
                .isPresent();
        Advice advice = new LabelAdvice(agreement(video, predicted), steadiness(video, predicted), Optional.empty())
                .ofUnlabelled(unlike, passed);
        uses.add(advice.use());
        near.filter(one -> advice.use().equals(Advice.NEITHER) && !one.exhausted())
                .ifPresent(toSample::add);
        return advice;
    }

    private static double masks(List<Track> tracks) {
        return tracks.stream().mapToDouble(track -> track.masks().size()).sum();
    }

    private static double steadiness(VideoResult video, List<Track> tracks) {
        LabelledFrames frames = video.info().labelled();
        return new Steadiness()
                .add(tracks, video, new FrameRange(frames.first(), frames.end()))
                .value();
    }

    private Optional<Double> agreement(VideoResult video, List<Track> predicted) {
        ModelCheck check = new ModelCheck();
        for (DatasetVideo taught : byDigest.get(video.info().digest())) {
            // Another region of the same file is another video.
            if (Objects.equals(
                    taught.ignored(),
                    Coverage.of(video.info(), storage.artifacts()).ignored())) {
                dataset.evidence(taught).heldBack().forEach(window -> check.add(window, predicted, video));
            }
        }
        return check.isEmpty() ? Optional.empty() : Optional.of(check.agreement());
    }

    Comparison.Verdict verdict() {
        List<String> unlike = toSample.stream()
                .sorted(Comparator.comparingDouble(Nearest::distance).reversed())
                .limit(MOST_NAMED)
                .map(Nearest::videoId)
                .toList();
        return new Comparison.Verdict(
                score.map(LabelAdvice::rounded),
                passed,
                uses.count(Advice.PREDICTED),
                uses.count(Advice.LABELS),
                uses.count(Advice.NEITHER),
                unlike);
    }
}
