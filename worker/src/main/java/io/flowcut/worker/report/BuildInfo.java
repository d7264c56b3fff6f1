package io.flowcut.worker.report;

import io.flowcut.worker.report.OutputSummary.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;

/** What the build wrote down about itself. */
public final class BuildInfo {
    private BuildInfo() {}

    /** The versions that stand in run.json and behind {@code --version}. */
    public static Versions versions() {
        Properties properties = new Properties();
        for (String resource : List.of("/io/flowcut/worker/build.properties", "/io/flowcut/worker/git.properties")) {
            try (InputStream in = BuildInfo.class.getResourceAsStream(resource)) {
                // Built outside a checkout there is no git.properties.
                if (in != null) {
                    properties.load(in);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(resource, e);
            }
        }
        String commit = properties.getProperty("git.commit.id.abbrev", "unknown");
        boolean dirty = Boolean.parseBoolean(properties.getProperty("git.dirty", "false"));
        return new Versions(
                properties.getProperty("flowcut.version", "unknown"),
                dirty ? commit + "-dirty" : commit,
                System.getProperty("java.version"),
                // The binding's version is the library's, then that of the binding.
                properties.getProperty("opencv.version", "unknown").replaceFirst("-.*", ""),
                properties.getProperty("temporal.version", "unknown"));
    }
}
