package io.flowcut.activities.propose.detector;

import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.propose.api.DetectStep;
import io.flowcut.activities.propose.api.DetectorModel;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.Appearance;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.RecycledFrames;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.commons.lang3.function.FailableConsumer;

/** Proposes what a detector finds. All its detections are stored, and the wanted ones are chosen from them. */
public record DetectorProposer(PipelineConfig config, DetectorModel model, Segmenter segmenter) implements Proposer {
    /** To be raised whenever the same masks get other embeddings or colours. */
    private static final int VERSION = 1;

    /** The pixels of a mask that its embedding is made from. */
    private static final int SAMPLES = 1024;

    static DetectorProposer of(PipelineConfig config, Networks networks) {
        ModelRuntime runtime = networks.runtime();
        DetectorModel model = DetectorModel.find(config.detector(), networks);
        Segmenter segmenter =
                model.card().masks() ? FinalMasks.BY_CHUNK : KeyFrameSegmenter.ofBoxes(config.outline(), runtime);
        DetectorProposer proposer = new DetectorProposer(config, model, segmenter);
        ClassesConfig classes = config.classes();
        if (config.method().filtersDetections()
                && classes.file().isEmpty()
                && classes.definitions().isEmpty()) {
            // Before the job begins, the classes are known unless they are in a file.
            proposer.filter(ClassDefinitions.Definition.all(ClassNames.split(classes.names())));
        }
        return proposer;
    }

    @Override
    public Factory traits() {
        return new DetectorFactory();
    }

    @Override
    public List<Stage> stages() {
        Stage.Results results = (keys, chunk) -> keys.hasColoursOfDetector()
                ? List.of(detections(keys, chunk), keys.tokens(chunk), key(keys, chunk))
                : List.of(detections(keys, chunk), key(keys, chunk));
        return List.of(Stage.of(Step.DETECT, Scope.CHUNK, config, results, this::detect)
                .using(model.uses())
                .reading(settings()));
    }

    /** The sections of the settings that its stage reads. */
    Record[] settings() {
        return config.method().filtersDetections()
                ? new Record[] {config.detector(), config.classes()}
                : new Record[] {config.detector()};
    }

    /** Masks in every frame overlap those of the next one, so they are linked without flow. */
    @Override
    public Needs needs() {
        return model.card().masks() && detecting().rate() == 0 ? Needs.SHOTS : Needs.FAST_FLOW;
    }

    @Override
    public boolean storesCheckpoints() {
        return true;
    }

    @Override
    public boolean isRefinedBySam() {
        return false;
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.ofDetector(model.card().masks(), minScore())
                .counting(config.fixed().count());
    }

    @Override
    public Classes classes(ArtifactStore store) {
        List<String> names = wanted(store).stream()
                .map(ClassDefinitions.Definition::name)
                .filter(name -> !name.equals(ClassNames.NONE))
                .toList();
        return new Classes(config.detector().name(), names);
    }

    private Optional<ArtifactRef> chosen() {
        return config.classes().definitions().filter(any -> config.method().filtersDetections());
    }

    private List<ClassDefinitions.Definition> wanted(ArtifactStore store) {
        return chosen().map(stored -> ClassDefinitions.read(store, stored).classes())
                .orElseGet(() -> ClassDefinitions.Definition.all(model.card().names()));
    }

    DetectionFilter filter(ArtifactStore store) {
        return filter(wanted(store));
    }

    private DetectionFilter filter(List<ClassDefinitions.Definition> wanted) {
        Optional<String> unknown = DetectorClasses.unknown(
                wanted, model.card().names(), config.detector().name());
        if (unknown.isPresent() && config.method().proposers().size() == 1) {
            throw FlowCutException.config(
                    "classes.names: " + unknown.get()
                            + ". Other classes are looked for among the objects that move if SigLIP is in the model cache, or with detector.withMotion=true");
        }
        return new DetectionFilter(DetectorClasses.match(wanted, model.card().names()), minScore());
    }

    double minScore() {
        double given = config.detector().minScore();
        return Scores.unchecked(given > 0 ? given : model.card().minScore());
    }

    private DetectorConfig detecting() {
        return config.detector().withRateFor(model.card().masks());
    }

    private StepKey detections(VideoKeys keys, FrameRange chunk) {
        StepKey key = DetectStep.key(keys.video(), chunk, detecting(), model.identity());
        return model.card().masks()
                ? key.input("described " + VERSION + (keys.hasColoursOfDetector() ? " with colours" : ""))
                : key;
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return chosenOf(detections(keys, chunk));
    }

    /** The key of what {@link DetectionFilter} leaves of some stored detections. */
    StepKey chosenOf(StepKey detections) {
        return StepKey.of("chosen detections", DetectionFilter.VERSION)
                .input(detections.hex())
                .input(chosen().map(ArtifactRef::sha256).orElse(""))
                .input("from " + minScore());
    }

    private StepStats detect(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        ArtifactStore store = host.store();
        DetectionFilter filter = filter(store);
        StepKey detections = detections(keys, frames);
        List<Detector> opened = new ArrayList<>();
        Supplier<FrameSource> open = () -> {
            opened.add(model.open().apply(host.scratch()));
            return host.videos().apply(keys.video());
        };
        Function<FrameSource, DetectStep> step = source -> {
            DetectStep detecting = DetectStep.of(keys.video(), detecting(), store, source, opened.get(0));
            return model.card().masks()
                    ? detecting.finishing((found, image) -> described(found, image, keys.video()))
                    : detecting;
        };
        Supplier<DetectionsWithColours> withColours = () -> {
            RecycledFrames source = new RecycledFrames(open.get());
            return new DetectionsWithColours(step.apply(source), source);
        };
        FrameRunner runner = host.runner();
        AtomicReference<StepStats> stats = new AtomicReference<>();
        // The chosen detections say that the chunk is done, so they are committed last.
        store.write(key(keys, frames).hex(), out -> {
            FailableConsumer<byte[], IOException> choose = record -> Records.append(out, filter.process(record));
            if (keys.hasColoursOfDetector()) {
                List<byte[]> colours = new ArrayList<>();
                stats.set(runner.runResuming(detections, frames, withColours, store, progress, record -> {
                    colours.add(DetectionsWithColours.colours(record));
                    choose.accept(DetectionsWithColours.detections(record));
                }));
                Records.write(store, keys.tokens(frames).hex(), colours);
            } else {
                stats.set(runner.run(detections, frames, () -> step.apply(open.get()), store, progress));
                Records.forEach(store, detections, frames.size(), choose);
            }
        });
        return Objects.requireNonNull(stats.get())
                .with(opened.stream()
                        .flatMap(detector -> detector.ranAs().stream())
                        .toList());
    }

    /** Gives masks their embeddings at once, which saves decoding the frame again. */
    private static FrameObjects described(FrameObjects found, RgbImage image, VideoInfo video) {
        List<FrameObject> objects = found.objects().stream()
                .map(object -> Appearance.describe(object, object.mask(), image, video, SAMPLES))
                .toList();
        return new FrameObjects(found.frame(), video.width(), video.height(), objects);
    }
}
