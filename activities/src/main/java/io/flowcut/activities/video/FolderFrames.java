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
import java.util.Optional;

/** Frames of a folder, each checked against the digest that the probe noted. */
public final class FolderFrames implements FrameSource {
    /** Hardly any image is larger, and an endless file must not fill the memory. */
    private static final int MAX_BYTES = 256 << 20;

    private final Storage storage;
    private final Location folder;
    private final FrameSize size;
    private final List<VideoIndex.Frame> files;
    private final ImageReading reading;
    private final int longest;
    private final ImageDecoder decoder = new ImageDecoder();

    FolderFrames(Storage storage, Location folder, VideoInfo info, VideoIndex.Folder index, int longest) {
        this.storage = storage;
        this.folder = folder;
        size = new FrameSize(info.width(), info.height()).within(longest);
        this.files = index.files();
        this.reading = index.reading() == null ? ImageReading.AS_STORED : index.reading();
        this.longest = longest;
    }

    @Override
    public RgbImage read(int index) {
        VideoIndex.Frame frame = files.get(index);
        Location file = folder.resolve(frame.name());
        RgbImage image = decoder.decode(file.toString(), content(file, frame.sha256()), reading, longest);
        if (!image.size().equals(size)) {
            throw FlowCutException.badInput(file, image.size() + " pixels, but the video has " + size);
        }
        return image;
    }

    private byte[] content(Location file, String sha256) {
        Optional<byte[]> copy = file.path().isEmpty() ? storage.scratch().read(sha256) : Optional.empty();
        if (copy.isPresent() && Sha256.of(copy.get()).equals(sha256)) {
            return copy.get();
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
        String missing = "the frame is missing, gone since the video was probed, or no plain file";
        try (InputStream in = storage.files().open(file).orElseThrow(() -> FlowCutException.badInput(file, missing))) {
            byte[] content = in.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw FlowCutException.badInput(file, "larger than " + (MAX_BYTES >> 20) + " MiB");
            }
            if (file.path().isEmpty()) {
                storage.scratch().write(Sha256.of(content), out -> out.write(content));
            }
            return content;
        } catch (IOException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": the frame cannot be read", e);
        }
    }

    @Override
    public String name(int index) {
        return Location.stem(files.get(index).name());
    }
}
