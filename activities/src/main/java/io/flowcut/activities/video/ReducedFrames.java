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

/**
 * Frames of a large video, reduced. The decoder of an 8K video takes 600 MB, so that a process has one at a time, which reduces
 * some frames ahead. Scratch keeps them for all steps.
 */
final class ReducedFrames extends CachedFrames {
    private static final Object DECODER = new Object();
    /** Frames that are decoded at a time: two chunks. */
    private static final int AHEAD = 32;

    private final VideoInfo video;
    private final Storage storage;
    private final int longest;
    private final ImageDecoder images = new ImageDecoder();

    /** @param longest pixels of the longer side that frames are reduced to */
    ReducedFrames(VideoInfo video, Storage storage, int longest) {
        super(() -> VideoIndex.open(video, storage, longest));
        this.video = video;
        this.storage = storage;
        this.longest = longest;
    }

    @Override
    public RgbImage read(int index) {
        return find(index).orElseGet(() -> {
            synchronized (DECODER) {
                // Another step may have been here meanwhile.
                return find(index).orElseGet(() -> reduceFrom(index));
            }
        });
    }

    private RgbImage reduceFrom(int wanted) {
        try (FrameSource frames = VideoIndex.open(video, storage, longest)) {
            RgbImage first = frames.read(wanted);
            for (int frame = wanted; frame < Math.min(video.frames(), wanted + AHEAD); frame++) {
                byte[] png = ImageEncoder.png(frame == wanted ? first : frames.read(frame));
                storage.scratch().write(key(frame), out -> out.write(png));
            }
            return first;
        }
    }

    private String key(int frame) {
        Sha256 key = new Sha256().text("reduced").text(video.digest());
        return key.text(frame + " to " + longest).hex();
    }

    /** A file that a power cut damaged is made again. */
    private Optional<RgbImage> find(int frame) {
        try {
            Optional<byte[]> kept = storage.scratch().read(key(frame));
            return kept.map(
                    png -> images.decode("frame " + frame + " in scratch", png, ImageReading.AS_STORED, longest));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return Optional.empty();
        }
    }
}
