package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.propose.prompts.GivenMasks;
import io.flowcut.activities.propose.prompts.VideoPrompts;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.track.TrackCombination;
import io.flowcut.activities.track.VideoMatching;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The tracks of a video: each proposer's masks are matched alone, and then the tracks are combined, the strongest first.
 *
 * @param video the whole video
 */
record ProposerMatching(ArtifactStore store, VideoInfo video, StepProgress progress) {
    MatchingResult process(List<ChunkKeys> all) {
        List<ChunkKeys> proposers = all.stream()
                .filter(keys -> !keys.proposer().isIdle(keys, store))
                .toList();
        ChunkKeys first = proposers.get(0);
        Plan plan = first.config().plan();
        List<Integer> shots = new Shots(store, first.shots()).starts();
        List<MatchingResult> parts =
                proposers.stream().map(keys -> match(keys, shots)).toList();
        boolean prompted = plan.has(Plan.Proposer.PROMPTS);
        if (parts.size() == 1 && !prompted) {
            return named(parts.get(0), proposers, false);
        }
        MatchingResult combined = new VideoMatching(store)
                .combine(
                        video,
                        parts,
                        shots,
                        plan.config().matching(),
                        plan.proposers() + " " + TrackCombination.VERSION,
                        (tracks, spill) -> combine(tracks, proposers, plan, spill),
                        progress);
        Set<String> used = new HashSet<>();
        VideoTracks.forEach(store, combined.tracks(), progress, track -> used.add(track.className()));
        return named(combined, proposers, used.contains(ClassNames.NONE));
    }

    private MatchingResult match(ChunkKeys keys, List<Integer> shots) {
        List<VideoMatching.Chunk> masks = ComputedList.of(
                keys.samTracks() ? keys.stretches() : keys.chunks(),
                frames -> new VideoMatching.Chunk(frames, keys.masks(frames)));
        List<VideoMatching.Chunk> outlines = keys.samTracks() ? masks : List.of();
        VideoMatching.Sources sources = new VideoMatching.Sources(
                ComputedList.of(keys.chunks(), chunk -> new VideoMatching.Chunk(chunk, keys.coarseFlow(chunk))),
                masks,
                () -> Stream.concat(
                                ComputedList.of(keys.chunks(), keys::all).stream(),
                                outlines.stream().map(stretch -> List.of(stretch.key())))
                        .flatMap(List::stream)
                        .iterator());
        Plan.Traits traits = keys.proposer().traits();
        return new VideoMatching(store)
                .process(
                        video,
                        sources,
                        shots,
                        keys.config().plan().matching(traits),
                        traits,
                        progress.counting("frames matched", video.view().frames()));
    }

    /** A weaker proposer first meets its neighbour in the order, so that prompts see all that the others found together. */
    private List<Track> combine(List<List<Track>> found, List<ChunkKeys> proposers, Plan plan, MaskSpill spill) {
        boolean prompted = plan.has(Plan.Proposer.PROMPTS);
        StepProgress frames = progress.tally("frames combined");
        Runnable alive = () -> frames.finished(0);
        List<List<Track>> all = new ArrayList<>(found);
        if (prompted) {
            try (VideoPrompts prompts = new VideoPrompts(video, store, progress)) {
                all.set(0, new GivenMasks(prompts, video, store).process(all.get(0), spill, alive));
            }
        }
        List<Track> tracks = all.get(all.size() - 1);
        for (int i = all.size() - 2; i >= 0; i--) {
            TrackCombination.Masks preferred = prompted && i == 0
                    ? TrackCombination.Masks.FIXED
                    : plan.samTracks() ? TrackCombination.Masks.WEAK : TrackCombination.Masks.STRONG;
            tracks = new TrackCombination(all.get(i), admitted(tracks, proposers.get(i)), preferred)
                    .process(spill, alive);
        }
        return tracks;
    }

    private List<Track> admitted(List<Track> weak, ChunkKeys stronger) {
        View view = View.of(video, store);
        BitSet exclusive = new BitSet();
        stronger.proposer().exclusiveFrames(stronger, store).stream()
                .flatMap(view::span)
                .forEach(exclusive::set);
        return exclusive.isEmpty()
                ? weak
                : weak.stream()
                        .filter(track -> 2
                                        * track.masks().stream()
                                                .filter(mask -> exclusive.get(mask.frame()))
                                                .count()
                                < track.masks().size())
                        .toList();
    }

    /** @param unnamed whether a track has no class */
    private MatchingResult named(MatchingResult matched, List<ChunkKeys> proposers, boolean unnamed) {
        List<Proposer> naming = proposers.stream()
                .map(ChunkKeys::proposer)
                .filter(proposer -> !proposer.classes(store).isEmpty())
                .toList();
        if (naming.isEmpty()) {
            return matched;
        }
        List<ClassDefinitions.Definition> classes = Stream.concat(
                        naming.stream().flatMap(proposer -> proposer.classes(store).stream()),
                        unnamed ? Stream.of(ClassNames.NONE) : Stream.empty())
                .distinct()
                .map(ClassDefinitions.Definition::of)
                .toList();
        return matched.with(new Naming(
                naming.get(0).name(),
                new ClassDefinitions(classes, List.of()).store(store),
                JsonLines.store(store, List.of()),
                matched.chunks(),
                0));
    }
}
