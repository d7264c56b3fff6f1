package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.LevelRange;
import io.flowcut.activities.image.RgbImage;
import java.util.Objects;

/** An image file as a video of one frame. It is turned as its EXIF orientation says, as annotation tools show it. */
public final class StillImage implements FrameSource {
    private final Location file;
    private final byte[] content;
    private final ImageDecoder decoder = new ImageDecoder();
    private final LevelRange levels = new LevelRange();
    private final FrameSize size;

    /** @throws FlowCutException of type BadInput when the file is missing, damaged, too small or too large */
    public StillImage(Storage storage, Location file) {
        this.file = file;
        content = FolderFrames.read(storage, file);
        ImageDecoder.Seen seen = decoder.look(file.toString(), content, levels);
        size = seen.stored().turned(seen.orientation());
        size.check(file.toString());
    }

    /** SHA-256 of the file. */
    public String digest() {
        return Sha256.of(content);
    }

    public FrameSize size() {
        return size;
    }

    @Override
    public RgbImage read(int index) {
        return read(index, Integer.MAX_VALUE);
    }

    /** Reads the image with at most so many pixels along its longer side. */
    public RgbImage read(int index, int longest) {
        Objects.checkIndex(index, 1);
        return decoder.decode(file.toString(), content, levels.reading(/* upright= */ true), longest);
    }

    @Override
    public String name(int index) {
        return Location.stem(file.name());
    }
}
