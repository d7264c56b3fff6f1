package io.flowcut.worker.config;

import io.flowcut.activities.base.natives.UserCache;
import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.python.TestedModel;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Where the models of this machine lie, and how this process runs them.
 *
 * @param named the model in Python that the user of this command has named. It is no setting, so no request and no variable can give one
 */
@Section("models")
public record ModelsConfig(
        @Setting("folder of the model cache; empty = flowcut/models in XDG_CACHE_HOME or ~/.cache")
        String cache,

        @Setting(
                value =
                        "where networks run; auto = the first GPU if the engine can use it, else the CPU; gpu fails rather than fall back",
                form = Settings.Form.DEVICE)
        String device,

        @Setting(value = "threads that one model may use; 0 = one per core", min = 0, max = 256)
        int threads,

        @Setting("the interpreter for Python detectors and trainers: a path, or a name on the PATH")
        String python,

        @Setting(
                value = "timeout in seconds for a Python detector to load or to process one batch, after which"
                        + " it is restarted",
                min = 1,
                max = 600)
        int pythonTimeout,

        Optional<TestedModel> named) {
    public static final ModelsConfig DEFAULT = new ModelsConfig(
            "",
            "auto",
            0,
            Interpreter.DEFAULT.executable(),
            (int) Interpreter.DEFAULT.timeout().toSeconds(),
            Optional.empty());

    /** The models in Python that this process may run. */
    public PythonModels inPython() {
        return new PythonModels(
                new Interpreter(python, device, threads, Duration.ofSeconds(pythonTimeout)), open(), named);
    }

    ModelsConfig allowing(TestedModel model) {
        return new ModelsConfig(cache, device, threads, python, pythonTimeout, Optional.of(model));
    }

    /** The cache, with the default resolved on this machine. */
    public ModelCache open() {
        return cache.isEmpty()
                ? new ModelCache(
                        UserCache.folder().resolve("models"),
                        UserCache.ofAccount().resolve("models"))
                : new ModelCache(Path.of(cache));
    }
}
