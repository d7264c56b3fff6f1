package io.flowcut.activities.video;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.activities.storage.Storage;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** What the probe notes about each frame, so that it is found again and a change since then is noticed. JSON. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = VideoIndex.Folder.class, name = "folder"),
    @JsonSubTypes.Type(value = VideoIndex.File.class, name = "file"),
    @JsonSubTypes.Type(value = VideoIndex.Distinct.class, name = "distinct")
})
public sealed interface VideoIndex {
    int frames();

    /** The index of the same content as it was read once, when the video's digest was this one; else empty. */
    Optional<VideoIndex> earlier(String digest);

    /**
     * A frame of a folder.
     *
     * @param name file name
     * @param sha256 digest of the file's content
     */
    record Frame(String name, String sha256) {}

    /**
     * A folder of frames, in order.
     *
     * @param reading how they are read; null where it is as they are stored
     */
    record Folder(
            List<Frame> files,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            PictureReading reading) implements VideoIndex {
        public Folder {
            files = List.copyOf(files);
        }

        static Folder of(List<Frame> files, PictureReading reading) {
            return new Folder(files, reading.equals(PictureReading.AS_STORED) ? null : reading);
        }

        /** SHA-256 over names, contents and how they are read. */
        String digest() {
            Sha256 all = new Sha256();
            files.forEach(frame -> all.text(frame.name()).text(frame.sha256()));
            if (reading != null) {
                all.text("upright " + reading.upright() + ", levels " + reading.black() + " to " + reading.white());
            }
            return all.hex();
        }

        @Override
        public int frames() {
            return files.size();
        }

        @Override
        public Optional<VideoIndex> earlier(String digest) {
            Folder asStored = new Folder(files, null);
            return reading != null && digest.equals(asStored.digest()) ? Optional.of(asStored) : Optional.empty();
        }
    }

    /**
     * A video file.
     *
     * @param size length of the file in bytes
     * @param modifiedMillis its time of change, in milliseconds since 1970
     * @param timeBaseNumerator a time stamp times numerator / denominator is in seconds
     * @param timeBaseDenominator see above
     * @param timestamps presentation time stamp of each frame, in units of the time base
     * @param keyFrames indices of the frames where decoding can start, ascending
     * @param seekable whether the time stamps rise strictly, so that they tell which frame was decoded
     * @param content SHA-256 of a file whose frames are mirrored, as players show them; then the video's digest is another one,
     *     since labels were made once of frames that were only turned. Null for any other file, whose digest this is
     */
    record File(
            long size,
            long modifiedMillis,
            int timeBaseNumerator,
            int timeBaseDenominator,
            long[] timestamps,
            int[] keyFrames,
            boolean seekable,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String content)
            implements VideoIndex {
        static String mirrored(String content) {
            return new Sha256().text(content).text("mirrored").hex();
        }

        @Override
        public int frames() {
            return timestamps.length;
        }

        @Override
        public Optional<VideoIndex> earlier(String digest) {
            return digest.equals(content)
                    ? Optional.of(new File(
                            size,
                            modifiedMillis,
                            timeBaseNumerator,
                            timeBaseDenominator,
                            timestamps,
                            keyFrames,
                            seekable,
                            null))
                    : Optional.empty();
        }
    }

    /**
     * The frames of a video that do not repeat the one before.
     *
     * @param digest SHA-256 over the whole video
     * @param whole index of the whole video
     * @param wholeFrames number of all its frames
     * @param places for each distinct frame its index in the whole video, ascending from 0
     */
    record Distinct(String digest, ArtifactRef whole, int wholeFrames, int[] places) implements VideoIndex {
        @Override
        public int frames() {
            return places.length;
        }

        @Override
        public Optional<VideoIndex> earlier(String digest) {
            return Optional.empty();
        }

        /** What the probe said about the whole video. */
        VideoInfo of(VideoInfo distinct) {
            return new VideoInfo(
                    distinct.source(),
                    digest,
                    wholeFrames,
                    distinct.width(),
                    distinct.height(),
                    whole,
                    distinct.warnings());
        }
    }

    /**
     * Opens a video for reading its frames.
     *
     * @param info what {@link VideoProber} said about it
     * @param storage where the video lies, and the index that the prober wrote
     * @return its frames; to be closed
     * @throws FlowCutException of type BadInput when the video is gone or changed since; so do the frames' reads
     */
    static FrameSource open(VideoInfo info, Storage storage) {
        return open(info, storage, Integer.MAX_VALUE);
    }

    /** The same, with frames whose longer side has at most {@code longest} pixels. */
    static FrameSource open(VideoInfo info, Storage storage, int longest) {
        Location place = Location.of(info.source().uri());
        VideoIndex index = RecentIndices.read(storage.artifacts(), info.index());
        if (index.frames() != info.frames()) {
            throw FlowCutException.badInput(place.toString(), "the index belongs to another video");
        }
        if (index instanceof Distinct distinct) {
            return new DistinctFrames(open(distinct.of(info), storage, longest), distinct.places());
        }
        return index instanceof Folder folder
                ? new FolderFrames(storage, place, info, folder, longest)
                : new FileFrames(storage, place, info, (File) index, longest);
    }

    /** How fast a video runs; empty for a folder of frames, and for a file whose time stamps do not say. */
    static OptionalDouble framesPerSecond(VideoInfo info, ArtifactStore store) {
        if (!(readJson(store, info.index(), VideoIndex.class) instanceof File file) || file.frames() < 2) {
            return OptionalDouble.empty();
        }
        LongSummaryStatistics times = Arrays.stream(file.timestamps()).summaryStatistics();
        double units = (double) times.getMax() - times.getMin();
        double rate = (file.frames() - 1) / (units * file.timeBaseNumerator() / file.timeBaseDenominator());
        return rate >= 1 && rate <= 240 ? OptionalDouble.of(rate) : OptionalDouble.empty();
    }

    /** Stores an index, a list of frame names, or what else the probe notes. */
    static ArtifactRef writeJson(ArtifactStore store, Object value) {
        try {
            return store.put("application/json", Json.COMPACT.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the result of a probe cannot be written as JSON", e);
        }
    }

    /** Reads back what was stored; anything else is a failure of type Storage. */
    static <T> T readJson(ArtifactStore store, ArtifactRef ref, Class<T> type) {
        try {
            return Json.COMPACT.readValue(store.read(ref), type);
        } catch (IOException e) {
            throw FlowCutException.storage(ref.uri(), "not what a probe writes", e);
        }
    }
}
