package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.image.Tiff;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Frames of a TIFF stack. Each is fetched when it is read, also from S3. One file of a set is open at a time. */
final class StackFrames implements FrameSource {
    private final Storage storage;
    private final Location file;
    private final VideoIndex.Stack index;
    private final int longest;
    private final ImageDecoder decoder = new ImageDecoder();
    private final VideoIndex.Part own;

    /** The files of the frames that lie in others. */
    private final Map<Integer, VideoIndex.Part> others = new HashMap<>();

    /** The files that were found unchanged, by their names. Of a copy, that takes all its bytes. */
    private final Map<String, FileSystem.Entry> checked = new HashMap<>();

    private VideoIndex.Part current;
    private Tiff tiff;

    StackFrames(Storage storage, Location file, VideoIndex.Stack index, int longest) {
        this.storage = storage;
        this.file = file;
        this.index = index;
        this.longest = longest;
        index.parts().forEach(part -> part.frames().forEach(frame -> others.put(frame, part)));
        own = new VideoIndex.Part("", index.size(), index.modifiedMillis(), index.content(), List.of());
        current = own;
        tiff = open(own);
    }

    private Tiff open(VideoIndex.Part part) {
        Location place = part.name().isEmpty() ? file : file.parent().resolve(part.name());
        FileSystem.Entry entry = checked.computeIfAbsent(
                part.name(),
                name -> FileFrames.asProbed(storage, place, part.size(), part.modifiedMillis(), part.content()));
        return Tiff.of(storage.files(), entry);
    }

    @Override
    public RgbImage read(int frame) {
        VideoIndex.Part part = others.getOrDefault(frame, own);
        if (!part.name().equals(current.name())) {
            tiff.close();
            tiff = open(part);
            current = part;
        }
        return decoder.decode(
                tiff.read(index.pages()[frame], /* shown= */ true), index.bands(), index.reading(), longest);
    }

    @Override
    public void close() {
        tiff.close();
    }
}
