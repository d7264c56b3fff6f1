package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.stream.Stream;

/** The masks that the segmenters of some proposers make, in the chunks that begin among some frames. */
record ProposerMasks(List<Proposer> proposers) {
    Stream<StepKey> keys(VideoKeys keys, FrameRange frames) {
        return proposers.stream()
                .flatMap(proposer -> proposer.segmenter().units(keys, frames).stream()
                        .map(unit -> proposer.segmenter().key(proposer.proposals(keys), unit)));
    }

    /** Makes those that are not stored. */
    StepStats make(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        StepStats none = StepStats.timed(Step.REFINE.label(), 0);
        StepStats all = none;
        for (Proposer proposer : proposers) {
            Segmenter segmenter = proposer.segmenter();
            StepStats own = segmenter.units(keys, frames).stream()
                    .map(unit -> segmenter
                            .run(proposer.proposals(keys), unit, host, progress)
                            .with(segmenter.models()))
                    .reduce(none, StepStats::plus);
            all = beside(own, all);
        }
        return all;
    }

    /** Adds work on the same frames, each of which counts once. */
    static StepStats beside(StepStats counted, StepStats other) {
        return counted.plus(StepStats.timed(other.step(), other.seconds()).with(other.models()));
    }
}
