package io.flowcut.activities.video.decode;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.HostFault;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.Orientation;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.bytedeco.ffmpeg.avcodec.AVCodec;
import org.bytedeco.ffmpeg.avcodec.AVCodecParameters;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.avcodec.AVPacketSideData;
import org.bytedeco.ffmpeg.avformat.AVFormatContext;
import org.bytedeco.ffmpeg.avformat.AVIOContext;
import org.bytedeco.ffmpeg.avformat.AVIndexEntry;
import org.bytedeco.ffmpeg.avformat.AVStream;
import org.bytedeco.ffmpeg.avutil.AVDictionary;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.avutil.AVRational;
import org.bytedeco.ffmpeg.global.avcodec;
import org.bytedeco.ffmpeg.global.avformat;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.javacpp.IntPointer;

/**
 * The packets of the first video stream of a file. Of a raw stream, which has no time stamps, packets are stamped with their
 * number in the file. Not thread-safe; native memory is held until {@link #close()}.
 */
public final class VideoContainer implements AutoCloseable {
    /**
     * FFmpeg's names of what holds a video. Formats that name other files or addresses are not among them. Nor are wtv and ty, through which a file can
     * make FFmpeg 8.1.2 write out of bounds (CVE-2026-70628, CVE-2026-65704).
     */
    private static final String KNOWN =
            // containers
            "mov,mp4,matroska,webm,avi,mpegts,mpeg,flv,ogg,asf,mxf,gxf,nut,nuv,rm,swf,dv,ivf,pva,dhav,cine,ser,"
                    + "yuv4mpegpipe,mpjpeg,"
                    // animated images
                    + "gif,apng,flic,"
                    // raw streams
                    + "h264,hevc,vvc,av1,obu,evc,m4v,mpegvideo,h261,h263,mjpeg,mjpeg_2000,vc1,vc1test,dirac,dnxhd,"
                    + "cavsvideo,avs2,avs3,apv";

    private static final int HEADERS = 1 << 22;

    private final AVFormatContext container;
    private final String file;

    /** Empty for a file on a disk, which FFmpeg reads itself. */
    private final Optional<BlockInput> input;

    private int stream;
    private boolean raw;
    private long packets;

    /** A seek in MPEG-TS lands on any packet, and some decoders make wrong frames of those before the next key frame. */
    private boolean awaitsKeyFrame;

    /**
     * @param file what messages call it
     * @param codecs those that FFmpeg may decode to learn about the streams
     * @throws FlowCutException of type BadInput when the file is missing, no video, or of a kind that is not known;
     *     of type NativeLibrary when FFmpeg does not load on this machine
     */
    public VideoContainer(VideoBytes bytes, String file, Codecs codecs) {
        this.file = file;
        NativeLibraries.loadVideo();
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        String name = "";
        if (bytes instanceof VideoBytes.InBlocks blocks) {
            input = Optional.of(new BlockInput(blocks.open()));
            container = avformat.avformat_alloc_context().pb(input.get().context());
        } else {
            Path path = ((VideoBytes.OnDisk) bytes).path();
            checkFile(path, file);
            name = path.toAbsolutePath().toString();
            input = Optional.empty();
            container = new AVFormatContext(null);
        }
        boolean opened;
        try {
            opened = open(name, codecs);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
        if (!opened || stream < 0) {
            close();
            if (!opened && bytes instanceof VideoBytes.OnDisk disk) {
                requireReadable(disk.path(), file);
            }
            throw FlowCutException.badInput(
                    file, opened ? "no video in this file" : "not a video file, or one that ends early");
        }
    }

    /** Whether a format is one that holds a video; {@code format} is FFmpeg's name, or several with commas. */
    public static boolean isKnown(String format) {
        return Arrays.stream(format.split(",")).anyMatch(List.of(KNOWN.split(","))::contains);
    }

    /** Whether a file on this machine holds a video, and not sound alone. */
    public static boolean holdsVideo(Path path) {
        try {
            new VideoContainer(new VideoBytes.OnDisk(path), path.toString(), new Codecs(Set.of())).close();
            return true;
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return false;
        }
    }

    private static void checkFile(Path path, String file) {
        Location place = Location.of(path);
        if (DiskFiles.FAST.isFolder(place)) {
            throw FlowCutException.badInput(file, "a folder, not a video file");
        }
        if (DiskFiles.FAST.statFile(place).filter(entry -> entry.size() == 0).isPresent()) {
            throw FlowCutException.badInput(file, "the file is empty");
        }
    }

    /** FFmpeg fails alike for a file that is no video and for one that it cannot read. This throws in the second case. */
    private static void requireReadable(Path path, String file) {
        FileSystem.Entry entry = DiskFiles.FAST
                .statFile(Location.of(path))
                .orElseThrow(() -> FlowCutException.badInput(file, "the video file is missing or cannot be read"));
        // A container has its headers at its start or at its end.
        int length = (int) Math.min(entry.size(), HEADERS);
        DiskFiles.FAST.read(entry, 0, length);
        DiskFiles.FAST.read(entry, entry.size() - length, length);
    }

    private boolean open(String path, Codecs codecs) {
        AVDictionary options = new AVDictionary(null);
        avutil.av_dict_set(options, "protocol_whitelist", "file", 0);
        avutil.av_dict_set(options, "format_whitelist", KNOWN, 0);
        // The search for stream information decodes every stream, also sound and covers. Nested demuxers inherit
        // the lists.
        avutil.av_dict_set(options, "codec_whitelist", codecs.decoders(), 0);
        int result = avformat.avformat_open_input(container, path, null, options);
        avutil.av_dict_free(options);
        if (!succeeded(result) || !succeeded(avformat.avformat_find_stream_info(container, (AVDictionary) null))) {
            return false;
        }
        stream = avformat.av_find_best_stream(container, avutil.AVMEDIA_TYPE_VIDEO, -1, -1, (AVCodec) null, 0);
        if (stream >= 0 && (container.streams(stream).disposition() & avformat.AV_DISPOSITION_ATTACHED_PIC) != 0) {
            // It is the cover of a sound file.
            stream = -1;
        }
        raw = (container.iformat().flags() & avformat.AVFMT_NOTIMESTAMPS) != 0;
        return true;
    }

    /** Whether a call of FFmpeg did. If the file could not be fetched or read for it, that is thrown. */
    private boolean succeeded(int result) {
        input.ifPresent(BlockInput::rethrow);
        // Demuxers take an error of the disk for the end of the file, or for damage.
        AVIOContext reader = input.isPresent() || container.isNull() ? null : container.pb();
        if (reader != null && reader.error() < 0 && reader.error() != avutil.AVERROR_EOF) {
            throw new HostFault(file, "cannot be read (error " + -reader.error() + " of the operating system)", null);
        }
        return result >= 0;
    }

    /** What the decoder has to know; valid as long as this is open. */
    AVCodecParameters parameters() {
        return container.streams(stream).codecpar();
    }

    /** The numbers of the further video streams, such as that of a rear camera. Covers and the images of chapters are none. */
    public List<Integer> otherVideoStreams() {
        int stills = avformat.AV_DISPOSITION_ATTACHED_PIC
                | avformat.AV_DISPOSITION_TIMED_THUMBNAILS
                | avformat.AV_DISPOSITION_STILL_IMAGE;
        return IntStream.range(0, container.nb_streams())
                .filter(number -> {
                    AVStream other = container.streams(number);
                    return number != stream
                            && other.codecpar().codec_type() == avutil.AVMEDIA_TYPE_VIDEO
                            && (other.disposition() & stills) == 0
                            && other.nb_frames() != 1;
                })
                .boxed()
                .toList();
    }

    /** Whether the packets have no time stamps but their numbers. */
    public boolean isRaw() {
        return raw;
    }

    /** Reads the next packet of the video; false at the end. */
    public boolean read(AVPacket packet) {
        while (succeeded(avformat.av_read_frame(container, packet))) {
            boolean usable = !awaitsKeyFrame || (packet.flags() & avcodec.AV_PKT_FLAG_KEY) != 0;
            if (packet.stream_index() == stream && usable) {
                awaitsKeyFrame = false;
                if (raw) {
                    packet.pts(packets).dts(packets);
                    packets++;
                }
                return true;
            }
            avcodec.av_packet_unref(packet);
        }
        return false;
    }

    /** Goes to a key frame at or before a time stamp, as {@link #read} gives them; false when that fails. */
    boolean seek(long timestamp) {
        if (!raw) {
            awaitsKeyFrame = true;
            return succeeded(avformat.av_seek_frame(container, stream, timestamp, avformat.AVSEEK_FLAG_BACKWARD));
        }
        // Packets are split, not decoded, on the way, which takes a hundredth of the time.
        if (packets > timestamp) {
            if (!succeeded(avformat.av_seek_frame(container, stream, 0, avformat.AVSEEK_FLAG_BYTE))) {
                return false;
            }
            packets = 0;
        }
        AVPacket passed = avcodec.av_packet_alloc();
        boolean more = true;
        while (more && packets < timestamp) {
            more = read(passed);
            avcodec.av_packet_unref(passed);
        }
        avcodec.av_packet_free(passed);
        return more;
    }

    /** Numerator and denominator of the unit of time stamps in seconds. */
    public int[] timeBase() {
        AVStream video = container.streams(stream);
        return new int[] {video.time_base().num(), video.time_base().den()};
    }

    /** Whether the file says nothing of time, so that FFmpeg makes up 25 frames a second. */
    public boolean lacksRate() {
        return raw
                ? parameters().framerate().num() <= 0
                : container.iformat().name().getString().equals("ser");
    }

    /**
     * Reads a raw stream that has a rate to its end, and returns when each packet begins, in units of {@link #timeBase()}. A packet may be a field,
     * and the rate may change on the way.
     */
    public long[] packetTimes(Runnable alive) {
        AVStream video = container.streams(stream);
        // What MPEG-4 gives as its rate is often the resolution of its clock.
        boolean mpeg4 = parameters().codec_id() == avcodec.AV_CODEC_ID_MPEG4;
        AVRational rate = mpeg4 ? video.r_frame_rate() : parameters().framerate();
        double usual = 1 / (avutil.av_q2d(rate) * avutil.av_q2d(video.time_base()));
        LongStream.Builder times = LongStream.builder();
        double time = 0;
        AVPacket packet = avcodec.av_packet_alloc();
        try {
            while (read(packet)) {
                double duration = mpeg4 || packet.duration() <= 0 ? usual : packet.duration();
                // The first packet may be given its duration before the rate is known, so it takes that of the second.
                time += packets == 2 ? duration : 0;
                times.add(Math.round(time));
                time += packets == 1 ? 0 : duration;
                avcodec.av_packet_unref(packet);
                alive.run();
            }
        } finally {
            avcodec.av_packet_free(packet);
        }
        return times.build().toArray();
    }

    /** Number of frames that the file says it shows; 0 when it does not say. */
    public long declaredFrames() {
        AVStream video = container.streams(stream);
        int entries = avformat.avformat_index_get_entries_count(video);
        if (entries == 0 || !container.iformat().name().getString().startsWith("mov")) {
            return video.nb_frames();
        }
        // What an edit list cuts off is in the file, and no player shows it.
        long shown = IntStream.range(0, entries)
                .map(i -> avformat.avformat_index_get_entry(video, i).flags())
                .filter(flags -> (flags & AVIndexEntry.AVINDEX_DISCARD_FRAME) == 0)
                .count();
        return Math.min(video.nb_frames(), shown);
    }

    /** Width over height of a pixel of a decoded frame; 1 where the file does not say. */
    double pixelAspect(AVFrame frame) {
        try (AVRational ratio = avformat.av_guess_sample_aspect_ratio(container, container.streams(stream), frame)) {
            return ratio.num() > 0 && ratio.den() > 0 ? (double) ratio.num() / ratio.den() : 1;
        }
    }

    /** How players lay the frames. */
    Orientation orientation() {
        AVCodecParameters parameters = parameters();
        AVPacketSideData matrix = avcodec.av_packet_side_data_get(
                parameters.coded_side_data(), parameters.nb_coded_side_data(), avcodec.AV_PKT_DATA_DISPLAYMATRIX);
        if (matrix == null || matrix.isNull() || matrix.size() < 9 * Integer.BYTES) {
            return Orientation.AS_STORED;
        }
        IntPointer numbers = new IntPointer(matrix.data());
        return Orientation.ofMatrix(numbers.get(0), numbers.get(1), numbers.get(3), numbers.get(4));
    }

    @Override
    public void close() {
        if (!container.isNull()) {
            avformat.avformat_close_input(container);
        }
        input.ifPresent(BlockInput::close);
    }
}
