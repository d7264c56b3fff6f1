package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.propose.api.DetectorModel;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.ChunkRequest;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;

/**
 * Takes a video through the steps of {@code flowcut predict} on this thread, for work that is an activity itself. The steps have the same keys as
 * in a workflow, so both give the same tracks and reuse each other's chunks.
 */
public record VideoPredictor(Host host, Networks networks, VideoProber prober, PipelineConfig config) {

    /** The classes that the model gives. */
    public List<String> classes() {
        return config.detector().named()
                ? DetectorModel.find(config.detector(), networks).card().names()
                : networks.trained().find(config.prediction().model()).summary().classes();
    }

    public VideoInfo probe(VideoSource source, StepProgress progress) {
        return prober.probe(source.with(config.method().footage(source.settings())), progress);
    }

    public VideoResult process(VideoInfo video, StepProgress progress) {
        ChunkActivitiesImpl chunks = new ChunkActivitiesImpl(host, networks);
        VideoActivitiesImpl videos = new VideoActivitiesImpl(prober, host, networks);
        VideoWork work = VideoWork.of(video.view(), config, networks);
        for (FrameRange frames : work.keys().chunks()) {
            ChunkRequest chunk = new ChunkRequest(video.view(), frames, config);
            if (!work.ofFirstPass(frames).allMatch(key -> host.store().has(key.hex()))) {
                if (work.planner().hasFlow()) {
                    chunks.estimateFlowAndObjectness(chunk, progress);
                }
                chunks.run((config.detector().named() ? Step.DETECT : Step.PREDICT).label(), chunk, progress);
            }
            // A step finishes its chunk when the worker stops, so this is where that is heard.
            progress.finished(frames.end());
        }
        ChunkRequest all = ChunkRequest.all(video, config);
        List<Integer> shots = videos.findObjects(all, progress).shots();
        for (FrameRange frames : work.keys().chunks()) {
            videos.refineMasks(new ChunkRequest(video.view(), frames, config), progress);
            progress.finished(frames.end());
        }
        return videos.matchMasks(all, progress).of(video, List.of(), shots);
    }
}
