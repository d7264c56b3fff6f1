package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Frames of a folder, each checked against the digest that the probe noted. */
public final class FolderFrames implements FrameSource {
    /** Hardly any image is larger, and an endless file must not fill the memory. */
    private static final int MAX_BYTES = 256 << 20;

    private final Storage storage;
    private final Location folder;
    private final VideoInfo info;
    private final List<VideoIndex.Frame> files;
    private final ImageReading reading;
    private final int longest;
    private final ImageDecoder decoder = new ImageDecoder();

    FolderFrames(Storage storage, Location folder, VideoInfo info, VideoIndex.Folder index, int longest) {
        this.storage = storage;
        this.folder = folder;
        this.info = info;
        this.files = index.files();
        this.reading = index.reading() == null ? ImageReading.AS_STORED : index.reading();
        this.longest = longest;
    }

    @Override
    public RgbImage read(int index) {
        VideoIndex.Frame frame = files.get(Objects.checkIndex(index, files.size()));
        Location file = folder.resolve(frame.name());
        RgbImage image = decoder.decode(file.toString(), content(file, frame.sha256()), reading, longest);
        FrameSize size = new FrameSize(info.width(), info.height()).within(longest);
        if (image.width() != size.width() || image.height() != size.height()) {
            throw FlowCutException.badInput(
                    file,
                    image.width() + "x" + image.height() + " pixels, but the video has " + size.width() + "x"
                            + size.height());
        }
        return image;
    }

    private byte[] content(Location file, String sha256) {
        if (file.path().isEmpty()) {
            Optional<byte[]> copy = storage.scratch()
                    .read(sha256)
                    .filter(content -> Sha256.of(content).equals(sha256));
            if (copy.isPresent()) {
                return copy.get();
            }
        }
        byte[] content = read(storage, file);
        if (!Sha256.of(content).equals(sha256)) {
            throw FlowCutException.badInput(file, "the frame changed since the video was probed");
        }
        return content;
    }

    /**
     * Reads a frame's file whole. Scratch keeps a copy of what lies elsewhere, for the steps that read it again.
     *
     * @throws FlowCutException of type BadInput when it is missing or no plain file
     */
    public static byte[] read(Storage storage, Location file) {
        InputStream in = storage.files()
                .open(file)
                .orElseThrow(() -> FlowCutException.badInput(
                        file, "the frame is missing, gone since the video was probed, or no plain file"));
        byte[] content = read(file, in);
        if (file.path().isEmpty()) {
            storage.scratch().write(Sha256.of(content), out -> out.write(content));
        }
        return content;
    }

    private static byte[] read(Location file, InputStream in) {
        try (in) {
            byte[] content = in.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw FlowCutException.badInput(file, "larger than " + (MAX_BYTES >> 20) + " MiB");
            }
            return content;
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": the frame cannot be read", e);
        }
    }

    @Override
    public String name(int index) {
        return Location.stem(files.get(Objects.checkIndex(index, files.size())).name());
    }
}
