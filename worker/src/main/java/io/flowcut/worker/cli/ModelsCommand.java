package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.install.ModelTrial;
import io.flowcut.activities.models.store.install.ModelTrial.Comparison;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "models",
        description = "Add, register, list and check models.",
        subcommands = {
            ModelsCommand.Listing.class,
            ModelsAddCommand.class,
            ModelsRegisterCommand.class,
            ModelsCommand.Verify.class,
            ModelsCommand.Info.class
        })
final class ModelsCommand extends BaseCommand {
    private static final int SHORT_DIGEST = 12;

    @Command(name = "list", description = "List the cached models.")
    static final class Listing extends BaseCommand {
        @Mixin
        private ConfigOptions config;

        @Mixin
        private OutputOptions.Json json;

        @Override
        void execute() {
            ModelCache cache = config.load(environment()).models().open();
            List<Map<String, Object>> models =
                    cache.names().stream().map(name -> line(cache, name)).toList();
            if (models.isEmpty()) {
                terminal().say("no model in " + cache.root() + " (add models with flowcut models add)");
            }
            json.print(terminal(), Map.of("cache", cache.root().toString(), "models", models));
        }

        private Map<String, Object> line(ModelCache cache, String name) {
            try {
                ModelFolder model = Architectures.find(cache, name);
                ModelCard card = model.card();
                if (!json.wanted) {
                    printf(
                            "%-24s %-8s %-11s %-4s %7.1f MB  %s%s%s%n",
                            name,
                            card.kind().word(),
                            model.engine().djlName(),
                            card.precision() == ModelCard.Precision.UNKNOWN
                                    ? ""
                                    : card.precision().word(),
                            megabytes(model),
                            model.digest().substring(0, SHORT_DIGEST),
                            card.origin().randomSeed().isPresent() ? "  random weights" : "",
                            card.origin().unverified() ? "  unverified" : "");
                }
                return describe(model);
            } catch (FlowCutException e) {
                note(String.valueOf(e.getMessage()));
                return Map.of("name", name, "error", e.getMessage());
            }
        }

        private static double megabytes(ModelFolder model) {
            Collection<Path> files = model.engine() == ModelFolder.Engine.PYTHON
                    ? model.pythonSource().files().values()
                    : List.of(model.modelFile());
            try {
                long bytes = 0;
                for (Path file : files) {
                    bytes += Files.size(file);
                }
                return bytes / 1e6;
            } catch (IOException e) {
                throw FlowCutException.missingModel(model.modelFile(), "cannot be read: " + e.getMessage(), e);
            }
        }
    }

    @Command(name = "info", description = "Show the details of a model: kind, source, licence, inputs.")
    static final class Info extends BaseCommand {
        @Parameters(paramLabel = "MODEL", description = "Name of a model in the cache, or path of a model folder.")
        private String name;

        @Mixin
        private ConfigOptions config;

        @Option(names = "--json", description = "Print one line of JSON instead.")
        private boolean json;

        @Override
        void execute() {
            ModelCache cache = config.load(environment()).models().open();
            Map<String, Object> about = describe(Architectures.find(cache, name));
            if (json) {
                terminal().json(about);
            } else {
                about.forEach((key, value) -> printf("%-14s %s%n", key, value));
            }
        }
    }

    @Command(
            name = "verify",
            description = {
                "Check the checksums of models, and test what they compute.",
                "",
                "Runs the same tests as flowcut models add. If a model comes with sample inputs and outputs, it"
                        + " prints the largest relative difference from these outputs."
            },
            footer = {"", "Example:", "  flowcut models verify raft-large dino-vits8"})
    static final class Verify extends BaseCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "MODEL",
                description =
                        "Names of models in the cache, or paths of model folders; default: all models of the cache.")
        private List<String> names = new ArrayList<>();

        @Mixin
        private ConfigOptions config;

        @Mixin
        private OutputOptions.Json json;

        @Override
        public Integer call() {
            FlowCutConfig settings = config.load(environment());
            ModelCache cache = settings.models().open();
            ModelTrial trial = trial(settings);
            Map<String, Object> results = new LinkedHashMap<>();
            boolean right = true;
            for (String name : names.isEmpty() ? cache.names() : names) {
                try {
                    ModelFolder model = Architectures.find(cache, name);
                    model.checkDigest();
                    List<Comparison> comparisons = trial.compare(model);
                    Finding finding = trial.measure(model);
                    print(terminal(), name, comparisons, finding);
                    results.put(name, ComputedList.of(comparisons, Comparison::difference));
                    right &= finding.isRight() && comparisons.stream().allMatch(Comparison::agrees);
                } catch (FlowCutException e) {
                    // One bad model must not hide the others.
                    note(String.valueOf(e.getMessage()));
                    results.put(name, e.getMessage());
                    right = false;
                }
            }
            json.print(terminal(), Map.of("models", results, "right", right));
            return right ? ExitCode.DONE : ExitCode.FAILED;
        }
    }

    /** Tries models where, and at the sizes at which, {@code label} will use them. */
    static ModelTrial trial(FlowCutConfig settings) {
        PipelineConfig pipeline = settings.pipeline();
        return new ModelTrial(
                settings.models().device(),
                pipeline.flow(),
                pipeline.features(),
                settings.models().inPython().python());
    }

    /** A line on the golden pairs, if there are any, and one on the trial. */
    static void print(Terminal terminal, String name, List<Comparison> comparisons, Finding finding) {
        if (!comparisons.isEmpty()) {
            Comparison worst =
                    Collections.max(comparisons, Comparator.comparingDouble(one -> one.difference() / one.tolerance()));
            String verdict = worst.agrees() ? "right" : "WRONG";
            terminal.printf(
                    "%s: %s: largest difference %.2e over %d golden pairs (allowed: %.0e)%n",
                    name, verdict, worst.difference(), comparisons.size(), worst.tolerance());
        }
        terminal.printf("%s: %s%s%n", name, finding.isRight() ? "" : "WRONG: ", finding.text());
    }

    /** What is known of a model, in words and numbers. */
    static Map<String, Object> describe(ModelFolder model) {
        ModelCard card = model.card();
        Map<String, Object> about = new LinkedHashMap<>();
        about.put("name", card.name());
        about.put("folder", model.path().toString());
        about.put("kind", card.kind().word());
        about.put("engine", model.engine().djlName());
        about.put("precision", card.precision().word());
        about.put("sha256", model.digest());
        about.put("verified", !card.origin().unverified());
        about.put("architecture", card.origin().architecture());
        about.put("source", card.origin().source());
        about.put("licence", card.origin().licence());
        card.origin().weightsSha256().ifPresent(digest -> about.put("weightsSha256", digest));
        card.origin().randomSeed().ifPresent(seed -> about.put("randomSeed", seed));
        about.put("mean", card.input().mean());
        about.put("std", card.input().std());
        about.put("multiple", card.input().multiple());
        about.put("size", card.input().fixedSize().map(Object::toString).orElse("any"));
        if (card.patch() > 0) {
            about.put("patch", card.patch());
            about.put("dimension", card.dimension());
        }
        if (card.updates() > 0) {
            about.put("updates", card.updates());
        }
        card.detector().ifPresent(detector -> {
            about.put("classes", detector.names());
            detector.packages().ifPresent(packages -> {
                about.put("takesWords", detector.takesWords());
                about.put("packages", packages);
            });
            about.put("masks", detector.masks());
            about.put("minScore", detector.minScore());
        });
        about.put("goldenPairs", card.goldens().size());
        return about;
    }
}
