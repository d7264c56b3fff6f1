package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** What a proposer does to the weaker ones and their tracks. */
public sealed interface Role {
    /** Asks a proposer about a video. */
    interface Query<T> {
        T of(VideoKeys keys, Host host, StepProgress progress);
    }

    /** Weaker proposers add only what it lacks. */
    record Leads() implements Role {}

    /**
     * It works only in the shots that it suits. Weaker proposers are known to fail there, and their tracks that lie mostly in these are left out.
     *
     * @param shots those shots, in frames of the view
     * @param alone the settings that ask for this proposer alone, if it suits the video as a whole. It is asked before the plan is made
     */
    record TakesShots(Query<List<FrameRange>> shots, Query<Optional<PipelineConfig>> alone) implements Role {}

    /**
     * Its tracks replace those of weaker proposers only where they show these to be wrong.
     *
     * @param idle whether it has found nothing, so that there is nothing to track
     */
    record NeedsEvidence(Query<Boolean> idle) implements Role {}

    /** It leads, and its tracks get the masks that a person gave, pixel for pixel. */
    record KeepsGivenMasks(Insertion insertion) implements Role {
        public interface Insertion {
            /** @param video the whole video */
            List<Track> into(
                    List<Track> tracks, VideoInfo video, ArtifactStore store, MaskSpill spill, StepProgress progress);
        }
    }

    /** Its objects are not tracked, but change the finished tracks of the others. */
    record Revises(Query<Revision> revision) implements Role {}

    /** @param identity tells apart whatever changes tracks differently */
    record Revision(String identity, BiFunction<List<Track>, MaskSpill, List<Track>> change) {}
}
