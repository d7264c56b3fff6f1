package io.flowcut.worker.cli;

import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.TrainerPinning;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of a user's own trainer. */
final class TrainerOptions {

    @Option(
            names = "--trainer",
            paramLabel = "TRAINER",
            description =
                    "Train your own model: a Python file with the function train, a folder with such a model.py, a .pt or .yaml"
                            + " file of Ultralytics, or a name in the model cache (docs/trainers.md).")
    private Optional<String> trainer = Optional.empty();

    @Option(
            names = "--param",
            paramLabel = "NAME=VALUE",
            description =
                    "A parameter for your trainer, such as epochs=50. The value is read as JSON, or else as text. Repeatable.")
    private Map<String, String> params = new LinkedHashMap<>();

    /** The options that stand for settings, as assignments. */
    List<String> settings() {
        return trainer
                .map(name -> MethodOptions.notBlank(name, "--trainer"))
                .map(name -> "trainer.model=" + forAllWorkers(name))
                .stream()
                .toList();
    }

    private static String forAllWorkers(String name) {
        return name.matches("[^:]*\\.(py|pt|ya?ml)")
                ? Path.of(name).toAbsolutePath().normalize().toString()
                : MethodOptions.forAllWorkers(name);
    }

    /** The settings with these parameters, and with the digest of their trainer. */
    FlowCutConfig pin(FlowCutConfig given) {
        return TrainerPinning.allowNamed(given.with(
                "trainer.params",
                TrainerPinning.withParams(given.training().trainer().params(), params)));
    }
}
