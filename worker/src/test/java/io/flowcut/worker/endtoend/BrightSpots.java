package io.flowcut.worker.endtoend;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.method.Remedy;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.Appearance;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.List;
import java.util.Optional;

/** A proposer that the program knows only by its line in the tests' own META-INF/services. It takes the white pixels of a frame for an object. */
public record BrightSpots() implements Proposer.Factory, Proposer {
    /** A test cannot add a key to the settings, so this value of one that only the cuts read stands for its own. */
    static final String SETTING = "ncut.maxMasks=7";

    @Override
    public String name() {
        return "spots";
    }

    @Override
    public boolean isRequested(PipelineConfig config) {
        return config.ncut().maxMasks() == 7;
    }

    @Override
    public Provenance.Source source() {
        return Provenance.Source.SUPERVISED_NETWORK;
    }

    @Override
    public Finds finds() {
        return Finds.KNOWN_OBJECTS;
    }

    @Override
    public String limit() {
        return "they show only what is white";
    }

    @Override
    public Optional<String> whyFewMasks(PipelineConfig config) {
        return Optional.of("the lamps are off");
    }

    @Override
    public Optional<Remedies> remedies() {
        List<Remedy> remedies = List.of(new Remedy("more light"));
        return Optional.of(new Remedies(remedies, remedies, remedies));
    }

    @Override
    public Proposer create(PipelineConfig config, Networks networks) {
        return this;
    }

    @Override
    public Factory traits() {
        return this;
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.of(name(), Scope.CHUNK, TaskQueues.CPU, (keys, chunk) -> List.of(key(keys, chunk)), this::find));
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return StepKey.of(name(), 1).input(keys.video().digest()).frames(chunk);
    }

    @Override
    public Segmenter segmenter() {
        return FinalMasks.BY_CHUNK;
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.KEY_FRAMES;
    }

    private StepStats find(VideoKeys keys, FrameRange chunk, Host host, StepProgress progress) {
        try (FrameSource frames = host.videos().apply(keys.video())) {
            host.store().write(key(keys, chunk).hex(), out -> {
                for (int frame = chunk.first(); frame < chunk.end(); frame++) {
                    RgbImage image = frames.read(frame);
                    Rle white = Rle.encode(
                            BinaryMask.where(image.width(), image.height(), i -> image.pixels()[3 * i] == -1));
                    List<FrameObject> objects = white.area() == 0
                            ? List.of()
                            : List.of(Appearance.describe(new FrameObject(white, 0.9), white, image, keys.video()));
                    Records.append(
                            out,
                            new KeyFrameCodec()
                                    .encode(Optional.of(
                                            new FrameObjects(frame, image.width(), image.height(), objects))));
                }
            });
        }
        return new StepStats(name(), chunk.size(), 0, 0);
    }
}
