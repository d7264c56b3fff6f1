package io.flowcut.activities.doubts;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.track.ObjectCount;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the checks that suit the way a video was labelled. It reads the tracks once, and keeps only a few numbers for each frame.
 *
 * @param video the whole video, as its proposers have described it
 * @param advice sentences about this video, which its most severe doubt gets
 */
public record DoubtFinder(
        Host host, VideoInfo video, PipelineConfig config, List<String> advice, StepProgress progress) {
    /** To be raised when a check or its words change. */
    private static final int VERSION = 5;

    private static final String FOR_SMALL_OBJECTS = "The objects are small, and --region around them enlarges them";

    /** The doubts about the finished tracks of all proposers, the most severe first. */
    public List<Doubt> find(ArtifactRef tracks) {
        Method method = Method.of(video, config).orElse(null);
        if (method == null) {
            return List.of();
        }
        String key = StepKey.of("doubts", VERSION)
                .input(video.view().digest())
                .input(tracks)
                .input(Json.text(
                        List.of(method, advice, inUse(), seeksAllThatMoves(), video.labelled(), video.fixedCamera())))
                .input(ObjectCount.identity(config.fixed().count(), video.view()))
                .hex();
        return List.of(StoredJson.computeIfAbsent(host.store(), key, Doubt[].class, () -> compute(tracks, method)));
    }

    private Doubt[] compute(ArtifactRef tracks, Method method) {
        View view = View.of(video, host.store());
        VideoIndex index = StoredJson.read(host.store(), video.index(), VideoIndex.class);
        UnexplainedChange change = new UnexplainedChange(view, SampledPairs.firstFrames(index, view));
        ObjectsPerFrame objects = new ObjectsPerFrame(view);
        List<FlawedTracks> flaws = FlawedTracks.ofEachFlaw(video, view).stream()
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
        if (seeksAllThatMoves()) {
            try (FrameSource frames = host.videos().apply(video.view())) {
                frames.passThrough();
                change.finding(frames, progress).ifPresent(findings::add);
            }
        }
        Doubt[] doubts = findings.stream()
                .map(finding -> finding.toDoubt(view, method.advice(finding.cause(), inUse())))
                .sorted(Doubts.MOST_SEVERE_FIRST)
                .toArray(Doubt[]::new);
        if (doubts.length > 0) {
            doubts[0] = advised(doubts[0], method == Method.MOTION && objects.areMostlySmall());
        }
        return doubts;
    }

    private Doubt advised(Doubt doubt, boolean smallObjects) {
        List<String> sentences = new ArrayList<>(List.of(doubt.advice()));
        sentences.addAll(advice);
        if (smallObjects && !inUse().contains(Remedy.REGION)) {
            sentences.add(FOR_SMALL_OBJECTS);
        }
        return new Doubt(
                doubt.cause(), doubt.frames(), doubt.severity(), doubt.message(), String.join(". ", sentences));
    }

    private Set<Remedy> inUse() {
        return Remedy.inUse(video, config);
    }

    private boolean seeksAllThatMoves() {
        return config.method().hasOwnMethod() && !config.prediction().named();
    }

    /** A network finds resting objects on purpose, and its scores have a scale of their own. */
    private static boolean isFlaw(Cause cause, Method method) {
        return !method.recognisesObjects() || (cause != Cause.MOTIONLESS_TRACKS && cause != Cause.LOW_SCORES);
    }

    private Optional<Finding> tooFewObjects(ObjectsPerFrame objects, View view, Method method) {
        ObjectCount count = ObjectCount.of(config.fixed().count(), video.view(), host.store());
        if (count.each() > 0) {
            return objects.fewerThan(count.each() * count.groups());
        }
        // A fixed camera often watches an empty scene. What it misses there shows as unexplained change.
        return objects.noTracks(
                frame -> method.recognisesObjects() || FrameRanges.contain(video.fixedCamera(), view.place(frame)));
    }
}
