package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.image.Tiff;

/** Frames of a TIFF stack. Each is fetched when it is read, also from S3. */
final class StackFrames implements FrameSource {
    private final Tiff tiff;
    private final VideoIndex.Stack index;
    private final int longest;
    private final ImageDecoder decoder;

    StackFrames(Tiff tiff, VideoIndex.Stack index, int longest, ImageDecoder decoder) {
        this.tiff = tiff;
        this.index = index;
        this.longest = longest;
        this.decoder = decoder;
    }

    static StackFrames open(Storage storage, Location file, VideoIndex.Stack index, int longest) {
        var entry = FileFrames.asProbed(storage, file, index.size(), index.modifiedMillis(), index.content());
        return new StackFrames(Tiff.of(storage.files(), entry), index, longest, new ImageDecoder());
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
