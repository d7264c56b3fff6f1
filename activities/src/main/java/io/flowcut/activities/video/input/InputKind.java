package io.flowcut.activities.video.input;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.video.decode.AnimatedWebp;
import io.flowcut.activities.video.decode.Fragments;
import io.flowcut.activities.video.decode.VideoContainer;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import org.apache.commons.lang3.StringUtils;
import org.bytedeco.ffmpeg.avformat.AVInputFormat;
import org.bytedeco.ffmpeg.avformat.AVProbeData;
import org.bytedeco.ffmpeg.global.avformat;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.IntPointer;

/** What a file is. The usual endings say it at once; any other file is told by what it begins with, which FFmpeg knows. */
enum InputKind {
    IMAGE(Set.of("jpg", "jpeg", "png")),
    VIDEO(Set.of("mp4", "avi", "mov", "mkv", "webm", "m4v")),
    /** An animated WebP file. */
    ANIMATION(Set.of()),
    /** A piece of a recording that cannot be decoded alone. */
    FRAGMENT(Set.of()),
    MANIFEST(Set.of("jsonl", "ndjson", "json", "manifest")),
    OTHER(Set.of());

    /** What users are told that was looked for. */
    static final String LOOKED_FOR =
            "a folder of frames (jpg, png, tif, bmp, webp), a video file (mp4, mov, mkv, mts, a TIFF stack and others), a folder of such folders or files, or a list (txt, csv, tsv, parquet, jsonl, json, manifest)";

    /** Some packets of a camera's stream, or the headers of a raw one. */
    private static final int HEAD = 1 << 16;

    private static final Set<String> IMAGE_FORMATS = Set.of("jpeg_pipe", "png_pipe", "bmp_pipe", "webp_pipe");
    /** Sound comes in the containers of videos. What lies elsewhere is not fetched to look for a video in it. */
    private static final Set<String> SOUND =
            Set.of("m4a", "m4b", "m4r", "mka", "oga", "ogg", "opus", "spx", "wma", "aac", "mp3", "3ga");

    private final Set<String> endings;

    InputKind(Set<String> endings) {
        this.endings = endings;
    }

    /** The kind that a name's ending says; OTHER when it takes a look into the file. */
    static InputKind of(String name) {
        String ending = ending(name);
        for (InputKind kind : values()) {
            if (kind.endings.contains(ending) && ending.length() < name.length()) {
                return kind;
            }
        }
        return OTHER;
    }

    /** The kind of a file: by its ending, else by its content; OTHER when it is neither image nor video nor manifest. */
    static InputKind of(FileSystem files, Location file) {
        InputKind kind = of(file.name());
        return kind == OTHER ? ofContent(files, file) : isAnimatedPng(files, file) ? VIDEO : kind;
    }

    /** It does not ask FFmpeg, which a folder of frames would else have to load. */
    static boolean isAnimatedPng(FileSystem files, Location file) {
        if (!ending(file.name()).equals("png")) {
            return false;
        }
        String head = new String(head(files, file), StandardCharsets.ISO_8859_1);
        // The chunk that controls an animation has eight bytes, and comes before the pixels.
        return head.startsWith("PNG", 1)
                && StringUtils.substringBefore(head, "IDAT").contains("\0\0\0\bacTL");
    }

    private static byte[] head(FileSystem files, Location file) {
        try (InputStream in = files.open(file).orElseGet(InputStream::nullInputStream)) {
            return in.readNBytes(HEAD);
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
        }
    }

    /** Any kind but MANIFEST. */
    static InputKind ofContent(FileSystem files, Location file) {
        byte[] head = head(files, file);
        if (AnimatedWebp.isNamedLikeOne(file) && AnimatedWebp.begins(head)) {
            return ANIMATION;
        }
        if (Tiff.begins(head)) {
            var entry = files.stat(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file"));
            try (Tiff tiff = Tiff.of(files, entry)) {
                return TiffStack.isStack(tiff) ? VIDEO : IMAGE;
            }
        }
        if (Fragments.isFragment(head)) {
            return FRAGMENT;
        }
        String format = head.length == 0 ? "" : format(head);
        if (IMAGE_FORMATS.contains(format)) {
            return IMAGE;
        }
        boolean video = VideoContainer.isKnown(format)
                && file.path().map(VideoContainer::holdsVideo).orElseGet(() -> !SOUND.contains(ending(file.name())));
        return video ? VIDEO : OTHER;
    }

    /** What FFmpeg calls the format that a file begins like; empty when it knows none. */
    private static String format(byte[] head) {
        NativeLibraries.loadVideo();
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        // FFmpeg reads on in zeros behind the end.
        try (BytePointer bytes = new BytePointer(Arrays.copyOf(head, head.length + avformat.AVPROBE_PADDING_SIZE));
                AVProbeData data = new AVProbeData();
                BytePointer name = new BytePointer("");
                IntPointer score = new IntPointer(1)) {
            data.filename(name).buf(bytes).buf_size(head.length);
            AVInputFormat found = avformat.av_probe_input_format3(data, 1, score);
            return found == null || found.isNull() || score.get() <= avformat.AVPROBE_SCORE_RETRY / 2
                    ? ""
                    : found.name().getString();
        }
    }

    /** What comes after the last dot, in small letters; the whole name when it has none. */
    static String ending(String name) {
        return name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    }
}
