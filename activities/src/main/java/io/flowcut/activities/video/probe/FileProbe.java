package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.decode.Codecs;
import io.flowcut.activities.video.decode.DecodedFrame;
import io.flowcut.activities.video.decode.FrameConverter;
import io.flowcut.activities.video.decode.ToneMap;
import io.flowcut.activities.video.decode.VideoContainer;
import io.flowcut.activities.video.decode.VideoDecoder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.LabelledFrames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.global.avcodec;
import org.jspecify.annotations.Nullable;

/**
 * Notes the time stamp of every frame of a video file; memory does not grow but for the time stamps. It decodes all frames, or reads
 * the packets without decoding them. To be used once.
 */
public final class FileProbe {
    /** How the warning about packets that cannot be decoded begins. */
    public static final String DAMAGED = "the file is damaged: ";

    private static final int THREADS = 2;

    private final Storage storage;
    private final FileSystem.Entry entry;
    private final String file;
    private final Codecs codecs;
    private final Selection selection;
    private final StepProgress progress;
    private final List<String> warnings = new ArrayList<>();
    private long[] timestamps = new long[1024];
    private final BitSet keyFrames = new BitSet();
    private int frames;
    private boolean seekable = true;

    FileProbe(Storage storage, FileSystem.Entry entry, Selection selection, StepProgress progress) {
        this.storage = storage;
        this.entry = entry;
        this.file = entry.location().toString();
        codecs = new Codecs(storage.extraCodecs());
        this.selection = selection;
        this.progress = progress;
    }

    /** What is done to find the frames. */
    enum Effort {
        /** Every frame is decoded. */
        DECODE,
        /** The packets are read, where they tell the frames. */
        LIST,
        /** The same, and the result has no digest. */
        COUNT
    }

    VideoProber.Result probe(Effort effort) {
        Location place = entry.location();
        // A copy of a long video takes longer than a step may go without a sign of life.
        Path path = place.path()
                .or(() -> storage.scratch()
                        .fetch(storage.files(), place, progress.countingBytes("fetched", entry.size()))
                        .map(Scratch.Copy::path))
                .orElseThrow(() -> FlowCutException.badInput(file, "no such file"));
        try (VideoDecoder decoder = new VideoDecoder(path, file, codecs, THREADS)) {
            if (!decoder.next()) {
                throw FlowCutException.badInput(file, "the video has no frame that can be decoded");
            }
            FrameSize size = decoder.size();
            size.check(file);
            // A conversion shows here, not hours later, when a pixel format is beyond FFmpeg's scaler.
            try (DecodedFrame first = DecodedFrame.of(decoder);
                    FrameConverter converter = new FrameConverter()) {
                first.image(converter, size.within(WorkingFrames.REDUCED), false, file);
            }
            Optional<ToneMap> hdr = ToneMap.of(decoder.frame());
            double aspect = decoder.pixelAspect();
            Optional<Survey> survey = Optional.of(new Survey())
                    .filter(any ->
                            effort == Effort.DECODE && !selection.settings().restricts());
            // Refuses a wrong region before the file is read.
            selection.layout(LabelledFrames.all(1), size, new Box(0, 0, size.width(), size.height()));
            if (effort == Effort.DECODE || decoder.isRaw() || !list(path, decoder.timestamp())) {
                decode(decoder, survey);
            }
            timestamps = Arrays.copyOf(timestamps, frames);
            int[] timeBase = decoder.timeBase();
            Function<@Nullable String, VideoIndex.File> index = mirrored -> new VideoIndex.File(
                    entry.size(),
                    entry.modified().toEpochMilli(),
                    timeBase[0],
                    timeBase[1],
                    timestamps,
                    keyFrames.stream().toArray(),
                    seekable,
                    mirrored,
                    hdr.isPresent() && selection.settings().toneMap(),
                    aspect == 1 ? 0 : aspect);
            // The same for a wrong range, before the file is read once more.
            selection.frames(frames, index.apply(null).seconds());
            String content = effort == Effort.COUNT ? "" : digest(path);
            if (place.path().isPresent() && !storage.files().stat(place).equals(Optional.of(entry))) {
                throw FlowCutException.badInput(file, "the file changed while it was read");
            }
            boolean mirrored = decoder.isMirrored();
            return new VideoProber.Result(
                    mirrored ? VideoIndex.File.mirrored(content) : content,
                    size,
                    index.apply(mirrored ? content : null),
                    warnings,
                    hdr,
                    survey);
        }
    }

    /** Notes the frame that the decoder holds, and all after it. */
    private void decode(VideoDecoder decoder, Optional<Survey> survey) {
        FrameSize size = decoder.size();
        StepProgress decoded = progress.counting("frames decoded", Math.max(0, decoder.declaredFrames()));
        try (SmallImageScaler scaler = new SmallImageScaler()) {
            do {
                if (warnings.isEmpty() && !decoder.size().equals(size)) {
                    warnings.add("the size changes to " + decoder.size() + " at frame " + frames
                            + "; all frames are labelled at " + size + ", the size of the first");
                }
                Orientation orientation = decoder.orientation();
                survey.ifPresent(
                        one -> one.add(scaler.process(decoder.frame(), size.turned(orientation)), orientation));
                note(decoder.timestamp(), decoder.isKeyFrame());
                decoded.finished(frames);
            } while (decoder.next());
        }
        if (decoder.damaged() > 0) {
            warnings.add(DAMAGED + decoder.damaged() + " packets could not be decoded");
        }
        if (frames < decoder.declaredFrames()) {
            warnings.add(frames + " of the " + decoder.declaredFrames() + " frames that the file declares were found");
        }
    }

    /**
     * Notes a frame for each packet, in the order of their time stamps; false where these do not tell the frames.
     *
     * @param first time stamp of the first frame that can be decoded
     */
    private boolean list(Path path, long first) {
        LongStream.Builder shown = LongStream.builder();
        Set<Long> keys = new HashSet<>();
        StepProgress listed = progress.tally("frames listed");
        AVPacket packet = avcodec.av_packet_alloc();
        try (VideoContainer container = new VideoContainer(path, file, codecs)) {
            while (container.read(packet)) {
                long timestamp = packet.pts();
                int flags = packet.flags();
                avcodec.av_packet_unref(packet);
                if (timestamp == Long.MIN_VALUE || (flags & avcodec.AV_PKT_FLAG_CORRUPT) != 0) {
                    return false;
                }
                if (timestamp >= first && (flags & avcodec.AV_PKT_FLAG_DISCARD) == 0) {
                    shown.add(timestamp);
                }
                if ((flags & avcodec.AV_PKT_FLAG_KEY) != 0 && !keys.add(timestamp)) {
                    return false;
                }
                listed.finished(0);
            }
        } finally {
            avcodec.av_packet_free(packet);
        }
        long[] sorted = shown.build().sorted().toArray();
        if (sorted.length == 0
                || sorted[0] != first
                || IntStream.range(1, sorted.length).anyMatch(i -> sorted[i] == sorted[i - 1])) {
            return false;
        }
        Arrays.stream(sorted).forEach(timestamp -> note(timestamp, keys.contains(timestamp)));
        return true;
    }

    private void note(long timestamp, boolean key) {
        if (frames == timestamps.length) {
            timestamps = Arrays.copyOf(timestamps, frames + frames / 4);
        }
        seekable &= timestamp != Long.MIN_VALUE && (frames == 0 || timestamp > timestamps[frames - 1]);
        timestamps[frames] = timestamp;
        keyFrames.set(frames++, key);
    }

    private String digest(Path path) {
        try {
            return new Sha256()
                    .file(path, progress.countingBytes("hashed", entry.size()))
                    .hex();
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": the video file cannot be read", e);
        }
    }
}
