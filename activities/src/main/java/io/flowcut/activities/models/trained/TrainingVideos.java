package io.flowcut.activities.models.trained;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The videos that a model and its parents learned from. Its folder keeps them, so that they follow it into the registry, and outlive its dataset.
 *
 * @param complete false where the model, or one of its parents, was trained elsewhere, or by a release that kept no such record
 * @param sha256 the digests of the videos, without their names
 * @param ranges the frames that it learned from, of the videos that were divided between the splits
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record TrainingVideos(
        boolean complete,
        @JsonProperty(required = true) SortedSet<String> sha256,
        @Added SortedMap<String, FrameRange> ranges) {
    public static final String FILE = "training-videos.json";

    /** Of weights that FlowCut did not train. */
    public static final TrainingVideos NONE =
            new TrainingVideos(true, Collections.emptySortedSet(), Collections.emptySortedMap());

    private static final FrameRange ALL_FRAMES = new FrameRange(0, Integer.MAX_VALUE);

    public TrainingVideos {
        ranges = ranges == null ? Collections.emptySortedMap() : ranges;
    }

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
                    ? new TrainingVideos(false, NONE.sha256, NONE.ranges)
                    : Json.COMPACT.readValue(content.get(), TrainingVideos.class);
        } catch (IOException e) {
            throw new FlowCutException(
                    ErrorType.BAD_INPUT, file + ": damaged; copy the model again, or remove this file", e);
        }
    }

    /** The frames of a video that the model has learned from; empty if it has not seen that video. */
    public Optional<FrameRange> framesOf(String digest) {
        return sha256.contains(digest) ? Optional.of(ranges.getOrDefault(digest, ALL_FRAMES)) : Optional.empty();
    }

    /** Adds videos to an earlier record. */
    public static final class Builder {
        private final boolean complete;
        private final SortedMap<String, FrameRange> learned = new TreeMap<>();

        public Builder(TrainingVideos earlier) {
            complete = earlier.complete;
            earlier.sha256.forEach(
                    digest -> learned.put(digest, earlier.framesOf(digest).orElseThrow()));
        }

        /** @param length the number of frames of the whole video */
        public Builder add(String digest, int length, FrameRange frames) {
            learned.merge(digest, frames.size() < length ? frames : ALL_FRAMES, FrameRanges::around);
            return this;
        }

        public TrainingVideos build() {
            return new TrainingVideos(
                    complete,
                    new TreeSet<>(learned.keySet()),
                    new TreeMap<>(Maps.filterValues(learned, frames -> !frames.equals(ALL_FRAMES))));
        }
    }

    public void write(Path model) {
        DiskFiles.FAST.write(Location.of(model.resolve(FILE)), out -> out.write(Json.bytes(this)));
    }
}
