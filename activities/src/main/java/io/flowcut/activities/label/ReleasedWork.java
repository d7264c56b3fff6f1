package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.segment.Segmenter.Proposals;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.stream.Stream;

/**
 * A proposer whose method has changed, as released workers see it. Any step of a video may go to such a worker, which derives its own keys from the
 * request, and begins the video again if nothing is stored under them. So today's objects and masks are linked under those keys too.
 */
record ReleasedWork(VideoKeys keys, Proposer today, Proposer released) {
    /** Released workers make up for the proposers that may be skipped, so these need nothing. */
    static Stream<ReleasedWork> of(VideoWork work) {
        return work.proposers().stream()
                .filter(proposer -> !proposer.mayBeSkipped())
                .flatMap(proposer ->
                        proposer
                                .released()
                                .map(released -> new ReleasedWork(work.keys(), proposer, released))
                                .stream());
    }

    /** Whether only a released worker has found the objects of the video. They are stored in the order of the chunks. */
    boolean isAlone(ArtifactStore store) {
        FrameRange last = keys.chunks().get(keys.chunks().size() - 1);
        return !store.has(today.key(keys, last).hex())
                && store.has(released.key(keys, last).hex());
    }

    void shareObjects(ArtifactStore store, StepProgress progress) {
        StepProgress linked = progress.tally("chunks linked");
        for (FrameRange chunk : keys.chunks()) {
            link(store, today.key(keys, chunk), released.key(keys, chunk));
            linked.finished(0);
        }
    }

    /** Sees to it that both have masks in these windows, whichever has made them. */
    void shareMasks(List<FrameRange> windows, Host host, StepProgress progress) {
        StepProgress checked = progress.tally("chunks checked");
        for (FrameRange window : windows) {
            for (FrameRange unit : today.segmenter().units(keys, window)) {
                supply(today.proposals(keys), released.proposals(keys), unit, host, progress);
                supply(released.proposals(keys), today.proposals(keys), unit, host, progress);
                checked.finished(0);
            }
        }
    }

    /** Where the two have different objects, each needs its own masks, or a video would mix the identities of two methods. */
    private void supply(Proposals to, Proposals from, FrameRange unit, Host host, StepProgress progress) {
        ArtifactStore store = host.store();
        Segmenter segmenter = today.segmenter();
        if (store.has(segmenter.key(to, unit).hex())) {
            return;
        }
        List<FrameRange> chunks = keys.chunksOf(unit);
        if (chunks.stream().allMatch(chunk -> hasSameObjects(store, chunk))) {
            chunks.forEach(chunk -> link(store, segmenter.keyOfChunk(from, chunk), segmenter.keyOfChunk(to, chunk)));
            link(store, segmenter.key(from, unit), segmenter.key(to, unit));
        }
        if (!store.has(segmenter.key(to, unit).hex())) {
            segmenter.run(to, unit, host, progress);
        }
    }

    private boolean hasSameObjects(ArtifactStore store, FrameRange chunk) {
        return store.find(today.key(keys, chunk).hex())
                .equals(store.find(released.key(keys, chunk).hex()));
    }

    /** What is stored already stays, since a running video may depend on it. */
    private static void link(ArtifactStore store, StepKey from, StepKey to) {
        if (!store.has(to.hex())) {
            store.find(from.hex()).ifPresent(result -> store.link(to.hex(), result));
        }
    }
}
