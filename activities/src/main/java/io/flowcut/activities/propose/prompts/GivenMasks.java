package io.flowcut.activities.propose.prompts;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.activities.output.Coverage;
import io.flowcut.workflows.config.ClassNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Puts the given masks into the tracks of a video, pixel for pixel. On their way through the steps they may have been resized,
 * hidden by others, or replaced by those of a frame that looks the same. A track with a mask that a person gave has the score 1, like one that a person checked.
 */
final class GivenMasks {
    /** A mask that was carried from a given one to another frame is not a person's, and has at most this score. */
    private static final double BEST_SCORE = 0.99;

    private final VideoPrompts prompts;
    private final Optional<Rle> leftOut;
    private final Set<Integer> checked = new HashSet<>();
    private int lastId;

    GivenMasks(VideoPrompts prompts, ArtifactStore store) {
        this.prompts = prompts;
        leftOut = Optional.ofNullable(Coverage.of(prompts.video, store).ignored());
    }

    /** Called once. */
    List<Track> process(List<Track> tracks, MaskSpill spill, StepProgress progress) {
        lastId = tracks.stream().map(Track::id).reduce(prompts.lastId(), Math::max);
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        TrackSheet sheet = new TrackSheet(spill);
        prompts.video.labelled().frames().forEach(frame -> {
            write(frame, new ArrayList<>(masks.at(frame)), sheet);
            progress.finished(0);
        });
        return sheet.tracks().stream()
                .map(track -> track.scored(checked.contains(track.id()) ? 1 : Math.min(track.score(), BEST_SCORE)))
                .map(track -> track.childOf(prompts.parent(track.id())))
                .toList();
    }

    private void write(int frame, List<MasksByFrame.Seen<Track>> others, TrackSheet sheet) {
        Map<Rle, String> exact = new HashMap<>();
        for (VideoPrompts.Given given : prompts.at(frame)) {
            Rle mask = leftOut.map(given.pixels()::without).orElse(given.pixels());
            if (given.isMask() && mask.area() > 0) {
                Optional<MasksByFrame.Seen<Track>> own = others.stream()
                        .filter(seen -> given.id() > 0
                                ? seen.track().id() == given.id()
                                : Rle.intersection(seen.pixels(), mask) > 0)
                        .max(Comparator.comparingDouble(seen -> seen.pixels().iou(mask)));
                own.ifPresent(others::remove);
                int id = given.id() > 0
                        ? given.id()
                        : own.map(seen -> seen.track().id()).orElseGet(() -> ++lastId);
                TrackClass named = given.category() == null ? null : new TrackClass(given.category(), null);
                sheet.add(id, named, new TrackMask(frame, mask, given.score()));
                if (Scores.isChecked(given.score())) {
                    checked.add(id);
                }
                exact.put(mask, named == null ? ClassNames.NONE : named.name());
            }
        }

        for (MasksByFrame.Seen<Track> seen : others) {
            // An object of another class may overlap a given one.
            Rle rest = seen.pixels()
                    .without(List.copyOf(
                            Maps.filterValues(exact, seen.track()::mayBeOfClass).keySet()));
            TrackMask mask = new TrackMask(frame, rest, Math.min(seen.mask().score(), BEST_SCORE));
            TrackClass named = seen.track().named();
            // The class of a prompt is no guess of a model, so it has no score.
            sheet.add(seen.track().id(), named == null ? null : new TrackClass(named.name(), null), mask);
        }
    }
}
