package io.flowcut.activities.segment;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.segment.sam.SamStep;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets SAM track objects through windows of frames, prompted with the masks of the CRF.
 *
 * @param found the model of this name, which is looked for at its first use
 */
record SamTrackingSegmenter(
        CrfSegmenter crf, String name, Supplier<ModelFolder> found, TrackingRules tracking, ModelRuntime runtime)
        implements Segmenter {
    @Override
    public boolean getsFineMasks() {
        return crf.getsFineMasks();
    }

    @Override
    public Optional<String> sam() {
        return Optional.of(name);
    }

    @Override
    public List<ModelUse> models() {
        return List.of(found.get().use());
    }

    @Override
    public List<Record> settings() {
        return crf.settings();
    }

    @Override
    public boolean storesChunks() {
        return false;
    }

    @Override
    public StepKey keyOfChunk(Proposals proposals, FrameRange chunk) {
        return crf.key(proposals, chunk);
    }

    @Override
    public StepKey key(Proposals proposals, FrameRange window) {
        VideoKeys keys = proposals.keys();
        Stream<StepKey> refined = keys.chunksOf(window).stream().map(chunk -> crf.key(proposals, chunk));
        return SamStep.key(Stream.concat(Stream.of(keys.shots()), refined).toList(), window, found.get());
    }

    @Override
    public StepStats run(Proposals proposals, FrameRange window, Host host, StepProgress progress) {
        VideoKeys keys = proposals.keys();
        VideoInfo video = keys.video();
        ArtifactStore store = host.store();
        double refining = 0;
        for (FrameRange chunk : keys.chunksOf(window)) {
            refining += crf.run(proposals, chunk, host, progress).seconds();
        }
        Function<IntConsumer, List<byte[]>> segmenting = finished -> {
            try (FrameSource source = host.videos().apply(video);
                    ChunkedRecords masks = keys.records(store, window.first(), chunk -> crf.key(proposals, chunk));
                    ChunkedRecords tokens = keys.records(store, window.first(), keys::tokens);
                    VideoMotion motion = new VideoMotion(keys.records(store, window.first(), keys::coarseFlow))) {
                return new SamStep(video, source, masks, tokens, motion, tracking)
                        .process(window, new Shots(store, keys).starts(), runtime, name, finished);
            }
        };
        return host.runner()
                .runWhole(key(proposals, window), window, SamStep.bytes(video, window), segmenting, store, progress)
                .as(Step.CRF.label())
                .plus(StepStats.timed(Step.CRF.label(), refining));
    }
}
