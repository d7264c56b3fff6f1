package io.flowcut.activities.propose.detector;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.propose.api.DetectStep;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Proposes what a detector finds. All its detections are stored, and the wanted ones are chosen from them. */
public record DetectorProposer(PipelineConfig config, DetectorModel model, Segmenter segmenter) implements Proposer {
    static DetectorProposer of(PipelineConfig config, Networks networks) {
        ModelRuntime runtime = networks.runtime();
        DetectorModel model = DetectorModel.find(config.detector(), networks);
        Segmenter segmenter = model.card().masks()
                ? KeyFrameSegmenter.ofMasks(runtime)
                : KeyFrameSegmenter.ofBoxes(config.outline(), runtime);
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
        Stage.Results results = (keys, chunk) -> List.of(detections(keys, chunk), key(keys, chunk));
        Stage stage = Stage.of(Step.DETECT, Scope.CHUNK, config, results, this::detect)
                .using(model.uses());
        boolean filters = config.method().filtersDetections();
        return List.of(filters ? stage.reading(config.detector(), config.classes()) : stage.reading(config.detector()));
    }

    @Override
    public Needs needs() {
        return Needs.FAST_FLOW;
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

    private double minScore() {
        double given = config.detector().minScore();
        return Scores.unchecked(given > 0 ? given : model.card().minScore());
    }

    private DetectorConfig detecting() {
        return config.detector().withRateFor(model.card().masks());
    }

    private StepKey detections(VideoKeys keys, FrameRange chunk) {
        return DetectStep.key(keys.video(), chunk, detecting(), model.identity());
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return StepKey.of("chosen detections", DetectionFilter.VERSION)
                .input(detections(keys, chunk).hex())
                .input(chosen().map(ArtifactRef::sha256).orElse(""))
                .input("from " + minScore());
    }

    private StepStats detect(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        ArtifactStore store = host.store();
        DetectionFilter filter = filter(wanted(store));
        StepKey detections = detections(keys, frames);
        List<Detector> opened = new ArrayList<>();
        Supplier<DetectStep> step = () -> {
            opened.add(model.open().get());
            return DetectStep.of(keys.video(), detecting(), host, opened.get(0));
        };
        StepStats stats = host.runner().run(detections, frames, step, store, progress);
        try (Records found = Records.open(store, detections)) {
            store.write(key(keys, frames).hex(), out -> {
                for (int frame = 0; frame < frames.size(); frame++) {
                    Records.append(out, filter.process(found.next()));
                }
            });
        }
        return stats.with(
                opened.stream().flatMap(detector -> detector.ranAs().stream()).toList());
    }
}
