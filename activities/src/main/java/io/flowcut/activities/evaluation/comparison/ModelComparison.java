package io.flowcut.activities.evaluation.comparison;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.evaluation.comparison.PredictedOutput.Frame;
import io.flowcut.activities.evaluation.frames.FrameErrors;
import io.flowcut.activities.evaluation.frames.LabelledFrame;
import io.flowcut.activities.evaluation.frames.Scorecard;
import io.flowcut.activities.evaluation.frames.ScoringRules;
import io.flowcut.activities.evaluation.frames.VideoScorer;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.video.input.FolderListing;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Several models in the frames of a ground truth that all of them have predicted.
 *
 * @param scores of each model
 * @param notes what the reader should know of how they were scored
 */
public record ModelComparison(List<Scorecard> scores, ErrorExamples examples, List<String> notes) {
    private static final int NAMED = 3;

    /**
     * @param place of the ground truth, for messages
     * @throws FlowCutException of type BadInput when no labelled object is in a frame that all models have predicted
     */
    public static ModelComparison of(Location place, GroundTruth truth, List<PredictedOutput> models) {
        ScoringRules rules =
                ScoringRules.of(truth.classes(), Lists.transform(models, PredictedOutput::classes), truth.masks());
        Pass pass = new Pass(rules, models);
        truth.videos().forEach(pass::score);
        List<Scorecard> scores =
                pass.videos.stream().map(videos -> new Scorecard(rules, videos)).toList();
        if (pass.frames == 0) {
            throw FlowCutException.badInput(
                    place,
                    "none of its frames is in all predictions; videos are recognised by their content, or by names such as "
                            + truth.videos().getFirst().name());
        }
        if (scores.getFirst().total().objects() == 0) {
            throw FlowCutException.badInput(place, "has no labelled object in the frames that were predicted");
        }

        List<String> notes = new ArrayList<>(truth.notes());
        if (pass.complete < pass.frames) {
            notes.add(Markdown.count(pass.frames - pass.complete, "frame") + " of " + pass.frames
                    + " count no false positives, since they are not marked as complete; mark them in flowcut review");
        }
        if (!pass.lacking.isEmpty()) {
            notes.add("labelled frames that not every model has predicted are left out, in "
                    + FolderListing.some(pass.lacking, NAMED));
        }
        if (rules.classes().isEmpty() && truth.classes().size() > 1) {
            notes.add("classes are ignored, since a model has none, or none has any of the ground truth's: "
                    + FolderListing.some(truth.classes(), NAMED));
        }
        models.stream().flatMap(model -> model.notes().stream()).distinct().forEach(notes::add);
        return new ModelComparison(scores, pass.examples, notes);
    }

    /** Goes through the videos once, for all models. */
    private static final class Pass {
        private final ScoringRules rules;
        private final List<PredictedOutput> models;
        private final List<List<VideoScorer.Scored>> videos = new ArrayList<>();
        private final ErrorExamples examples = new ErrorExamples();
        private final List<String> lacking = new ArrayList<>();
        private long frames;
        private long complete;

        Pass(ScoringRules rules, List<PredictedOutput> models) {
            this.rules = rules;
            this.models = models;
            models.forEach(_ -> videos.add(new ArrayList<>()));
        }

        void score(TrueVideo video) {
            List<Map<Integer, Frame>> predicted =
                    models.stream().map(model -> model.framesFor(video)).toList();
            int[] common = IntStream.of(video.frames())
                    .filter(frame -> predicted.stream().allMatch(own -> own.containsKey(frame)))
                    .toArray();
            if (common.length < video.frames().length) {
                lacking.add(video.name());
            }
            if (common.length == 0) {
                return;
            }
            BiFunction<Integer, Integer, Frame> frameOf = (model, frame) ->
                    Objects.requireNonNull(predicted.get(model).get(frame));
            FrameSize size = frameOf.apply(0, common[0]).size();
            IntFunction<LabelledFrame> labels = video.labels().apply(size);
            // The ids of tracks count within one predicted video, so each clip of a recording is scored by itself.
            ListMultimap<List<LabelledVideo>, Integer> clips = Multimaps.index(
                    Ints.asList(common),
                    frame -> predicted.stream()
                            .map(own -> Objects.requireNonNull(own.get(frame)).video())
                            .toList());
            int done = 0;
            for (Collection<Integer> clip : clips.asMap().values()) {
                List<VideoScorer> scorers =
                        models.stream().map(_ -> new VideoScorer(rules)).toList();
                for (int frame : clip) {
                    LabelledFrame labelled = labels.apply(frame);
                    frames++;
                    complete += labelled.complete() ? 1 : 0;
                    List<FrameErrors> errors = IntStream.range(0, models.size())
                            .mapToObj(m ->
                                    scorers.get(m).add(labelled, models.get(m).objects(frameOf.apply(m, frame), size)))
                            .toList();
                    Frame shown = frameOf.apply(0, frame);
                    examples.offer(
                            new ErrorExamples.Example(
                                    video.name(),
                                    shown.number(),
                                    size,
                                    errors,
                                    () -> models.getFirst().image(shown)),
                            (double) done++ / common.length);
                }
                for (int m = 0; m < models.size(); m++) {
                    videos.get(m)
                            .add(scorers.get(m)
                                    .finish(video.name(), video.membership().group()));
                }
            }
            examples.endVideo();
        }
    }
}
