package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.decode.AnimatedWebp;
import io.flowcut.activities.video.decode.Codecs;
import io.flowcut.activities.video.decode.DecodedFrame;
import io.flowcut.activities.video.decode.Fragments;
import io.flowcut.activities.video.decode.FrameConverter;
import io.flowcut.activities.video.decode.PacketChecksums;
import io.flowcut.activities.video.decode.ToneMap;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.activities.video.decode.VideoContainer;
import io.flowcut.activities.video.decode.VideoDecoder;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Notes the time stamp of every frame of a video file; memory does not grow but for the time stamps. It decodes all frames, or reads
 * the packets without decoding them.
 */
public record FileProbe(
        Storage storage, FileSystem.Entry entry, Selection selection, ProbeCache cache, StepProgress progress) {
    private static final int THREADS = 2;
    private static final String PACKETS = "packet listing";

    /** What is done to find the frames. */
    enum Effort {
        /** Every frame is decoded. */
        DECODE,
        /** The packets are read, where they tell the frames. */
        LIST,
        /** The packets are only counted, and the result has no digest. */
        COUNT
    }

    record Frames(long[] timestamps, int[] keyFrames, List<String> warnings) {
        /** Whether every frame has a time stamp, and these rise strictly. */
        boolean rise() {
            return timestamps[0] != Long.MIN_VALUE
                    && IntStream.range(1, timestamps.length).allMatch(i -> timestamps[i] > timestamps[i - 1]);
        }
    }

    VideoProber.Result probe(Effort effort) {
        return probe(effort, bytes());
    }

    /** Probes the file from bytes that the caller has fetched already. */
    VideoProber.Result probe(Effort effort, VideoBytes bytes) {
        Location place = entry.location();
        String file = place.toString();
        FootageConfig settings = selection.source().settings();
        Supplier<VideoDecoder> opener = decoders(bytes, THREADS);
        try (VideoDecoder decoder = atFirstFrame(bytes)) {
            FrameSize size = decoder.size();
            size.check(file);
            LengthLimit.ofThisProcess().check(file, decoder.container().declaredFrames(), entry.size());
            // A conversion shows here, not hours later, when a pixel format is beyond FFmpeg's scaler.
            try (DecodedFrame first = DecodedFrame.of(decoder);
                    FrameConverter converter = new FrameConverter()) {
                first.image(converter, size.within(WorkingFrames.REDUCED), false, file);
            }
            Optional<ToneMap> hdr = ToneMap.of(decoder.frame());
            double aspect = decoder.pixelAspect();
            boolean decodes = effort == Effort.DECODE;
            Optional<Survey> survey = decodes && !settings.restricts() ? Optional.of(new Survey()) : Optional.empty();
            // Refuses a wrong region before the file is read.
            selection.layout(LabelledFrames.all(1), size);
            PacketListing packets = list(bytes, decoder);
            long declared = Math.max(0, decoder.container().declaredFrames() - packets.secondFields());
            Supplier<Frames> decoded =
                    () -> new DecodingPass(decoder, declared, survey, cache, progress).process(file, opener);
            Frames frames = decodes ? decoded.get() : packets.frames().orElseGet(decoded);
            int[] timeBase = decoder.container().timeBase();
            long[] times = times(bytes, decoder.container(), frames);
            Function<@Nullable String, VideoIndex.File> index = mirrored -> new VideoIndex.File(
                    entry.size(),
                    entry.modified().toEpochMilli(),
                    timeBase[0],
                    timeBase[1],
                    frames.timestamps(),
                    frames.keyFrames(),
                    frames.rise(),
                    mirrored,
                    hdr.isPresent() && settings.toneMap(),
                    aspect == 1 ? 0 : aspect,
                    times,
                    packets.checksums());
            // A wrong range fails here too, before the file is read once more.
            selection.frames(index.apply(null));
            String content = effort == Effort.COUNT ? "" : rememberedDigest().orElseGet(() -> digest(bytes));
            // A small file in S3 was read from one copy.
            boolean inPlace = place.path().isPresent() || bytes instanceof VideoBytes.InBlocks;
            if (inPlace && !storage.files().stat(place).equals(Optional.of(entry))) {
                throw FlowCutException.badInput(file, "the file changed while it was read");
            }
            boolean mirrored = decoder.orientation().mirrored();
            String digest = mirrored ? VideoIndex.File.mirrored(content) : content;
            return new VideoProber.Result(
                    digest,
                    size,
                    index.apply(mirrored ? content : null),
                    frames.warnings(),
                    hdr,
                    survey,
                    /* pixelSize= */ 0,
                    decoder.container().otherVideoStreams(),
                    List.of());
        }
    }

    /** A decoder that holds the first frame. The caller closes it. */
    private VideoDecoder atFirstFrame(VideoBytes bytes) {
        String file = entry.location().toString();
        try {
            VideoDecoder decoder = decoders(bytes, THREADS).get();
            boolean decoded = false;
            try {
                decoded = decoder.next();
            } finally {
                if (!decoded) {
                    decoder.close();
                }
            }
            if (!decoded) {
                throw FlowCutException.badInput(file, "the video has no frame that can be decoded");
            }
            return decoder;
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            throw Fragments.cause(bytes, file)
                    .map(cause -> FlowCutException.badInput(file, cause))
                    .orElse(e);
        }
    }

    List<Integer> otherStreams() {
        try (VideoDecoder decoder = atFirstFrame(bytes())) {
            return decoder.container().otherVideoStreams();
        }
    }

    Supplier<VideoDecoder> decoders(VideoBytes bytes, int threads) {
        return () -> new VideoDecoder(
                decodable(bytes), entry.location().toString(), new Codecs(storage.extraCodecs()), threads);
    }

    /** The frames by their packets, if these tell them and are more than so many. */
    Optional<Frames> listIfLongerThan(int frames) {
        VideoBytes bytes = bytes();
        try (VideoDecoder decoder = decoders(bytes, 1).get()) {
            long declared = decoder.container().declaredFrames();
            if ((declared > 0 && declared <= frames) || decoder.container().isRaw() || !decoder.next()) {
                return Optional.empty();
            }
            decoder.size().check(entry.location().toString());
            LengthLimit.ofThisProcess().check(entry.location().toString(), declared, entry.size());
            return list(bytes, decoder).frames().filter(all -> all.timestamps().length > frames);
        }
    }

    VideoBytes bytes() {
        Location place = entry.location();
        if (place.path().isEmpty() && entry.size() > VideoBytes.LARGEST_COPY) {
            return new VideoBytes.InBlocks(storage, entry);
        }
        Path path = place.path()
                .or(() -> storage.scratch()
                        .fetch(storage.files(), place, progress.countingBytes("fetched", entry.size())))
                .orElseThrow(() -> FlowCutException.badInput(place, "no such file"));
        return new VideoBytes.OnDisk(path);
    }

    /**
     * Lists the packets. The list of a long video is stored.
     *
     * @param decoder holds the first frame that can be decoded
     */
    private PacketListing list(VideoBytes bytes, VideoDecoder decoder) {
        long declared = decoder.container().declaredFrames();
        boolean mayBeLong = declared <= 0 || declared > Survey.SECTION;
        Supplier<PacketListing> listing = () -> {
            try (VideoContainer container = container(bytes)) {
                return PacketListing.of(container, decoder.timestamp(), progress);
            }
        };
        return mayBeLong && cache.settled() && entry.size() >= DividedProbe.SMALLEST_FILE
                ? cache.ofFile(entry).remembered(PACKETS, PacketListing.class, listing)
                : listing.get();
    }

    /** The checksums of all packets. */
    int[] checksums() {
        VideoBytes bytes = bytes();
        try (VideoDecoder decoder = atFirstFrame(bytes)) {
            return list(bytes, decoder).checksums();
        }
    }

    /** The checksum of the first packet; none if the file has no packet. */
    int[] firstChecksum() {
        try (VideoContainer container = container(bytes())) {
            return PacketChecksums.first(container);
        }
    }

    /** What {@link #listIfLongerThan} has stored. */
    Optional<Frames> listed() {
        return cache.ofFile(entry).find(PACKETS, PacketListing.class).flatMap(PacketListing::frames);
    }

    /** The times of the frames where their stamps are none, as {@link VideoIndex.File} has them. */
    private long @Nullable [] times(VideoBytes bytes, VideoContainer decoded, Frames frames) {
        if (decoded.lacksRate()) {
            return new long[0];
        }
        if (!decoded.isRaw()) {
            return null;
        }
        StepProgress listed = progress.tally("frames listed");
        try (VideoContainer container = container(bytes)) {
            long[] packets = container.packetTimes(() -> listed.finished(0));
            // Frames are stored in another order than they are shown, but the nth that is shown has the time of the nth
            // that is stored.
            return Arrays.stream(frames.timestamps())
                    .sorted()
                    .map(number -> number >= 0 && number < packets.length ? packets[(int) number] : Long.MIN_VALUE)
                    .toArray();
        }
    }

    private VideoBytes decodable(VideoBytes bytes) {
        return AnimatedWebp.decodable(bytes, entry.location(), storage);
    }

    private VideoContainer container(VideoBytes bytes) {
        return new VideoContainer(decodable(bytes), entry.location().toString(), new Codecs(storage.extraCodecs()));
    }

    /** Computes and stores the digest, unless it is stored. Empty for a small file, where that would cost more requests than it saves. */
    Optional<String> rememberedDigest() {
        return entry.size() > VideoBytes.LARGEST_COPY
                ? Optional.of(cache.digest(storage.files(), entry, progress))
                : Optional.empty();
    }

    private String digest(VideoBytes bytes) {
        try (InputStream in = bytes.open()) {
            return new Sha256()
                    .stream(in, progress.countingBytes("hashed", entry.size())).hex();
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, entry.location() + ": the video file cannot be read", e);
        }
    }
}
