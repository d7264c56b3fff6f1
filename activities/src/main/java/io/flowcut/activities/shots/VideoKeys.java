package io.flowcut.activities.shots;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowStep;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The chunks of a video, and the keys of what all proposers share: flow, tokens and shots. They follow from the video, the settings and the
 * digests of models, so that anybody can look up what exists.
 *
 * @param video the view
 * @param estimator identity of what estimates optical flow; empty where no proposer needs it
 * @param objectness digest of that network; empty without it
 * @param hasShots whether cuts are looked for; else the video is one shot
 * @param forwardOnly whether flow is estimated to the later frame alone
 */
public record VideoKeys(
        VideoInfo video,
        PipelineConfig config,
        String estimator,
        String objectness,
        boolean hasShots,
        boolean forwardOnly) {

    public FramePairing pairing() {
        return new FramePairing(video.frames(), config.flow().stride(), forwardOnly);
    }

    public boolean hasFlow() {
        return !estimator.isEmpty();
    }

    /** Whether a detector stores the colours of each frame under {@link #tokens}, which it does in a plan without flow. */
    public boolean hasColoursOfDetector() {
        return !hasFlow() && config.detector().named() && !config.detector().tracks();
    }

    public StepKey flow(FrameRange chunk) {
        return FlowStep.key(video, chunk, config, estimator, forwardOnly);
    }

    public StepKey coarseFlow(FrameRange chunk) {
        return CoarseFlow.key(flow(chunk));
    }

    public StepKey tokens(FrameRange chunk) {
        return TokensStep.key(flow(chunk), objectness);
    }

    public StepKey shots() {
        return Shots.key(hasColoursOfDetector() ? tokens(wholeVideo()) : flow(wholeVideo()));
    }

    public FrameRange wholeVideo() {
        return new FrameRange(0, video.frames());
    }

    /** All chunks of the video, in order. */
    public List<FrameRange> chunks() {
        return new ComputedList<>(config.chunk().chunks(video.frames()), this::chunk);
    }

    /** The chunks that have some of these frames. */
    public List<FrameRange> chunksOf(FrameRange frames) {
        int size = config.chunk().frames();
        return IntStream.rangeClosed(frames.first() / size, (frames.end() - 1) / size)
                .mapToObj(this::chunk)
                .toList();
    }

    private FrameRange chunk(int chunk) {
        return FrameRange.ofChunk(chunk, config.chunk().frames(), video.frames());
    }

    /** The frames whose masks one activity makes, in order: chunks, or the longer windows through which SAM tracks. */
    public List<FrameRange> windows() {
        return cut(config.method().windows(video.frames()));
    }

    /** The frames that one activity of a stage by parts works on, in order. */
    public List<FrameRange> parts() {
        return cut(config.method().parts(video.frames()));
    }

    private List<FrameRange> cut(ChunkConfig into) {
        return new ComputedList<>(
                into.chunks(video.frames()), i -> FrameRange.ofChunk(i, into.frames(), video.frames()));
    }

    /** Reads a step's records of the video, from a frame on. */
    public ChunkedRecords records(RecordStore store, int first, Function<FrameRange, StepKey> key) {
        return new ChunkedRecords(first, store, chunks(), chunk -> chunk, key);
    }
}
