package io.flowcut.activities.base.storage;

import io.flowcut.mlflow.ArtifactUploader;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Writes and reads MLflow's artifacts in S3, which is reached as MLflow's own clients reach it: credentials by the AWS SDK's default
 * chain, and a service that is not AWS's by MLFLOW_S3_ENDPOINT_URL. Thread-safe.
 */
public final class TrackedFiles implements ArtifactUploader {
    private static final int RETRIES = 5;

    private final StorageOptions options;

    public TrackedFiles(Map<String, String> environment) {
        String endpoint = environment.getOrDefault("MLFLOW_S3_ENDPOINT_URL", "");
        options = new StorageOptions("", endpoint, "", !endpoint.isEmpty(), "", RETRIES, Path.of(""), 0, Set.of());
    }

    @Override
    public boolean accepts(String uri) {
        return uri.startsWith("s3:");
    }

    @Override
    public void upload(String uri, Path file) {
        withFiles(files -> files.copy(Location.of(file), Location.of(uri)));
    }

    /**
     * Copies all files below a URI into a folder.
     *
     * @throws TrackingException when they cannot be read
     */
    public void download(String uri, Path folder) {
        withFiles(files -> {
            Location source = Location.of(uri);
            files.walk(source, entry -> {
                Location file = entry.location();
                Location.of(folder).below(file.in(source)).ifPresent(target -> files.copy(file, target));
            });
        });
    }

    private void withFiles(Consumer<FileSystem> work) {
        try (AnyFiles files = new AnyFiles(options)) {
            work.accept(files);
        } catch (FlowCutException e) {
            throw new TrackingException(String.valueOf(e.getMessage()), e);
        }
    }
}
