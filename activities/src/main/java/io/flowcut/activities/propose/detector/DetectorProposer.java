package io.flowcut.activities.propose.detector;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.models.store.DetectorCard;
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
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Proposes what a detector finds in key frames. All its detections are stored, and the wanted ones are chosen from them. */
public final class DetectorProposer implements Proposer {
    private final PipelineConfig config;
    private final DetectorModel model;
    private final DetectorCard card;
    private final Segmenter segmenter;

    private DetectorProposer(PipelineConfig config, Networks networks) {
        this.config = config;
        model = DetectorModel.find(config.detector().model(), networks.runtime(), networks.trained());
        card = model.card();
        segmenter = card.masks()
                ? KeyFrameSegmenter.ofMasks(networks.runtime())
                : KeyFrameSegmenter.ofBoxes(config.outline(), networks.runtime());
        if (config.plan().filtersDetections()
                && config.classes().file().isEmpty()
                && config.classes().definitions().isEmpty()) {
            // Before the job begins, the classes are known unless they are in a file.
            filter(ClassDefinitions.Definition.all(
                    ClassNames.split(config.classes().names())));
        }
    }

    public static Optional<Proposer> of(PipelineConfig config, Networks networks) {
        return config.plan().has(Plan.Proposer.DETECTOR)
                ? Optional.of(new DetectorProposer(config, networks))
                : Optional.empty();
    }

    @Override
    public List<Stage> stages() {
        Stage stage = Stage.released(
                        config.plan(),
                        Step.DETECT,
                        (keys, chunk) -> List.of(detections(keys, chunk), key(keys, chunk)),
                        this::detect)
                .using(model.uses());
        return List.of(
                config.plan().filtersDetections()
                        ? stage.reading(config.detector(), config.classes())
                        : stage.reading(config.detector()));
    }

    @Override
    public Segmenter segmenter() {
        return segmenter;
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.KEY_FRAMES;
    }

    @Override
    public List<String> classes(ArtifactStore store) {
        return wanted(store).stream()
                .map(ClassDefinitions.Definition::name)
                .filter(name -> !name.equals(ClassNames.NONE))
                .toList();
    }

    private Optional<ArtifactRef> chosen() {
        return config.classes().definitions().filter(any -> config.plan().filtersDetections());
    }

    private List<ClassDefinitions.Definition> wanted(ArtifactStore store) {
        return chosen().map(stored -> ClassDefinitions.read(store, stored).classes())
                .orElseGet(() -> ClassDefinitions.Definition.all(card.names()));
    }

    private DetectionFilter filter(List<ClassDefinitions.Definition> wanted) {
        DetectorClasses.unknown(wanted, card.names(), name())
                .filter(cause -> config.plan().proposers().size() == 1)
                .ifPresent(cause -> {
                    throw FlowCutException.config(
                            "classes.names: " + cause
                                    + ". Other classes are looked for among the objects that move if SigLIP is in the model cache, or with detector.withMotion=true");
                });
        return new DetectionFilter(DetectorClasses.match(wanted, card.names()), minScore());
    }

    @Override
    public String name() {
        return config.detector().name();
    }

    private double minScore() {
        return config.detector().minScore() > 0 ? config.detector().minScore() : card.minScore();
    }

    private StepKey detections(VideoKeys keys, FrameRange chunk) {
        return DetectStep.key(keys.video(), chunk, config.detector(), model.identity());
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return DetectionFilter.key(
                detections(keys, chunk), chosen().map(ArtifactRef::sha256).orElse(""), minScore());
    }

    private StepStats detect(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        VideoInfo video = keys.video();
        ArtifactStore store = host.store();
        DetectionFilter filter = filter(wanted(store));
        StepKey detections = detections(keys, frames);
        Supplier<DetectStep> detecting =
                () -> DetectStep.of(video, config.detector(), host, model.open().get());
        StepStats stats = host.runner().run(detections, frames, detecting, store, progress);
        try (Records found = Records.open(store, detections)) {
            store.write(key(keys, frames).hex(), out -> {
                for (int frame = 0; frame < frames.size(); frame++) {
                    Records.append(out, filter.process(found.next()));
                }
            });
        }
        return stats;
    }
}
