package io.flowcut.worker.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;

/** How a process writes its log. */
@Section("log")
public record LogConfig(
        @Setting(
                value = "text, or json: one object per line, with the workflow, activity and video ids",
                oneOf = {"text", "json"})
        String format) {
    public static final LogConfig DEFAULT = new LogConfig("text");

    public boolean json() {
        return format.equals("json");
    }
}
