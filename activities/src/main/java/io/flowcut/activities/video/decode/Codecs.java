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
    /** By the names that ffprobe prints as codec_name. */
    static final List<String> USUAL = List.of(String.join(
                    " ",
                    // Cameras, phones, broadcast and the web
                    "h264 hevc vvc av1 vp9 vp8 mpeg1video mpeg2video mpeg4 mjpeg mjpegb dvvideo vc1 theora cavs",
                    "h261 h263 h263i h263p amv sp5x mxpeg imm4 imm5",
                    // Editing and archives
                    "prores prores_raw dnxhd cfhd apv aic hq_hqa hqx speedhq hap dxv notchlc jpeg2000 dirac avrn",
                    "pixlet media100 vmix",
                    // Lossless
                    "ffv1 huffyuv ffvhuff hymt utvideo lagarith magicyuv jpegls sheervideo cllc qtrle zlib mszh snow",
                    // Uncompressed
                    "rawvideo v210 v210x v308 v408 v410 r210 r10k y41p yuv4 012v avrp avui bitpacked",
                    // Images as frames
                    "png apng gif bmp tiff targa webp dpx flic",
                    // Screen recordings
                    "tscc tscc2 cscd fraps dxtory flashsv flashsv2 g2m mss1 mss2 vmnc zmbv",
                    // Older Windows, QuickTime, Flash and RealMedia files
                    "wmv1 wmv2 wmv3 msmpeg4v1 msmpeg4v2 msmpeg4v3 msvideo1 msrle cinepak indeo2 indeo3 indeo4 indeo5",
                    "svq1 svq3 rpza smc 8bps flv1 vp3 vp5 vp6 vp6a vp6f vp7 rv10 rv20 rv30 rv40 rv60 nuv")
            .split(" "));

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
            String remedy =
                    "if you trust the file, set storage.extraCodecs=" + name + " for every process that reads it";
            throw FlowCutException.badInput(
                    file, "the codec " + name + " is not on the list of allowed codecs; " + remedy);
        }
    }
}
