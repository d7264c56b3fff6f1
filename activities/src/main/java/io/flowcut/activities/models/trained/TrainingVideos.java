package io.flowcut.activities.models.trained;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The videos that a model and its parents learned from. Its folder keeps them, so that they follow it into the registry, and outlive its dataset.
 *
 * @param complete false where the model, or one of its parents, was trained elsewhere, or by a release that kept no such record
 * @param sha256 the digests of the videos, without their names
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrainingVideos(
        boolean complete, @JsonProperty(required = true) SortedSet<String> sha256) {
    public static final String FILE = "training-videos.json";

    /** Of weights that FlowCut did not train. */
    public static final TrainingVideos NONE = new TrainingVideos(true, Collections.emptySortedSet());

    /**
     * @param model a folder, or a name in the model cache; it may also be empty, or name a backbone
     * @throws FlowCutException of type BadInput when the record is damaged
     */
    public static TrainingVideos of(String model, ModelCache cache, FileSystem files) {
        if (!EarlierModel.exists(model, cache, files)
                && PackagedModel.at(model, files).isEmpty()) {
            return NONE;
        }
        Location file = EarlierModel.place(model, cache).resolve(FILE);
        Optional<byte[]> content = files.read(file);
        try {
            return content.isEmpty()
                    ? new TrainingVideos(false, Collections.emptySortedSet())
                    : Json.COMPACT.readValue(content.get(), TrainingVideos.class);
        } catch (IOException e) {
            throw new FlowCutException(
                    ErrorType.BAD_INPUT, file + ": damaged; copy the model again, or remove this file", e);
        }
    }

    public TrainingVideos plus(Collection<String> digests) {
        SortedSet<String> all = new TreeSet<>(sha256);
        all.addAll(digests);
        return new TrainingVideos(complete, all);
    }

    public void write(Path model) {
        DiskFiles.FAST.write(Location.of(model.resolve(FILE)), out -> out.write(Json.bytes(this)));
    }
}
