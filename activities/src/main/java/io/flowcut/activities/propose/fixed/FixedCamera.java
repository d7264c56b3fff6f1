package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.shots.InfraredSwitch;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.RecentArtifacts;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the shots of a video that get background subtraction, and keeps what is known of each in the store. A long shot that changes too much for one
 * background is still chosen if the camera is nearly always still, and most of its windows pass the {@link Verdict}.
 */
record FixedCamera(VideoKeys keys, Host host, InstanceNetwork network, StepProgress progress) {
    /** Part of the keys of stored verdicts and scenes. */
    static final int VERSION = 9;

    /** A shot with less of both is over before its objects have left their places, so its background is never seen. */
    private static final double BRIEF_SECONDS = 0.5;

    private static final int BRIEF_FRAMES = 50;

    /** A shorter shot has too few frames for two backgrounds. */
    private static final int SHORTEST_DIVIDED = 16;

    /**
     * The shots that get subtraction, each divided into its {@linkplain #periods periods}. The choice is stored as a whole, since several steps ask
     * for it, and a video may have thousands of shots.
     */
    List<FrameRange> chosen() {
        // The bursts of a camera trap share their background, so only a cut begins another one.
        List<Integer> starts = new Shots(host.store(), keys).cuts();
        Stream<FrameRange> periods = IntStream.range(0, starts.size())
                .mapToObj(i -> PartWriter.shot(starts, i, keys.video().frames()))
                .flatMap(shot -> periods(shot).stream());
        if (keys.config().fixed().forced()) {
            return periods.toList();
        }
        StepKey key = StepKey.of("fixed periods", VERSION)
                .input(keys.video().digest())
                .input(keys.objectness());
        Supplier<FrameRange[]> choose = () -> periods.filter(this::suits).toArray(FrameRange[]::new);
        return List.of(StoredJson.computeIfAbsent(
                host.store(), key.input(starts.toString()).hex(), FrameRange[].class, choose));
    }

    /** The parts of a shot in colour and in infrared. Each has a background of its own, and tracks go on from one to the next. */
    List<FrameRange> periods(FrameRange shot) {
        if (shot.size() < SHORTEST_DIVIDED) {
            return List.of(shot);
        }
        Supplier<FrameRange[]> divide =
                () -> look((size, read) -> InfraredSwitch.divide(shot, read)).toArray(FrameRange[]::new);
        return List.of(
                StoredJson.computeIfAbsent(host.store(), key("infrared switches", shot), FrameRange[].class, divide));
    }

    boolean suits(FrameRange shot) {
        if (isBrief(shot)) {
            return false;
        }
        Verdict verdict = verdict(shot);
        return verdict.isBeyondDoubt() || (verdict.isClose() && isConfirmed(shot));
    }

    /** Whether subtraction is worth a try by the user, even if it does not suit the shot. */
    boolean nearlySuits(FrameRange shot) {
        return !isBrief(shot) && verdict(shot).mayWork();
    }

    private boolean isBrief(FrameRange shot) {
        IntToDoubleFunction seconds = VideoIndex.seconds(keys.video(), host.store());
        double duration = seconds.applyAsDouble(shot.end() - 1) - seconds.applyAsDouble(shot.first());
        return duration < BRIEF_SECONDS && shot.size() < BRIEF_FRAMES;
    }

    private boolean isConfirmed(FrameRange shot) {
        String weights = ShippedModel.INSTANCES.use().sha256();
        return StoredJson.computeIfAbsent(
                host.store(), key("second opinion by " + weights, shot), Boolean.class, () -> {
                    Scene scene = scene(shot);
                    return look((size, read) -> new SecondOpinion(network).favoursSubtraction(scene, shot, read));
                });
    }

    /** It is stored, so that each shot is judged once. */
    Verdict verdict(FrameRange shot) {
        progress.tally("shots tested for a fixed camera").finished(0);
        return StoredJson.computeIfAbsent(host.store(), key("fixed camera", shot), Verdict.class, () -> {
            if (!look((size, read) -> CameraStillness.isWorthASample(shot, size, read))) {
                return Verdict.NOTHING;
            }
            return keys.config().fixed().forced() ? scene(shot).verdict() : judge(shot);
        });
    }

    /** The scene is large, so it is kept only where it will be needed. */
    private Verdict judge(FrameRange shot) {
        Scene scene = look((size, read) -> Scene.of(shot, size, read));
        if (scene.verdict().isClose()) {
            StoredJson.keep(host.store(), key("scene", shot), scene);
        }
        return scene.verdict();
    }

    /** It is stored, so that the parts of a shot share it on whichever workers they run. */
    Scene scene(FrameRange shot) {
        String key = key("scene", shot);
        ArtifactRef stored = host.store()
                .recall(key)
                .orElseGet(() -> StoredJson.keep(host.store(), key, look((size, read) -> Scene.of(shot, size, read))));
        return RecentArtifacts.read(host.store(), stored, Scene.class);
    }

    private String key(String what, FrameRange shot) {
        return StepKey.of(what, VERSION)
                .input(keys.video().digest())
                .frames(shot)
                .hex();
    }

    private <T> T look(BiFunction<FrameSize, IntFunction<RgbImage>, T> at) {
        VideoInfo view = keys.video();
        StepProgress looked = progress.tally("frames tested for a fixed camera");
        try (FrameSource source = host.videos().apply(view)) {
            source.passThrough();
            if (view.source().probeDecodesAll()) {
                source.decodeInParallel();
            }
            return at.apply(new FrameSize(view.width(), view.height()), t -> {
                looked.finished(0);
                return source.read(t);
            });
        }
    }
}
