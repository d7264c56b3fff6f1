package io.flowcut.activities.propose.detector;

import io.flowcut.activities.method.ModelNames;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.method.Remedy;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import java.util.List;
import java.util.Optional;

/** The traits of {@link DetectorProposer}. */
public record DetectorFactory() implements Proposer.Factory {
    private static final Remedy TILES = new Remedy(
            "--set detector.tiles=2",
            (video, config) ->
                    config.detector().tiles() > 1 || config.detector().tracks());

    @Override
    public String name() {
        return "detector";
    }

    @Override
    public boolean isRequested(PipelineConfig config) {
        return config.method().has(RequestedMethod.Proposer.DETECTOR);
    }

    @Override
    public String label(PipelineConfig config) {
        DetectorConfig detector = config.detector();
        String version = detector.python()
                .map(python -> " (SHA-256 " + detector.sha256() + "; " + python.packages() + ")")
                .orElse("");
        return name() + " " + ModelNames.registered(detector.model()).orElseGet(detector::name) + version;
    }

    @Override
    public boolean isCalled(String label) {
        return label.startsWith(name() + " ");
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
        return "they show what a detector found, and small or hidden objects may be missing";
    }

    @Override
    public Optional<String> whyFewMasks(PipelineConfig config) {
        return Optional.of(
                "the detector does not know such objects, they are too small for it (try detector.tiles=2), or detector.minScore is too high");
    }

    @Override
    public Optional<Remedies> remedies() {
        return Optional.of(new Remedies(
                List.of(new Remedy("a lower detector.minScore"), TILES),
                List.of(
                        Remedy.COUNT,
                        new Remedy(
                                "--set detector.rate=0",
                                (video, config) -> config.detector().seesEveryFrame())),
                List.of(new Remedy("a higher detector.minScore"), new Remedy("another detector"))));
    }

    @Override
    public Proposer create(PipelineConfig config, Networks networks) {
        DetectorProposer detector = DetectorProposer.of(config, networks);
        return config.detector().tracks() ? TrackerProposer.of(detector) : detector;
    }

    @Override
    public Optional<String> checkModel(PipelineConfig config, Networks networks) {
        String name = config.detector().model();
        if (config.detector().python().isPresent()) {
            // It was tested when the job was opened, and another worker may be the one that has it.
            return Optional.of(label(config));
        }
        if (PackagedModel.at(name, networks.files()).isPresent()) {
            return Optional.of(label(config));
        }
        TrainedModels trained = networks.trained();
        return Optional.of(
                trained.has(name)
                        ? "detector: " + name + " on " + networks.runtime().describe(trained.check(name))
                        : networks.check(name, ModelCard.Kind.DETECTOR));
    }
}
