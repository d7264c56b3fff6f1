package io.flowcut.activities.evaluation;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoResult;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How much tracks behave like objects, from 0 to 1: they keep their area, and they neither appear nor vanish inside the frame. It is the mean ratio of the
 * smaller to the larger area of nearby masks, in which each sudden end and each gap counts as some ratios of 0.
 */
public final class Steadiness {

    /** Masks between the two that are compared. Those between two key frames are interpolated, and so steady by construction. */
    private static final int LAG = 3;

    /** The masks that a sudden end or a gap outweighs. */
    private static final int BREAK = 4;

    private double ratios;
    private double count;

    /** Adds what the tracks of a video have in some frames. */
    public Steadiness add(List<Track> tracks, VideoResult video, FrameRange range) {
        LabelledFrames labelled = video.info().labelled();
        Box region = video.info().footage().region();
        Set<Integer> cuts = Stream.concat(video.shots().stream(), Stream.of(range.first(), range.end()))
                .map(labelled::before)
                .collect(Collectors.toSet());
        Set<Integer> parents = tracks.stream().map(Track::parent).collect(Collectors.toSet());
        for (Track track : tracks) {
            List<TrackMask> all = track.masks();
            List<TrackMask> masks =
                    all.subList(TrackMask.before(all, range.first()), TrackMask.before(all, range.end()));
            int previous = -1;
            for (int i = 0; i < masks.size(); i++) {
                Rle mask = masks.get(i).mask();
                int position = labelled.before(masks.get(i).frame());
                if (i > 0) {
                    long earlier = masks.get(Math.max(0, i - LAG)).mask().area();
                    ratios += (double) Math.min(earlier, mask.area()) / Math.max(1, Math.max(earlier, mask.area()));
                    count++;
                }
                boolean appears = (i == 0 ? track.parent() == 0 : position > previous + 1) && !cuts.contains(position);
                boolean vanishes =
                        i == masks.size() - 1 && !parents.contains(track.id()) && !cuts.contains(position + 1);
                if ((appears || vanishes) && isInside(mask, region)) {
                    count += BREAK;
                }
                previous = position;
            }
        }
        return this;
    }

    private static boolean isInside(Rle mask, Box region) {
        Box around = mask.box().grown(0.25);
        return around.within(region).equals(around);
    }

    /** It is 0 without tracks. */
    public double value() {
        return count == 0 ? 0 : ratios / count;
    }
}
