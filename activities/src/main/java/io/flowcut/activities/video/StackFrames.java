package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.image.Tiff;

/** Frames of a TIFF stack. Each is fetched when it is read, also from S3. */
final class StackFrames implements FrameSource {
    private final VideoIndex.Stack index;
    private final int longest;
    private final Tiff tiff;
    private final ImageDecoder decoder = new ImageDecoder();

    StackFrames(Storage storage, Location file, VideoIndex.Stack index, int longest) {
        this.index = index;
        this.longest = longest;
        tiff = Tiff.of(
                storage.files(),
                FileFrames.asProbed(storage, file, index.size(), index.modifiedMillis(), index.content()));
    }

    @Override
    public RgbImage read(int frame) {
        return decoder.decode(
                tiff.read(index.pages()[frame], /* shown= */ true), index.bands(), index.reading(), longest);
    }

    @Override
    public void close() {
        tiff.close();
    }
}
