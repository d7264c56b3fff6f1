package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.image.TiffStack;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Frames of a folder, or an image in its place, each checked against the digest that the probe noted. */
public record FolderFrames(
        Storage storage, Location folder, VideoIndex.Folder index, FrameSize size, int longest, ImageDecoder decoder)
        implements FrameSource {
    /** Hardly any image is larger, and an endless file must not fill the memory. */
    private static final int MAX_BYTES = 256 << 20;

    @Override
    public RgbImage read(int number) {
        VideoIndex.Frame frame = index.files().get(number);
        boolean singleImage = index.frames() == 1
                && folder.name().equals(frame.name())
                && storage.files().isFile(folder);
        Location file = singleImage ? folder : folder.resolve(frame.name());
        ImageReading reading = Objects.requireNonNullElse(index.reading(), ImageReading.AS_STORED);
        byte[] content = beginningWith(index.page(), file, content(file, frame.sha256()));
        RgbImage image = decoder.decode(file.toString(), content, reading, longest);
        if (!image.size().equals(size)) {
            throw FlowCutException.badInput(file, image.size() + " pixels, but the video has " + size);
        }
        return image;
    }

    @Override
    public Supplier<RgbImage> readDeferred(int number) {
        return () -> read(number);
    }

    /** A frame's file as it is decoded: the decoder reads the first page. */
    public static byte[] beginningWith(int page, Location file, byte[] content) {
        return page == 0 ? content : TiffStack.beginningWith(file.toString(), content, page);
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
    public String name(int number) {
        return Location.stem(index.files().get(number).name());
    }
}
