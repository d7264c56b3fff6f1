package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Frames of a large video, reduced. The decoder of an 8K video takes 600 MB, so that a process has one at a time, which reduces
 * some frames ahead. Scratch keeps them for all steps.
 */
final class ReducedFrames implements FrameSource {
    private static final Object DECODER = new Object();
    /** Frames that are decoded at a time: two chunks. */
    private static final int AHEAD = 32;

    private final VideoInfo video;
    private final Storage storage;
    private final int longest;
    private final ImageDecoder pictures = new ImageDecoder();
    private @Nullable FrameSource names;

    /** @param longest pixels of the longer side that frames are reduced to */
    ReducedFrames(VideoInfo video, Storage storage, int longest) {
        this.video = video;
        this.storage = storage;
        this.longest = longest;
    }

    @Override
    public RgbImage read(int index) {
        Optional<RgbImage> known = find(index);
        if (known.isPresent()) {
            return known.get();
        }
        synchronized (DECODER) {
            // Another step may have been here meanwhile.
            return find(index).orElseGet(() -> reduceFrom(index));
        }
    }

    private RgbImage reduceFrom(int wanted) {
        try (FrameSource frames = VideoIndex.open(video, storage, longest)) {
            RgbImage first = frames.read(wanted);
            keep(wanted, first);
            int end = Math.min(video.frames(), wanted + AHEAD);
            for (int frame = wanted + 1; frame < end; frame++) {
                keep(frame, frames.read(frame));
            }
            return first;
        }
    }

    private String key(int frame) {
        return new Sha256()
                .text("reduced")
                .text(video.digest())
                .text(frame + " to " + longest)
                .hex();
    }

    /** A file that a power cut damaged is made again. */
    private Optional<RgbImage> find(int frame) {
        try {
            return storage.scratch()
                    .read(key(frame))
                    .map(png ->
                            pictures.decode("frame " + frame + " in scratch", png, ImageReading.AS_STORED, longest));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return Optional.empty();
        }
    }

    private void keep(int frame, RgbImage image) {
        byte[] png = ImageEncoder.png(image);
        storage.scratch().write(key(frame), out -> out.write(png));
    }

    @Override
    public String name(int frame) {
        if (names == null) {
            names = VideoIndex.open(video, storage, longest);
        }
        return names.name(frame);
    }

    @Override
    public void close() {
        if (names != null) {
            names.close();
        }
    }
}
