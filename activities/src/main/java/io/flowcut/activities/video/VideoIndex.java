package io.flowcut.activities.video;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.Tiff;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What the probe notes about each frame, so that it is found again and a change since then is noticed. JSON. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = VideoIndex.Folder.class, name = "folder"),
    @JsonSubTypes.Type(value = VideoIndex.File.class, name = "file"),
    @JsonSubTypes.Type(value = VideoIndex.Stack.class, name = "stack"),
    @JsonSubTypes.Type(value = VideoIndex.Distinct.class, name = "distinct")
})
public sealed interface VideoIndex {
    /** Frames a second of a folder of frames, and of a file whose time stamps do not say. */
    double USUAL_RATE = 25;

    int frames();

    /** Gives the seconds from the first frame to any other, in constant time. */
    default IntToDoubleFunction seconds() {
        return frame -> frame / USUAL_RATE;
    }

    /** Whether {@link #seconds} come from the video, and not from {@link #USUAL_RATE}. Only such seconds may be reported as measurements. */
    default boolean hasTimes() {
        return false;
    }

    /** Where the video allows other {@link #seconds} as well, a line each. */
    default List<String> timeWarnings() {
        return List.of();
    }

    /** The index of the same content as it was read once, when the video's digest was this one; else empty. */
    default Optional<VideoIndex> earlier(String digest) {
        return Optional.empty();
    }

    /** The file of a frame in a folder. */
    record Frame(String name, String sha256) {}

    /** Images with the times and the shape of pixels that their metadata give. */
    sealed interface TimeLapse extends VideoIndex {
        /** Null where the images are read as they are stored. */
        @Nullable
        ImageReading reading();

        /** The mean seconds from one frame to the next; 0 where nothing says. */
        double interval();

        /** The seconds of each frame; none where they are evenly spaced. */
        double[] times();

        /** Width over height of a pixel that is not square; else 0. */
        double pixelAspect();

        @Override
        default IntToDoubleFunction seconds() {
            double[] times = times();
            return frame -> times.length > 0 ? times[frame] : hasTimes() ? frame * interval() : frame / USUAL_RATE;
        }

        @Override
        default boolean hasTimes() {
            return interval() > 0;
        }
    }

    /**
     * @param reading how the frames are read; null where it is as they are stored
     * @param page the channel that is read of TIFF files that have several, from 0
     */
    record Folder(
            List<Frame> files,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            ImageReading reading,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int page,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) double interval,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) double[] times,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) double pixelAspect)
            implements TimeLapse {
        public Folder {
            files = List.copyOf(files);
            reading = ImageReading.AS_STORED.equals(reading) ? null : reading;
            times = times == null ? new double[0] : times;
        }

        /** Of images without metadata. */
        public Folder(List<Frame> files, @Nullable ImageReading reading) {
            this(files, reading, 0, 0, new double[0], 0);
        }

        /** Stands in for an index that was lost, of a video of any kind. No frame can be read by it. */
        public static Folder ofNames(List<String> names) {
            return new Folder(
                    names.stream().map(name -> new Frame(name + ".jpg", "")).toList(), null);
        }

        /** Whether it has times, and these are those of photographs. Only TIFF files state others. */
        public boolean hasExifTimes() {
            return hasTimes() && !Tiff.isNamedLikeOne(files.get(0).name());
        }

        public boolean hasNamesAlone() {
            return files.get(0).sha256().isEmpty();
        }

        /** SHA-256 over names, contents and how they are read. */
        public String digest() {
            Sha256 all = new Sha256();
            files.forEach(frame -> all.text(frame.name()).text(frame.sha256()));
            ImageReading named = reading == null
                    ? ImageReading.AS_STORED
                    : Objects.requireNonNullElse(reading.byPercentiles(), reading);
            if (!named.equals(ImageReading.AS_STORED)) {
                all.text("upright " + named.upright() + ", levels " + named.black() + " to " + named.white());
            }
            if (page > 0) {
                all.text("page " + page);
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
     * @param modifiedMillis the file's time of change, in milliseconds since 1970
     * @param timeBaseNumerator a time stamp times numerator / denominator is in seconds
     * @param timestamps presentation time stamp of each frame, in units of the time base
     * @param keyFrames indices of the frames where decoding can start, ascending
     * @param seekable whether the time stamps rise strictly, so that they tell which frame was decoded
     * @param content SHA-256 of a file whose frames are mirrored, as players show them; then the video's digest is another one,
     *     since labels were made once of frames that were only turned. Null for any other file, whose digest this is
     * @param toneMapped whether its frames are HDR, and read as SDR
     * @param pixelAspect width over height of a pixel of an anamorphic video; else 0
     * @param times null where the time stamps are times. Those of a raw stream only number its packets, and this has the time of each
     *     frame in units of the time base. Empty where the file states no frame rate
     * @param checksums of each packet, for {@link FrameChecksums}; null in the index of an earlier release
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
            String content,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean toneMapped,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) double pixelAspect,
            @JsonInclude(JsonInclude.Include.NON_NULL) long @Nullable [] times,
            @JsonInclude(JsonInclude.Include.NON_NULL) int @Nullable [] checksums)
            implements VideoIndex {

        /** Whether a file has the size and the modification time that were recorded. */
        public boolean describes(FileSystem.Entry file) {
            return file.size() == size && file.modified().toEpochMilli() == modifiedMillis;
        }

        private long[] stamps() {
            return times == null ? timestamps : times;
        }

        private Timeline timeline() {
            return Timeline.of(stamps(), (double) timeBaseNumerator / timeBaseDenominator);
        }

        @Override
        public IntToDoubleFunction seconds() {
            return hasTimes()
                    ? timeline().seconds(stamps(), timeBaseNumerator, timeBaseDenominator)
                    : VideoIndex.super.seconds();
        }

        @Override
        public boolean hasTimes() {
            return timeline().isTimed();
        }

        @Override
        public List<String> timeWarnings() {
            return timeline().warnings();
        }

        /** Earlier releases gave every raw stream 25 frames a second, and an index like that of an AVI file of this rate. */
        public boolean mayBeEarlierRawStream() {
            return times == null && timeBaseNumerator == 1 && timeBaseDenominator == USUAL_RATE;
        }

        public static String mirrored(String content) {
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
                            null,
                            toneMapped,
                            pixelAspect,
                            times,
                            null))
                    : Optional.empty();
        }
    }

    /** A further file of a set of OME files. It lies beside the first, and has these frames. */
    record Part(String name, long size, long modifiedMillis, String content, List<Integer> frames) {}

    /**
     * One channel and slice of a TIFF stack.
     *
     * @param content SHA-256 of the file, which has this size and time of change
     * @param pages the place of each frame, as {@code Tiff} takes it
     * @param bands the samples of a pixel that are shown: one, or red, green and blue
     * @param interval as in {@code Footage}, like the size of a pixel
     */
    record Stack(
            long size,
            long modifiedMillis,
            String content,
            long[] pages,
            int[] bands,
            ImageReading reading,
            double interval,
            double pixelSize,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) double[] times,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) double pixelAspect,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Part> parts)
            implements TimeLapse {
        public Stack {
            times = times == null ? new double[0] : times;
            parts = parts == null ? List.of() : parts;
        }

        @Override
        public int frames() {
            return pages.length;
        }
    }

    /**
     * A {@link View} of a video.
     *
     * @param digest of the whole video, whose index is {@code whole}
     * @param places for each frame of the view its index in the whole video, ascending
     * @param layout null where the view lacks nothing but repeats
     */
    record Distinct(
            String digest,
            ArtifactRef whole,
            int wholeFrames,
            int[] places,
            @JsonInclude(JsonInclude.Include.NON_NULL) View.@Nullable Layout layout)
            implements VideoIndex {
        @Override
        public int frames() {
            return places.length;
        }

        /** @param video the whole video, or the view as a video of its own */
        View view(VideoInfo video) {
            return new View(
                    places,
                    layout == null ? View.Layout.whole(places, wholeFrames, video.width(), video.height()) : layout);
        }

        /** What the probe said about the whole video. */
        public VideoInfo of(VideoInfo distinct) {
            int width = layout == null ? distinct.width() : layout.width();
            int height = layout == null ? distinct.height() : layout.height();
            return new VideoInfo(distinct.source(), digest, wholeFrames, width, height, whole, distinct.warnings());
        }
    }

    /**
     * Opens a video that was probed; the caller closes it.
     *
     * @throws FlowCutException of type BadInput when the video is gone or changed since; so do the frames' reads
     */
    static FrameSource open(VideoInfo info, Storage storage) {
        return open(info, storage, Integer.MAX_VALUE);
    }

    /** Opens a video with frames whose longer side has at most {@code longest} pixels. */
    static FrameSource open(VideoInfo info, Storage storage, int longest) {
        return open(info, storage, longest, SharedDecoders.unshared());
    }

    /** Opens a video with decoders that other readers use as well. */
    static FrameSource open(VideoInfo info, Storage storage, int longest, SharedDecoders decoders) {
        Location place = Location.of(info.source().uri());
        VideoIndex index = RecentArtifacts.index(storage.artifacts(), info.index());
        if (index.frames() != info.frames()) {
            throw FlowCutException.badInput(place, "the index belongs to another video");
        }
        if (index instanceof Distinct distinct) {
            return new ViewFrames(
                    side -> open(distinct.of(info), storage, side, decoders), distinct.view(info), longest);
        }
        if (index instanceof Stack stack) {
            return new StackFrames(storage, place, stack, longest);
        }
        FrameSize size = new FrameSize(info.width(), info.height()).within(longest);
        return index instanceof Folder folder
                ? new FolderFrames(storage, place, folder, size, longest, new ImageDecoder())
                : new FileFrames(storage, info, (File) index, size, decoders);
    }

    /** The index of a video or of a view. */
    static VideoIndex of(VideoInfo info, ArtifactStore store) {
        return RecentArtifacts.index(store, info.index());
    }

    /** The frames of a video or of a view that follow a pause between photographs, ascending. */
    static int[] afterPauses(VideoInfo info, ArtifactStore store) {
        VideoIndex index = RecentArtifacts.index(store, info.index());
        if (index instanceof Distinct view) {
            return IntStream.of(afterPauses(view.of(info), store))
                    .map(frame -> Bisection.count(view.frames(), i -> view.places()[i] < frame))
                    .filter(frame -> frame > 0 && frame < view.frames())
                    .distinct()
                    .toArray();
        }
        return index instanceof Folder folder && folder.hasExifTimes() ? Pauses.before(folder.times()) : new int[0];
    }

    /** The seconds of each frame of a video or of a view, from the first frame of the video. Steps take a time-lapse as they take frames without times. */
    static IntToDoubleFunction seconds(VideoInfo info, ArtifactStore store) {
        VideoIndex index = RecentArtifacts.index(store, info.index());
        if (index instanceof Distinct view) {
            IntToDoubleFunction whole = seconds(view.of(info), store);
            return frame -> whole.applyAsDouble(view.places()[frame]);
        }
        return index instanceof TimeLapse lapse && lapse.interval() > 1 && afterPauses(info, store).length == 0
                ? frame -> frame / USUAL_RATE
                : index.seconds();
    }

    /** The whole video that this is a view of, or the video itself. */
    static VideoInfo whole(VideoInfo info, ArtifactStore store) {
        return RecentArtifacts.index(store, info.index()) instanceof Distinct view ? view.of(info) : info;
    }

    /** The file names of the frames of a whole video; none unless it is a folder. */
    static List<String> fileNames(VideoInfo info, ArtifactStore store) {
        return RecentArtifacts.index(store, info.index()) instanceof Folder folder
                ? ComputedList.of(folder.files(), Frame::name)
                : List.of();
    }

    /** Width over height of a pixel, as players show it. */
    static double pixelAspect(VideoInfo info, ArtifactStore store) {
        VideoIndex index = StoredJson.read(store, info.index(), VideoIndex.class);
        double aspect = index instanceof File file
                ? file.pixelAspect()
                : index instanceof TimeLapse lapse ? lapse.pixelAspect() : 0;
        return aspect > 0 ? aspect : 1;
    }
}
