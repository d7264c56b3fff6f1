package io.flowcut.activities.propose.crowd;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Proposer.Needs;
import io.flowcut.activities.propose.api.Role;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Proposes what the shipped instance network finds where motion misses and merges objects: small ones, and crowds. */
public record CrowdProposer(PipelineConfig config, Proposer motion, InstanceNetwork network, Segmenter segmenter)
        implements Proposer {

    private static final int VERSION = 13;

    @Override
    public Factory traits() {
        return new CrowdFactory();
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.of(Step.OBJECTS, Scope.VIDEO, config, (keys, chunk) -> List.of(key(keys, chunk)), this::find));
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return StepKey.of(Shots.STEP, VERSION)
                .input(keys.config().instances().alwaysTiled() ? "all shots" : "crowds")
                .input(motion.key(keys, chunk).hex())
                .input(ShippedModel.INSTANCES.use().sha256());
    }

    @Override
    public Needs needs() {
        return Needs.FAST_FLOW;
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.SMALL_OBJECTS;
    }

    @Override
    public Role role() {
        return new Role.NeedsEvidence((keys, host, progress) -> isIdle(keys, host.store()));
    }

    /** Its tracks pass the test of those of motion, unless they are too small for the flow and the objectness that this test relies on. */
    @Override
    public List<Integer> rejected(
            VideoInfo video, ArtifactRef tracks, VideoKeys keys, Host host, StepProgress progress) {
        Set<Integer> still = new TreeSet<>(motion.rejected(video, tracks, keys, host, progress));
        if (!still.isEmpty()) {
            VideoTracks.forEach(host.store(), tracks, progress, track -> {
                if (FrameCandidates.isSmall(
                        track.masks().get(track.masks().size() / 2).mask())) {
                    still.remove(track.id());
                }
            });
        }
        return List.copyOf(still);
    }

    private boolean isIdle(VideoKeys keys, ArtifactStore store) {
        KeyFrameCodec codec = new KeyFrameCodec();
        try (ChunkedRecords records = keys.records(store, 0, chunk -> key(keys, chunk))) {
            return IntStream.range(0, keys.video().frames())
                    .allMatch(frame -> codec.decode(records.next()).stream()
                            .allMatch(found -> found.objects().isEmpty()));
        }
    }

    /** Stores the objects of each key frame. It goes on at the first chunk that is missing. */
    private StepStats find(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        List<Integer> shots = new Shots(host.store(), keys).starts();

        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            PartWriter writer = new PartWriter(host.store(), keys.chunks(), chunk -> key(keys, chunk), shots, progress);
            StepProgress searched = progress.tally("frames searched for more objects");
            for (FrameRange part : writer.parts()) {
                searched.finished(0);
                BooleanSupplier besideCrowd = () -> neighbours(part, shots, video.end())
                        .anyMatch(other -> ask(keys, other, host, searched, CrowdFinder::isCrowd));
                FrameSize size =
                        WorkingFrames.size(keys.video().width(), keys.video().height());
                writer.add(records(ask(keys, part, host, searched, finder -> finder.process(besideCrowd)), part, size));
            }
            return StepStats.timed(Shots.STEP, time.seconds());
        }
    }

    /** The parts of the same shot before and after one. */
    static Stream<FrameRange> neighbours(FrameRange part, List<Integer> shots, int frames) {
        int shot = Bisection.lastAtOrBefore(Ints.toArray(shots), part.first());
        return PartWriter.parts(PartWriter.shot(shots, shot, frames)).stream()
                .filter(other -> other.end() == part.first() || other.first() == part.end());
    }

    private <T> T ask(
            VideoKeys keys, FrameRange part, Host host, StepProgress progress, Function<CrowdFinder, T> question) {
        List<List<FrameObject>> moving = new ArrayList<>();
        try (ChunkedRecords records = keys.records(host.store(), part.first(), chunk -> motion.key(keys, chunk))) {
            while (moving.size() < part.size()) {
                moving.add(ProposalCodec.decode(records.next()));
            }
        }
        try (Candidates candidates = new Candidates(host, keys, part, moving)) {
            return question.apply(new CrowdFinder(
                    candidates, new TiledInference(network, host.runner(), progress), config.instances()));
        }
    }

    /** @param found by key frames, which count from the first of the part */
    private static List<byte[]> records(Map<Integer, List<FrameObject>> found, FrameRange part, FrameSize size) {
        return IntStream.range(0, part.size())
                .mapToObj(t -> Optional.ofNullable(found.get(t))
                        .map(objects -> new FrameObjects(part.first() + t, size.width(), size.height(), objects)))
                .map(new KeyFrameCodec()::encode)
                .toList();
    }
}
