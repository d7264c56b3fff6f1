package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.store.ImageSize;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.install.HubModels;
import io.flowcut.activities.models.store.install.ModelAdder;
import io.flowcut.activities.models.store.install.ModelAdder.Added;
import io.flowcut.worker.config.FlowCutConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "add",
        description = {
            "Add a model to the cache: from the Hugging Face hub, a model folder, or a file of Python, PyTorch or ONNX.",
            "",
            "The model is tested first, on its sample inputs and outputs if it has any, and then on generated images."
                    + " If it fails, it is not added.",
            "",
            "Transformers detectors and Ultralytics checkpoints run in Python, so you must install their libraries"
                    + " (docs/detectors.md). Python files and Ultralytics checkpoints can run any code, so add only those that"
                    + " you trust.",
            "",
            "A download needs a SHA-256, from --sha256 or from the model's card.json. Downloads from the hub use"
                    + " its own cache and variables: HF_HOME, HF_TOKEN, HF_ENDPOINT, HF_HUB_OFFLINE."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut models add facebook/dinov2-small",
            "  flowcut models add facebook/detr-resnet-50",
            "  flowcut models add google/owlv2-base-patch16-ensemble",
            "  flowcut models add model.py --name forklifts",
            "  flowcut models add yolo11n-seg.pt",
            "  flowcut models add yolo11n-seg.onnx",
            "  flowcut models add exported/raft-large",
            "  flowcut models add vits8.onnx --name dino-vits8 --sha256 DIGEST",
            "  flowcut models add s3://models/dino-vits8"
        })
final class ModelsAddCommand extends BaseCommand {
    @Parameters(paramLabel = "MODEL", description = "A path, s3://bucket/key, or OWNER/NAME at the hub.")
    private String uri;

    @Option(
            names = "--revision",
            paramLabel = "REVISION",
            defaultValue = "main",
            description = "Branch, tag or commit on the hub; default: ${DEFAULT-VALUE}.")
    private String revision;

    @Option(names = "--sha256", paramLabel = "DIGEST", description = "Expected SHA-256 of the model file.")
    private Optional<String> sha256 = Optional.empty();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name in the cache; default: the name in card.json, or the file name.")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--card",
            paramLabel = "FILE",
            description = "card.json that describes a .pt or .onnx file; default: one that is derived from the file.")
    private Optional<Path> card = Optional.empty();

    @Option(
            names = "--classes",
            paramLabel = "LIST",
            description =
                    "Class names of an ONNX detector, in index order: person,car, or a file such as classes.txt or data.yaml."
                            + " Default: the names in the graph, or in a config.json next to it.")
    private String classes;

    @Option(
            names = "--force",
            description = "Add the model even if it fails the tests, or its SHA-256 is missing or wrong.")
    private boolean force;

    @Option(names = "--replace", description = "Replace another model of that name.")
    private boolean replace;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private OutputOptions.Json json;

    @Override
    void execute() {
        sha256.ifPresent(digest ->
                require(digest.matches("[0-9A-Fa-f]{64}"), "--sha256: " + digest + " is not 64 hexadecimal digits"));
        Optional<Path> local = Location.of(uri).path();
        boolean atHub = local.filter(Files::notExists).isPresent() && HuggingFaceHub.isName(uri);
        refuseIf(!atHub, "on a model that is not at the hub", "--revision");
        refuseIf(
                atHub || local.filter(Files::isDirectory).isPresent(),
                "on a folder or a model of the hub, which describe themselves",
                "--card");
        FlowCutConfig settings = config.load(environment());
        try (AnyFiles files = new AnyFiles(settings.storage().options(""));
                DownloadDisplay display = new DownloadDisplay(terminal())) {
            HubModels hub =
                    new HubModels(() -> new HuggingFaceHub(HubOptions.of(environment())), revision, display::at);
            ModelAdder adder = new ModelAdder(settings.models().open(), files, ModelsCommand.trial(settings), hub);
            List<String> names = classes == null ? List.of() : ClassFile.numbered(files, classes);
            print(adder.add(new ModelAdder.Request(uri, sha256, name, card, names, force, replace)));
        }
    }

    private void print(Added added) {
        ModelCard about = added.card();
        String facts = about.kind().word() + ", "
                + (about.precision() == ModelCard.Precision.UNKNOWN
                        ? "in Python"
                        : about.precision().word());
        String digest = about.sha256().orElse("unknown");
        printf("%s %s: %s, SHA-256 %s%n", added.replaced() ? "replaced" : "added", about.name(), facts, digest);
        ModelsCommand.print(terminal(), about.name(), added.comparisons(), added.finding());
        Optional<ImageSize> fixed = about.input().fixedSize();
        // A detector resizes images by itself.
        fixed.filter(size -> about.detector().isEmpty())
                .ifPresent(size -> printf(
                        "%s: its graph has a fixed input size: it accepts only images of %s%s%n",
                        about.name(), size, about.patch() > 0 ? " (--set features.size=" + size + ")" : ""));
        if (about.origin().unverified()) {
            printf("%s: unverified: it has no checksum%n", about.name());
        }
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("name", about.name());
        result.put("sha256", about.sha256().orElse(""));
        result.put("replaced", added.replaced());
        result.put("unverified", about.origin().unverified());
        result.put("right", added.finding().isRight());
        result.put("trial", added.finding().text());
        fixed.ifPresent(size -> result.put("fixedSize", size.toString()));
        json.print(terminal(), result);
    }
}
