package io.flowcut.activities.track;

import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;

/**
 * Gives the objects of a shot their identities, whichever proposer has found them. Where individuals were counted in several regions, none leaves
 * its region, so each region has a {@link TrackBuilder} of its own.
 */
final class Tracker {
    private final ObjectCount count;
    private final List<TrackBuilder> builders;

    /** @param clock as for {@link TrackBuilder} */
    Tracker(
            MatchingConfig config,
            TrackingRules rules,
            ObjectCount count,
            MaskSpill spill,
            IntToDoubleFunction clock,
            DetectionTally tally) {
        this.count = count;
        builders = Stream.generate(() -> new TrackBuilder(rules.limits(config), rules, spill, clock, tally))
                .limit(count.groups())
                .toList();
    }

    /** As {@link TrackBuilder#add}. */
    void add(FrameObjects frame, CoarseFlow.Motion motion) {
        List<List<FrameObject>> groups = count.group(frame.objects(), FrameObject::mask);
        for (int i = 0; i < groups.size(); i++) {
            builders.get(i).add(new FrameObjects(frame.frame(), frame.width(), frame.height(), groups.get(i)), motion);
        }
    }

    /** As {@link TrackBuilder#finish}. */
    List<Track> finish() {
        return TrackBuilder.ranked(
                builders.stream().flatMap(builder -> builder.finish().stream()).toList());
    }
}
