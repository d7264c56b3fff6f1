package io.flowcut.activities.video.input;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.Tiff;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.activities.video.decode.VideoContainer;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.bytedeco.ffmpeg.avformat.AVInputFormat;
import org.bytedeco.ffmpeg.avformat.AVProbeData;
import org.bytedeco.ffmpeg.global.avformat;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.IntPointer;

/** Tells images and videos by what their files begin with, whatever their names are. FFmpeg knows the formats. */
final class FileContent {
    /** Some packets of a camera's stream, or the headers of a raw one. */
    private static final int HEAD = 1 << 16;

    private static final Set<String> PICTURES = Set.of("jpeg_pipe", "png_pipe", "bmp_pipe", "webp_pipe");
    /** Sound comes in the containers of videos. What lies elsewhere is not fetched to look for a video in it. */
    private static final Set<String> SOUND =
            Set.of("m4a", "m4b", "m4r", "mka", "oga", "ogg", "opus", "spx", "wma", "aac", "mp3", "3ga");

    private FileContent() {}

    /** PICTURE, VIDEO or OTHER. */
    static InputKind kind(FileSystem files, Location file) {
        byte[] head = head(files, file);
        if (Tiff.begins(head)) {
            try (Tiff tiff = Tiff.of(
                    files, files.stat(file).orElseThrow(() -> FlowCutException.badInput(file, "no such file")))) {
                return TiffStack.isStack(tiff) ? InputKind.VIDEO : InputKind.PICTURE;
            }
        }
        String format = format(head);
        if (PICTURES.contains(format)) {
            return InputKind.PICTURE;
        }
        if (!VideoContainer.isKnown(format)) {
            return InputKind.OTHER;
        }
        boolean video = file.path()
                .map(VideoContainer::holdsVideo)
                .orElseGet(() -> !SOUND.contains(InputKind.ending(file.name())));
        return video ? InputKind.VIDEO : InputKind.OTHER;
    }

    private static byte[] head(FileSystem files, Location file) {
        Optional<InputStream> opened = files.open(file);
        if (opened.isEmpty()) {
            return new byte[0];
        }
        try (InputStream in = opened.get()) {
            return in.readNBytes(HEAD);
        } catch (IOException e) {
            throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
        }
    }

    /** What FFmpeg calls the format that a file begins like; empty when it knows none. */
    private static String format(byte[] head) {
        if (head.length == 0) {
            return "";
        }
        NativeLibraries.loadVideo();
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
}
