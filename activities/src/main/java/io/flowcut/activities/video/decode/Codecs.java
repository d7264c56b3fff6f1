package io.flowcut.activities.video.decode;

import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bytedeco.ffmpeg.global.avcodec;

/**
 * The codecs whose decoders may see a file. Most of FFmpeg's decoders are for sound, for the videos of old games and for rare image formats.
 * FlowCut needs none of them, and a crafted file could attack any.
 *
 * @param extra the setting {@code storage.extraCodecs}
 */
public record Codecs(Set<String> extra) {
    /**
     * By the names that ffprobe prints as codec_name. Check FFmpeg's advisories before you add one: 8.1.2 has known flaws in many of the others, and
     * writes out of bounds in cfhd, vvc, flic and hap.
     */
    static final List<String> USUAL = List.of(String.join(
                    " ",
                    // Cameras, phones and the web
                    "h264 hevc av1 vp9 vp8 mpeg1video mpeg2video mpeg4 h263 mjpeg dvvideo apv",
                    // Editors
                    "prores dnxhd qtrle wmv1 wmv2 wmv3 msmpeg4v2 msmpeg4v3",
                    // Lossless and uncompressed
                    "ffv1 huffyuv ffvhuff utvideo rawvideo v210",
                    // Images as frames
                    "png apng gif")
            .split(" "));

    /**
     * The number of threads that may decode a codec. MPEG-1 and MPEG-2 can only use threads for slices, with which FFmpeg 8.1.2 writes out of bounds
     * (CVE-2026-145314). While it probes a file, FFmpeg itself uses one thread.
     */
    static int threads(int codec, int wanted) {
        return codec == avcodec.AV_CODEC_ID_MPEG1VIDEO || codec == avcodec.AV_CODEC_ID_MPEG2VIDEO ? 1 : wanted;
    }

    /** The value of FFmpeg's option {@code codec_whitelist}, which takes the names of decoders. */
    String decoders() {
        return Stream.concat(USUAL.stream(), extra.stream())
                .flatMap(name -> Stream.ofNullable(avcodec.avcodec_descriptor_get_by_name(name)))
                .flatMap(codec -> Stream.ofNullable(avcodec.avcodec_find_decoder(codec.id())))
                .map(decoder -> decoder.name().getString())
                .collect(Collectors.joining(","));
    }

    /** Refuses a video of the codec with this id, unless it can and may be decoded. */
    void check(String file, int codec) {
        String name = avcodec.avcodec_get_name(codec).getString();
        if (avcodec.avcodec_find_decoder(codec) == null) {
            throw FlowCutException.badInput(file, "no decoder for this kind of video (" + name + ")");
        }
        if (!USUAL.contains(name) && !extra.contains(name)) {
            throw new CodecNotAllowed(file, name);
        }
    }
}
