package io.flowcut.activities.training.rounds;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.evaluation.frames.FrameInstance;
import io.flowcut.activities.evaluation.frames.LabelledFrame;
import io.flowcut.activities.evaluation.frames.Scorecard;
import io.flowcut.activities.evaluation.frames.ScoringRules;
import io.flowcut.activities.evaluation.frames.VideoScorer;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.Example;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Scores a model in the frames of a dataset's validation segments, as {@code flowcut compare} does. Of many segments it takes some, evenly spread. Their
 * frames count as completely labelled, as they do in training.
 */
public record SegmentValidation(ValidationVideos videos, Storage storage, int most) {
    /** @param segments 0 where no segment with an object is left, since every model has an AP of 0 on background alone */
    public record Result(Scorecard scores, int segments) {}

    /**
     * @param minScore score of an object that counts as found
     * @param samples is offered every segment that is looked at
     * @param alive called after each segment; what it throws ends the work
     * @throws FlowCutException of type BadInput when the dataset has nothing to validate on
     */
    public Result process(
            ScoredModel model, ScoringRules rules, double minScore, ValidationSamples samples, Runnable alive) {
        List<Example> segments = Example.spread(videos.segments(), most);
        int count = segments.size();
        int scored = 0;
        Map<DatasetVideo, VideoScorer> scorers = new LinkedHashMap<>();
        SetMultimap<String, Integer> seen = HashMultimap.create();
        try (ScoredModel.Loaded loaded = model.open().apply(storage)) {
            for (int i = 0; i < count; i++) {
                Example segment = segments.get(i);
                DatasetVideo video = segment.video();
                Optional<List<List<FrameInstance>>> clip = videos.unreadable()
                        .tryReading(video, () -> loaded.predict(segment, minScore))
                        .map(frames -> frames.stream()
                                .map(SegmentValidation::instances)
                                .toList());
                if (clip.isEmpty()) {
                    continue;
                }
                // It reads the video itself, where the clip may have come from the scratch folder.
                int number = i;
                var _ = videos.unreadable().tryReading(video, () -> {
                    samples.offer(number, count, segment, clip.get().getFirst());
                    return number;
                });

                VideoScorer scorer = scorers.computeIfAbsent(video, _ -> new VideoScorer(rules));
                Example visible = segment.flattened();
                for (int t = 0; t < segment.frames().size(); t++) {
                    // Neighbouring segments share frames.
                    if (seen.put(video.name(), segment.frames().get(t))) {
                        scorer.add(labels(visible, t), clip.get().get(t));
                    }
                }
                scored++;
                alive.run();
            }
        }
        List<VideoScorer.Scored> all = new ArrayList<>();
        scorers.forEach((video, scorer) -> all.add(scorer.finish(video.name(), video.group())));
        Scorecard scores = new Scorecard(rules, all);
        return new Result(scores, scores.total().objects() > 0 ? scored : 0);
    }

    private static LabelledFrame labels(Example segment, int t) {
        List<FrameInstance> objects = new ArrayList<>();
        for (SegmentObject object : segment.objects()) {
            if (object.masks().get(t).area() > 0) {
                objects.add(FrameInstance.of(
                        objects.size(), object.className(), 1, object.masks().get(t)));
            }
        }
        return new LabelledFrame(objects, List.of(), segment.video().ignored(), /* complete= */ true);
    }

    /** The objects are not tracked, since a validation has no use for tracking metrics. */
    private static List<FrameInstance> instances(List<FrameObject> objects) {
        return IntStream.range(0, objects.size())
                .mapToObj(i -> FrameInstance.of(
                        i,
                        objects.get(i).category(),
                        objects.get(i).score(),
                        objects.get(i).mask()))
                .filter(instance -> !instance.box().isEmpty())
                .toList();
    }
}
