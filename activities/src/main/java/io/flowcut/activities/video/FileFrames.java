package io.flowcut.activities.video;

import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.activities.storage.Storage;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Frames of a video file. Reading forward decodes on; reading back, or past the next key frame, seeks to the key frame
 * before and decodes from there. Which frame came out is told by its time stamp; where a seek lands wrong, or time stamps
 * do not rise, decoding starts again at the beginning.
 */
final class FileFrames implements FrameSource {
    private static final int THREADS = 1;
    private static final int NONE = -1;
    private static final int UNKNOWN = -2;

    private final Storage storage;
    private final Location file;
    private final VideoInfo info;
    private final VideoIndex.File index;
    private final int longest;
    /** SHA-256 of the file. */
    private final String content;
    /** The file as it was opened; empty for one that lies elsewhere, whose copy does not change. */
    private final Optional<FileSystem.Entry> opened;

    private VideoDecoder decoder;
    /** The frame that the decoder holds; NONE before the first, UNKNOWN when it has to be placed anew. */
    private int current = NONE;

    FileFrames(Storage storage, Location file, VideoInfo info, VideoIndex.File index, int longest) {
        this.storage = storage;
        this.file = file;
        this.info = info;
        this.index = index;
        this.longest = longest;
        content = index.content() == null ? info.digest() : index.content();
        opened = file.path().map(this::asProbed);
        decoder = open();
    }

    private FileSystem.Entry asProbed(Path path) {
        FileSystem.Entry entry = storage.files()
                .stat(file)
                .orElseThrow(() -> FlowCutException.badInput(file.toString(), "the video is gone since it was probed"));
        try {
            // A copy of the file may have another time; then the content decides.
            if (entry.size() == index.size()
                    && (entry.modified().toEpochMilli() == index.modifiedMillis()
                            || Sha256.of(path).equals(content))) {
                return entry;
            }
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": the video file cannot be read", e);
        }
        throw changed();
    }

    private FlowCutException changed() {
        return FlowCutException.badInput(file.toString(), "the video is gone or changed since it was probed");
    }

    /** Scratch may drop a copy between two openings; then it comes again. */
    private VideoDecoder open() {
        Path path = file.path()
                .or(() -> storage.scratch().local(storage.files(), file, content))
                .orElseThrow(this::changed);
        VideoDecoder opened = new VideoDecoder(path, file.toString(), THREADS);
        return index.content() == null ? opened.unmirrored() : opened;
    }

    @Override
    public RgbImage read(int wanted) {
        Objects.checkIndex(wanted, index.frames());
        if (opened.isPresent() && !storage.files().stat(file).equals(opened)) {
            throw changed();
        }
        if (wanted != current && !decodeTo(wanted)) {
            throw FlowCutException.badInput(
                    file.toString(), "frame " + wanted + " cannot be decoded as it was when the video was probed");
        }
        // A stream may change its size on the way.
        return decoder.image(new FrameSize(info.width(), info.height()).within(longest), index.toneMapped());
    }

    private boolean decodeTo(int wanted) {
        int key = lastKeyAtOrBefore(wanted);
        boolean ahead = current != UNKNOWN && wanted > current;
        boolean seekable = index.seekable() || decoder.isRaw();
        if (ahead && (!seekable || key <= current + 1) && forward(wanted)) {
            return true;
        }
        if (seekable && key > 0) {
            // Some containers seek by decoding time and land one key frame late: try the one before as well.
            if (seek(key, wanted) || seek(lastKeyAtOrBefore(key - 1), wanted)) {
                return true;
            }
        }
        restart();
        return forward(wanted);
    }

    private int lastKeyAtOrBefore(int frame) {
        int at = Arrays.binarySearch(index.keyFrames(), frame);
        int slot = at >= 0 ? at : -at - 2;
        return slot < 0 ? NONE : index.keyFrames()[slot];
    }

    private boolean seek(int key, int wanted) {
        current = UNKNOWN;
        if (key < 0 || !decoder.seek(index.timestamps()[key]) || !decoder.next()) {
            return false;
        }
        int landed = find(decoder.timestamp());
        if (landed < 0 || landed > wanted) {
            return false;
        }
        current = landed;
        return forward(wanted);
    }

    private int find(long timestamp) {
        long[] timestamps = index.timestamps();
        if (index.seekable()) {
            return Arrays.binarySearch(timestamps, timestamp);
        }
        int frame = timestamps.length - 1;
        while (frame >= 0 && timestamps[frame] != timestamp) {
            frame--;
        }
        return frame;
    }

    private void restart() {
        decoder.close();
        decoder = open();
        current = NONE;
    }

    /** Decodes on to a frame; false when the frames that come out are not those of the index. */
    private boolean forward(int wanted) {
        while (current < wanted) {
            if (!decoder.next() || decoder.timestamp() != index.timestamps()[current + 1]) {
                current = UNKNOWN;
                return false;
            }
            current++;
        }
        return true;
    }

    @Override
    public String name(int frame) {
        return String.format(Locale.ROOT, "%05d", Objects.checkIndex(frame, index.frames()));
    }

    @Override
    public void close() {
        decoder.close();
    }
}
