package io.flowcut.mlflow;

import java.nio.file.Path;

/** Writes nothing: artifacts must lie behind the server. */
public final class NoUploader implements ArtifactUploader {
    @Override
    public boolean accepts(String uri) {
        return false;
    }

    @Override
    public void upload(String uri, Path file) {
        throw new TrackingException(uri + ": nothing here writes artifacts there");
    }
}
