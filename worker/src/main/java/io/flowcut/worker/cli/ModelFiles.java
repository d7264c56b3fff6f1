package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.install.HubModels;
import io.flowcut.activities.models.store.install.ModelAdder;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.commons.lang3.StringUtils;

/** Brings a model that the user of a command has named by its path into the model cache. Its name there follows from its content, so it replaces no other model. */
record ModelFiles(FlowCutConfig settings, Map<String, String> environment) {

    private static final int DIGEST_DIGITS = 12;
    private static final int LONGEST_STEM = 60;

    /** The settings with a name in the cache in place of a .onnx or .pt file that is to find objects. */
    FlowCutConfig withCachedModel() {
        PipelineConfig config = settings.pipeline();
        boolean detector = config.detector().named();
        String model =
                detector ? config.detector().model() : config.prediction().model();
        return model.matches("/.*\\.(onnx|pt)") && DiskFiles.FAST.isFile(Location.of(model))
                ? settings.with(
                        detector ? "detector.model" : "prediction.model", add(Location.of(model), DiskFiles.FAST))
                : settings;
    }

    /** Tests and adds a model as {@code flowcut models add} does, unless the cache has it already. Returns its name. */
    String add(Location source, FileSystem files) {
        SortedMap<String, String> digests = new TreeMap<>();
        if (files.isFolder(source)) {
            files.walk(
                    source,
                    file -> digests.put(file.location().in(source), Sha256.of(files, file.location(), _ -> {})));
        } else {
            digests.put("", Sha256.of(files, source, _ -> {}));
        }
        String stem =
                StringUtils.left(Location.stem(source.name()), LONGEST_STEM).replaceAll("^[._-]|[^A-Za-z0-9._-]", "x");
        String name = stem + "-" + Sha256.of(digests.toString()).substring(0, DIGEST_DIGITS);
        ModelCache cache = settings.models().open();
        if (!cache.names().contains(name)) {
            HubModels hub =
                    new HubModels(() -> new HuggingFaceHub(HubOptions.of(environment)), "main", (_, _, _) -> {});
            new ModelAdder(cache, files, ModelsCommand.trial(settings), hub)
                    .add(new ModelAdder.Request(
                            source.toString(),
                            Optional.empty(),
                            Optional.of(name),
                            Optional.empty(),
                            List.of(),
                            /* force= */ false,
                            /* replace= */ false));
        }
        return name;
    }
}
