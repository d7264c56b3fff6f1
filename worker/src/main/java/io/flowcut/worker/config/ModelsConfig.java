package io.flowcut.worker.config;

import io.flowcut.activities.base.natives.UserCache;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import java.nio.file.Path;

/** Where the models of this machine lie, and how this process runs them. */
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
        int threads) {
    public static final ModelsConfig DEFAULT = new ModelsConfig("", "auto", 0);

    /** The cache, with the default resolved on this machine. */
    public ModelCache open() {
        return cache.isEmpty()
                ? new ModelCache(
                        UserCache.folder().resolve("models"),
                        UserCache.ofAccount().resolve("models"))
                : new ModelCache(Path.of(cache));
    }
}
