package io.flowcut.activities.doubts;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.method.ProposerTraits;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.method.Remedy;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.track.ObjectCount;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs the checks that suit the way a video was labelled. It reads the tracks once, and keeps only a few numbers for each frame.
 * Tracks that a person prompted or checked are never doubted.
 *
 * @param video the whole video, as its proposers have described it
 * @param proposers those that have worked on it, the strongest first
 * @param advice sentences about this video, which its most severe doubt gets
 */
public record DoubtFinder(
        Host host,
        VideoInfo video,
        PipelineConfig config,
        List<ProposerTraits> proposers,
        List<String> advice,
        StepProgress progress) {
    /** To be raised when a check or its words change. */
    private static final int VERSION = 9;

    private static final String FOR_SMALL_OBJECTS = "The objects are small, and --region around them enlarges them";

    /** The length of the smallest object that is found: in pixels, and as a share of the frame's longer side with and without tiled inference. */
    private static final int SMALLEST = 20;

    private static final double SMALLEST_IN_TILES = 1 / 128.0;
    private static final double SMALLEST_BY_FLOW = 0.02;

    /**
     * The video with the doubts about the finished tracks of all proposers, the most severe first. One that has neither tracks nor doubts says why.
     *
     * @param count the number of these tracks
     */
    public VideoInfo describe(ArtifactRef tracks, int count) {
        ProposerTraits judged = proposers.stream()
                .filter(one -> one.remedies().isPresent())
                .findFirst()
                .orElse(null);
        if (judged == null) {
            return video;
        }
        List<Object> asked = List.of(
                proposers.stream().map(ProposerTraits::name).toList(),
                advice,
                Stream.of(Cause.values()).map(cause -> advice(cause, judged)).toList(),
                Remedy.REGION.inUse().test(video, config),
                wouldFindAllThatMoves(),
                video.labelled(),
                video.fixedCamera());
        String key = StepKey.of("doubts", VERSION)
                .input(video.view().digest())
                .input(tracks)
                .input(Json.text(asked))
                .input(ObjectCount.identity(config.fixed().count(), video.view()))
                .hex();
        List<Doubt> doubts =
                List.of(StoredJson.computeIfAbsent(host.store(), key, Doubt[].class, () -> compute(tracks, judged)));
        return count == 0 && doubts.isEmpty()
                ? video.withWarning(Warning.NOTHING_MOVES, nothingMoves())
                : video.withDoubts(doubts);
    }

    private String nothingMoves() {
        return "nothing moves in the scene that is at least about " + smallestObject()
                + " pixels long, so no object was found."
                + " For smaller objects, use --region around them. For objects that stand still, such as parked cars, use --detector or --prompts";
    }

    private long smallestObject() {
        boolean byFlowAlone = video.fixedCamera().isEmpty() && !config.method().usesInstanceNetwork();
        int side = Math.max(video.view().width(), video.view().height());
        return Math.max(SMALLEST, Math.round(side * (byFlowAlone ? SMALLEST_BY_FLOW : SMALLEST_IN_TILES)));
    }

    /** @param method the strongest proposer whose objects are no person's choice */
    private Doubt[] compute(ArtifactRef tracks, ProposerTraits method) {
        View view = View.of(video, host.store());
        VideoIndex index = StoredJson.read(host.store(), video.index(), VideoIndex.class);
        UnexplainedChange change = new UnexplainedChange(view, SampledPairs.firstFrames(index, view));
        ObjectsPerFrame objects = new ObjectsPerFrame(view);
        List<FlawedTracks> flaws =
                FlawedTracks.ofEachFlaw(video, view, VideoIndex.afterPauses(video.view(), host.store())).stream()
                        .filter(flaw -> isFlaw(flaw.cause(), method))
                        .toList();
        StepProgress checked = progress.tally("tracks checked");
        VideoTracks.forEach(host.store(), tracks, progress, track -> {
            TrackSummary summary = TrackSummary.of(track, view);
            objects.add(summary);
            flaws.forEach(flaw -> flaw.add(summary));
            change.add(track);
            checked.finished(0);
        });

        List<Finding> findings = new ArrayList<>();
        tooFewObjects(objects, view, method).ifPresent(findings::add);
        flaws.forEach(flaw -> flaw.finding().ifPresent(findings::add));
        if (proposers.stream().anyMatch(one -> !knowsObjects(one))) {
            try (FrameSource frames = host.videos().apply(video.view())) {
                frames.passThrough();
                change.finding(frames, progress).ifPresent(findings::add);
            }
        }
        // To find nothing is right where no change in the image says otherwise.
        if (objects.total() == 0
                && wouldFindAllThatMoves()
                && findings.stream().allMatch(finding -> finding.cause() == Cause.NO_TRACKS)) {
            return new Doubt[0];
        }
        Doubt[] doubts = findings.stream()
                .map(finding -> finding.toDoubt(view, advice(finding.cause(), method)))
                .sorted(Doubts.MOST_SEVERE_FIRST)
                .toArray(Doubt[]::new);
        if (doubts.length > 0) {
            doubts[0] = advised(
                    doubts[0], !knowsObjects(method) && video.fixedCamera().isEmpty() && objects.areMostlySmall());
        }
        return doubts;
    }

    private Doubt advised(Doubt doubt, boolean smallObjects) {
        List<String> sentences = new ArrayList<>(List.of(doubt.advice()));
        sentences.addAll(advice);
        if (smallObjects && !Remedy.REGION.inUse().test(video, config)) {
            sentences.add(FOR_SMALL_OBJECTS);
        }
        return new Doubt(
                doubt.cause(), doubt.frames(), doubt.severity(), doubt.message(), String.join(". ", sentences));
    }

    private String advice(Cause cause, ProposerTraits method) {
        Remedies remedies = method.remedies().orElseThrow();
        return switch (cause) {
            case NO_TRACKS, UNEXPLAINED_CHANGE ->
                "If objects are missing, try " + untried(remedies.forMissingObjects());
            case FEWER_THAN_COUNT ->
                "Check --count, which applies to each region. If it is right, try "
                        + untried(remedies.forMissingObjects());
            case SHORT_TRACKS -> "If objects get several tracks, try " + untried(remedies.forFragments());
            case MOTIONLESS_TRACKS ->
                "If these are not objects, try " + untried(List.of(Remedy.MOVING_ONLY, Remedy.IGNORE));
            case LOW_SCORES, UNSTEADY_MASKS -> "If the masks are wrong, try " + untried(remedies.forPoorMasks());
        };
    }

    private String untried(List<Remedy> remedies) {
        return Remedy.untried(remedies, video, config);
    }

    /** A higher threshold than the usual one drops objects that move, too. */
    private boolean wouldFindAllThatMoves() {
        return proposers.stream().allMatch(one -> one.finds() == ProposerTraits.Finds.ALL_THAT_MOVES)
                && config.matching().minTrackScore() <= MatchingConfig.DEFAULT.minTrackScore();
    }

    private static boolean knowsObjects(ProposerTraits proposer) {
        return proposer.finds() == ProposerTraits.Finds.KNOWN_OBJECTS;
    }

    /** A network finds resting objects on purpose, and its scores have a scale of their own. */
    private static boolean isFlaw(Cause cause, ProposerTraits method) {
        return !knowsObjects(method) || (cause != Cause.MOTIONLESS_TRACKS && cause != Cause.LOW_SCORES);
    }

    private Optional<Finding> tooFewObjects(ObjectsPerFrame objects, View view, ProposerTraits method) {
        ObjectCount count = ObjectCount.of(config.fixed().count(), video.view(), host.store());
        if (count.each() > 0) {
            return objects.fewerThan(count.each() * count.groups());
        }
        // A fixed camera often watches an empty scene. What it misses there shows as unexplained change.
        return objects.noTracks(
                frame -> knowsObjects(method) || FrameRanges.contain(video.fixedCamera(), view.place(frame)));
    }
}
