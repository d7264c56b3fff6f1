package io.flowcut.activities.output;

import com.google.common.collect.Multimaps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeRangeSet;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.workflows.Markdown;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Places the clips of the files that a list divides between splits. Of two clips that share frames, the one for the later purpose wins: test before
 * validation, and validation before training.
 */
final class ListedClips {
    private static final List<String> PURPOSES = List.of(Split.TEST, Split.VAL);

    private final List<Split.Video> videos;
    private final IdentityHashMap<Split.Video, Placement> placed = new IdentityHashMap<>();

    /** The clips that the rule for whole recordings must not see, since their file has clips in an earlier split. */
    private final Set<Split.Video> hidden = Sets.newIdentityHashSet();

    ListedClips(List<Split.Video> videos, Consumer<String> warn) {
        this.videos = videos;
        for (Collection<Split.Video> clips :
                Multimaps.index(videos, Split.Video::content).asMap().values()) {
            if (clips.stream().map(clip -> clip.listed().split()).distinct().count() > 1) {
                divide(new ArrayList<>(clips), warn);
            }
        }
    }

    private void divide(List<Split.Video> clips, Consumer<String> warn) {
        boolean validates = false;
        for (String purpose : PURPOSES) {
            List<Split.Video> own =
                    clips.stream().filter(clip -> clip.isListedAs(purpose)).toList();
            clips.removeIf(clip -> clip.isListedAs(purpose));
            RangeSet<Integer> taken = TreeRangeSet.create();
            own.forEach(clip -> taken.add(span(clip)));
            List<Split.Video> overlapping =
                    clips.stream().filter(clip -> taken.intersects(span(clip))).toList();
            if (!overlapping.isEmpty()) {
                warn.accept(Location.of(overlapping.getFirst().uri()) + ": left out "
                        + Markdown.count(overlapping.size(), "clip") + " with frames of its split " + purpose);
            }
            clips.removeIf(clip -> taken.intersects(span(clip)));
            overlapping.forEach(clip -> placed.put(clip, Placement.LEFT_OUT));
            hidden.addAll(overlapping);
            boolean test = purpose.equals(Split.TEST);
            own.forEach(clip -> placed.put(clip, test ? Placement.LEFT_OUT : Placement.VALIDATION));
            if (test && !clips.isEmpty()) {
                hidden.addAll(own);
            }
            validates |= !test && !own.isEmpty();
        }
        if (validates) {
            clips.forEach(clip -> placed.put(clip, Placement.TRAINING));
        }
    }

    private static Range<Integer> span(Split.Video clip) {
        return FrameRanges.around(clip.reader().framesInUse())
                .map(frames -> Range.closedOpen(frames.first(), frames.end()))
                .orElse(Range.closedOpen(0, 0));
    }

    /** The videos that the rule for whole recordings is applied to. */
    List<Split.Video> remaining() {
        return videos.stream().filter(video -> !hidden.contains(video)).toList();
    }

    /** Empty where that rule decides. */
    Optional<Placement> placement(Split.Video video) {
        return Optional.ofNullable(placed.get(video));
    }
}
