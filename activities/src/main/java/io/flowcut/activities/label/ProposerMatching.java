package io.flowcut.activities.label;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.method.ProposerTraits;
import io.flowcut.activities.objects.Lineage;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Role;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.SkippedFrames;
import io.flowcut.activities.track.TrackBuilder;
import io.flowcut.activities.track.TrackCombination;
import io.flowcut.activities.track.TrackSelection;
import io.flowcut.activities.track.VideoMatching;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tracks of a video: each proposer's masks are matched alone, and then the tracks are combined, the strongest first.
 *
 * @param video the whole video
 */
record ProposerMatching(Host host, VideoInfo video, VideoWork work, StepProgress progress) {
    MatchingResult process() {
        VideoKeys keys = work.keys();
        VideoInfo searched = video.searchedBy(keys.config());
        MatchingResult matched = new ProposerMatching(host, searched, work, progress).inView();
        if (searched.equals(video)) {
            return matched;
        }
        View keyFrames = View.of(searched, host.store());
        View all = View.of(video, host.store());
        List<Integer> shots = new Shots(host.store(), keys)
                .starts().stream().map(keyFrames::start).map(all::at).toList();
        return new VideoMatching(host.store())
                .combine(
                        video,
                        List.of(matched),
                        List.of(),
                        shots,
                        keys.config().matching(),
                        "between key frames",
                        (found, spill) -> {
                            try (VideoMotion motions =
                                    new VideoMotion(keys.records(host.store(), 0, keys::coarseFlow))) {
                                return new SkippedFrames(keyFrames, all).fill(found.get(0), motions, spill, progress);
                            }
                        },
                        progress);
    }

    /** The tracks from which SAM starts. They are those of the same settings without it. */
    MatchingResult beforeSam() {
        List<Proposer> refined = working().stream().filter(work::isRefined).toList();
        List<Integer> shots = new Shots(host.store(), work.keys()).starts();
        return together(
                refined,
                refined.stream().map(proposer -> match(proposer, shots)).toList(),
                Optional.empty(),
                shots);
    }

    private List<Proposer> working() {
        return work.proposers().stream()
                .filter(proposer -> !(proposer.role() instanceof Role.NeedsEvidence adding
                        && adding.idle().of(work.keys(), host, progress)))
                .toList();
    }

    private MatchingResult inView() {
        List<Proposer> all = working();
        Optional<Role.Revision> revision = all.get(0).role() instanceof Role.Revises revising
                ? Optional.of(revising.revision().of(work.keys(), host, progress))
                : Optional.empty();
        List<Proposer> proposers = revision.isPresent() ? all.subList(1, all.size()) : all;
        List<Integer> shots = new Shots(host.store(), work.keys()).starts();
        List<MatchingResult> parts = new ArrayList<>();
        proposers.stream()
                .filter(proposer -> !work.isRefined(proposer))
                .forEach(proposer -> parts.add(match(proposer, shots)));
        if (work.planner().sam().isPresent()) {
            // It refines the weakest proposers, so its tracks take the last place for all of them.
            parts.add(new SamTracks(host, video, work, progress).join(beforeSam()));
        }
        MatchingResult whole = together(proposers, parts, revision, shots);
        List<Proposer.Classes> known =
                all.stream().map(proposer -> proposer.classes(host.store())).toList();
        List<Definition> wanted = work.planner().ownClasses(() -> work.planner().storedClasses(host.store()));
        MatchingResult combined = wanted.isEmpty()
                ? whole
                : ofClasses(whole, DetectorClasses.match(wanted, known.get(0).names()), shots);
        Set<String> used = new HashSet<>();
        if (!parts.contains(combined)) {
            VideoTracks.forEach(host.store(), combined.tracks(), progress, track -> used.add(track.className()));
        }
        return named(
                combined,
                wanted.isEmpty()
                        ? known
                        : List.of(new Proposer.Classes(known.get(0).namedBy(), Definition.names(wanted))),
                used.contains(ClassNames.NONE),
                whole.trackCount() - combined.trackCount());
    }

    /**
     * Chooses among finished tracks, so that an object whose class wavers keeps all its masks.
     *
     * @param names the class of the labels for each of the proposer's classes that is wanted
     */
    private MatchingResult ofClasses(MatchingResult matched, Map<String, String> names, List<Integer> shots) {
        PipelineConfig config = work.keys().config();
        boolean keepsOthers = config.classes().keepUnnamed();
        return new VideoMatching(host.store())
                .combine(
                        video,
                        List.of(matched),
                        List.of(),
                        shots,
                        config.matching(),
                        Json.text(List.of(new TreeMap<>(names), keepsOthers)),
                        (found, spill) -> {
                            List<Track> chosen = new ArrayList<>();
                            for (Track track : found.get(0)) {
                                Optional<TrackClass> named = Optional.ofNullable(track.named())
                                        .flatMap(own -> Optional.ofNullable(names.get(track.className()))
                                                .map(name -> new TrackClass(name, own.score())));
                                if (named.isPresent() || keepsOthers) {
                                    chosen.add(new Track(
                                            chosen.size() + 1, track.score(), track.masks(), named.orElse(null)));
                                }
                            }
                            return Lineage.carry(chosen, found);
                        },
                        progress);
    }

    /** @param parts the tracks of the proposers, in their order */
    private MatchingResult together(
            List<Proposer> proposers,
            List<MatchingResult> parts,
            Optional<Role.Revision> revision,
            List<Integer> shots) {
        if (parts.size() == 1
                && revision.isEmpty()
                && !proposers.get(0).tracking().prompts()) {
            return parts.get(0);
        }
        RequestedMethod method = work.keys().config().method();
        return new VideoMatching(host.store())
                .combine(
                        video,
                        parts,
                        List.of(),
                        shots,
                        method.config().matching(),
                        proposers.stream().map(Proposer::name).toList() + " " + TrackCombination.VERSION
                                + (method.config().instances().alwaysTiled() ? " in a crowd" : "")
                                + revision.map(Role.Revision::identity).orElse(""),
                        (found, spill) -> {
                            List<Track> tracks = found.isEmpty() ? List.of() : combine(found, proposers, method, spill);
                            return revision.map(one -> one.change().apply(tracks, spill))
                                    .orElse(tracks);
                        },
                        progress);
    }

    private MatchingResult match(Proposer proposer, List<Integer> shots) {
        MatchingResult linked = link(proposer, shots);
        List<Integer> rejected = linked.trackCount() == 0
                ? List.of()
                : proposer.rejected(video, linked.tracks(), work.keys(), host, progress);
        // Masks that make no track would still be paired into training segments.
        boolean strayMasks = linked.trackCount() == 0
                && linked.segmentCount() > 0
                && proposer.traits().finds() == ProposerTraits.Finds.ALL_THAT_MOVES;
        if (rejected.isEmpty() && !strayMasks) {
            return linked;
        }
        Set<Integer> ids = Set.copyOf(rejected);
        return new VideoMatching(host.store())
                .combine(
                        video,
                        List.of(linked),
                        List.of(),
                        shots,
                        work.keys().config().matching(),
                        "without " + rejected,
                        (found, spill) -> TrackBuilder.ranked(found.get(0).stream()
                                .filter(track -> !ids.contains(track.id()))
                                .toList()),
                        progress);
    }

    private MatchingResult link(Proposer proposer, List<Integer> shots) {
        VideoKeys keys = work.keys();
        Segmenter segmenter = proposer.segmenter();
        List<VideoMatching.Chunk> masks = ComputedList.of(
                segmenter.units(keys),
                unit -> new VideoMatching.Chunk(unit, segmenter.key(proposer.proposals(keys), unit)));
        // The masks of chunks are among what is kept of these.
        List<VideoMatching.Chunk> windows = segmenter.storesChunks() ? List.of() : masks;
        VideoMatching.Sources sources = new VideoMatching.Sources(
                keys.hasFlow()
                        ? ComputedList.of(
                                keys.chunks(), chunk -> new VideoMatching.Chunk(chunk, keys.coarseFlow(chunk)))
                        : List.of(),
                masks,
                () -> Stream.concat(
                                ComputedList.of(keys.chunks(), chunk -> work.kept(proposer, chunk)).stream(),
                                windows.stream().map(window -> List.of(window.key())))
                        .flatMap(List::stream)
                        .iterator());
        return new VideoMatching(host.store())
                .process(
                        video,
                        sources,
                        shots,
                        proposer.tracking().adapt(keys.config().matching()),
                        proposer.tracking(),
                        progress.counting("frames matched", video.view().frames()));
    }

    /** A weaker proposer first meets its neighbour in the order, so that prompts see all that the others found together. */
    private List<Track> combine(
            List<List<Track>> found, List<Proposer> proposers, RequestedMethod method, MaskSpill spill) {
        StepProgress frames = progress.tally("frames combined");
        Runnable alive = () -> frames.finished(0);
        List<List<Track>> all = new ArrayList<>(found);
        if (proposers.get(0).role() instanceof Role.KeepsGivenMasks given) {
            all.set(0, given.insertion().into(all.get(0), video, host.store(), spill, progress));
        }
        List<Track> tracks = all.getLast();
        for (int i = all.size() - 2; i >= 0; i--) {
            Proposer stronger = proposers.get(i);
            List<Track> weak = admitted(tracks, stronger);
            TrackCombination.Masks preferred = stronger.tracking().prompts()
                    ? TrackCombination.Masks.FIXED
                    : method.samTracks() && !stronger.isRefinedBySam()
                            ? TrackCombination.Masks.WEAK
                            : TrackCombination.Masks.STRONG;
            tracks = stronger.role() instanceof Role.NeedsEvidence
                    ? new TrackSelection(all.get(i), method.config().instances().alwaysTiled(), spill, alive)
                            .process(weak, some -> objectness(some, alive))
                    : new TrackCombination(all.get(i), weak, preferred).process(spill, alive);
        }
        return Lineage.carry(tracks, all);
    }

    /** The mean objectness under each track; 0 for one that is in no frame which has objectness. */
    private double[] objectness(List<Track> tracks, Runnable alive) {
        if (tracks.isEmpty()) {
            return new double[0];
        }
        View view = View.of(video, host.store());
        MasksByFrame<Track> masks = new MasksByFrame<>(tracks, Track::masks);
        List<DoubleSummaryStatistics> values = Stream.generate(DoubleSummaryStatistics::new)
                .limit(tracks.size())
                .toList();
        try (ChunkedRecords records = work.keys().records(host.store(), 0, work.keys()::tokens)) {
            for (int frame = 0; frame < view.frames(); frame++) {
                FrameTokens tokens = FrameTokens.decode(records.next());
                if (tokens.objectness().length > 0) {
                    masks.at(view.place(frame))
                            .forEach(seen -> values.get(seen.index())
                                    .accept(tokens.objectnessUnder(view.inView(seen.pixels()))));
                }
                alive.run();
            }
        }
        return values.stream().mapToDouble(DoubleSummaryStatistics::getAverage).toArray();
    }

    private List<Track> admitted(List<Track> weak, Proposer stronger) {
        View view = View.of(video, host.store());
        BitSet exclusive = new BitSet();
        work.chosenShots(stronger, host, progress).orElse(List.of()).stream()
                .flatMapToInt(shot -> IntStream.range(shot.first(), shot.end()))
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
    private MatchingResult named(MatchingResult matched, List<Proposer.Classes> known, boolean unnamed, int leftOut) {
        List<Proposer.Classes> naming =
                known.stream().filter(own -> !own.names().isEmpty()).toList();
        if (naming.isEmpty()) {
            return matched;
        }
        List<ClassDefinitions.Definition> classes = Stream.concat(
                        naming.stream().flatMap(own -> own.names().stream()),
                        unnamed ? Stream.of(ClassNames.NONE) : Stream.empty())
                .distinct()
                .map(ClassDefinitions.Definition::of)
                .toList();
        return matched.with(new Naming(
                naming.get(0).namedBy(),
                new ClassDefinitions(classes, List.of()).store(host.store()),
                JsonLines.store(host.store(), List.of()),
                matched.chunks(),
                leftOut));
    }
}
