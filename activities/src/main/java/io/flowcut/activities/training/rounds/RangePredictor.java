package io.flowcut.activities.training.rounds;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;

/** Labels some frames of a dataset's video with a model. */
record RangePredictor(VideoPredictor predictor, Storage storage) {

    /** A result for each run of ranges that overlap or touch, in their order. The frames between the clips of a recording are not read. */
    List<VideoResult> process(DatasetVideo video, List<LabelledFrames> ranges, StepProgress progress) {
        List<FrameRange> spans = ranges.stream()
                .map(range -> new FrameRange(range.first(), range.end()))
                .toList();
        return FrameRanges.with(spans, List.of()).stream()
                .map(run -> ranges.stream()
                        .filter(range -> run.first() <= range.first() && range.first() < run.end())
                        .toList())
                .map(run -> predictor.process(probe(video, run, progress), progress))
                .toList();
    }

    /** The video from the first to the last of its ranges, at the highest of their frame rates. */
    private VideoInfo probe(DatasetVideo video, List<LabelledFrames> ranges, StepProgress progress) {
        int first = ranges.stream().mapToInt(LabelledFrames::first).min().orElseThrow();
        int end = ranges.stream().mapToInt(LabelledFrames::end).max().orElseThrow();
        double step = ranges.stream().mapToDouble(LabelledFrames::step).min().orElseThrow();
        LabelledVideos videos = new LabelledVideos(storage);
        VideoSource source = videos.source(video);
        if (first > 0 || end < video.frames()) {
            source = source.with(source.settings().between(first, end));
        }
        if (step > 1) {
            double rate = new VideoProber(storage).length(source).rate();
            source = source.with(source.settings().at(rate / step));
        }
        VideoInfo info = predictor.probe(source, progress);
        // Otherwise it has changed, which is refused, or was labelled when it was read in another way.
        return info.digest().equals(video.digest()) ? info : videos.info(video);
    }
}
