package io.flowcut.activities.label;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowStep;
import io.flowcut.activities.segment.DetectionMasksStep;
import io.flowcut.activities.segment.crf.CrfStep;
import io.flowcut.activities.segment.sam.SamStep;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.StoredChunk;
import io.flowcut.activities.shots.TokensStep;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The keys of all that is made of the chunks of a video: they follow from the video, the settings and the digests of models,
 * so that anybody can look up what exists.
 *
 * @param estimator identity of what estimates optical flow
 * @param objectness digest of that network; empty without it
 * @param sam identity of SAM; empty without it
 */
public record ChunkKeys(
        VideoInfo video,
        PipelineConfig config,
        Proposer proposer,
        String estimator,
        String objectness,
        String sam,
        Map<Step, List<ModelUse>> models) {
    /** The same for another proposer, which needs no other flow. */
    ChunkKeys of(Proposer other) {
        return new ChunkKeys(video, config, other, estimator, objectness, sam, models);
    }

    /** What a step computes with. */
    List<ModelUse> models(Step step) {
        return models.getOrDefault(step, List.of());
    }

    StepKey flow(FrameRange chunk) {
        return FlowStep.key(video, chunk, config, estimator);
    }

    StepKey coarseFlow(FrameRange chunk) {
        return CoarseFlow.key(flow(chunk));
    }

    StepKey tokens(FrameRange chunk) {
        return TokensStep.key(flow(chunk), objectness);
    }

    /** What the steps on a host leave in the store. */
    List<StepKey> onHost(FrameRange chunk) {
        List<StepKey> motion = List.of(coarseFlow(chunk), tokens(chunk));
        return proposer instanceof MotionProposer
                        || proposer instanceof CrowdProposer
                        || proposer instanceof PromptProposer
                ? motion
                : Stream.concat(motion.stream(), Stream.of(proposals(chunk))).toList();
    }

    /** All that is in the store of a chunk when its video is labelled; what there is of the whole video comes with the first. */
    List<StepKey> all(FrameRange chunk) {
        List<StepKey> all =
                new ArrayList<>(List.of(coarseFlow(chunk), tokens(chunk), proposals(chunk), refined(chunk)));
        all.addAll(proposer.kept(this, chunk));
        if (chunk.first() == 0) {
            all.add(shots());
        }
        return all;
    }

    StepKey proposals(FrameRange chunk) {
        return proposer.key(this, chunk);
    }

    StepKey shots() {
        return Shots.key(flow(wholeVideo()));
    }

    FrameRange wholeVideo() {
        return new FrameRange(0, video.frames());
    }

    StepKey refined(FrameRange chunk) {
        return proposer.traits().keyFrames()
                ? DetectionMasksStep.key(proposals(chunk), sam)
                : CrfStep.key(proposals(chunk), config.plan().crf(proposer.traits()));
    }

    /** What the step of the whole video reads and writes of each chunk. */
    List<StoredChunk> ofChunks() {
        return ComputedList.of(
                chunks(), chunk -> new StoredChunk(chunk, coarseFlow(chunk), tokens(chunk), proposals(chunk)));
    }

    /** Whether SAM follows the objects of this proposer through windows. */
    boolean samTracks() {
        return config.plan().samTracks() && !proposer.traits().keyFrames();
    }

    /** The frames whose masks are stored together and begin in one of the {@link #stretches}: itself, or chunks. */
    List<FrameRange> within(FrameRange stretch) {
        return samTracks()
                ? List.of(stretch)
                : chunksOf(stretch).stream()
                        .filter(chunk -> chunk.first() >= stretch.first())
                        .toList();
    }

    /** The masks that are matched, of frames that are stored together. */
    StepKey masks(FrameRange stretch) {
        if (!samTracks()) {
            return refined(stretch);
        }
        List<StepKey> read = Stream.concat(
                        Stream.of(shots()), chunksOf(stretch).stream().map(this::refined))
                .toList();
        return SamStep.key(read, stretch, sam);
    }

    /** The frames whose outlines are drawn together, in order. */
    List<FrameRange> stretches() {
        ChunkConfig stretches = config.plan().windows(video.frames());
        return new ComputedList<>(
                stretches.chunks(video.frames()), i -> FrameRange.ofChunk(i, stretches.frames(), video.frames()));
    }

    /** The chunks that have some of these frames. */
    List<FrameRange> chunksOf(FrameRange frames) {
        int size = config.chunk().frames();
        return IntStream.rangeClosed(frames.first() / size, (frames.end() - 1) / size)
                .mapToObj(this::chunk)
                .toList();
    }

    /** All chunks of the video, in order. */
    List<FrameRange> chunks() {
        return new ComputedList<>(config.chunk().chunks(video.frames()), this::chunk);
    }

    FrameRange chunk(int chunk) {
        return FrameRange.ofChunk(chunk, config.chunk().frames(), video.frames());
    }
}
