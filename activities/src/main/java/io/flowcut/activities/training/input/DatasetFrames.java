package io.flowcut.activities.training.input;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.mask2former.PropagatedFeatures;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide.LabelledSegment;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.Optional;

/**
 * Frames of a dataset's videos, reduced to a size and kept in memory up to a limit. They are kept in the scratch folder as well, because
 * seeking in a video takes longer than a step of training. Not thread-safe.
 */
public final class DatasetFrames implements AutoCloseable {
    private static final int VERSION = 1;
    private static final int OPEN_VIDEOS = 8;

    private final Optional<DescriptorStore> seen;
    private final PropagatedFeatures propagation = new PropagatedFeatures();
    private final LabelledVideos videos;
    private final Scratch scratch;
    private final int width;
    private final int height;
    private final Cache<String, FrameSource> open = Caffeine.newBuilder()
            .maximumSize(OPEN_VIDEOS)
            .executor(Runnable::run)
            .<String, FrameSource>evictionListener(
                    (name, source, cause) -> Objects.requireNonNull(source).close())
            .build();
    private final Cache<Key, byte[]> frames;

    private record Key(String video, int frame) {}

    /**
     * @param objectness gives patch descriptors; empty for a model that needs none
     * @param width width that frames are reduced to, in pixels; smaller ones stay
     * @param height height that frames are reduced to, in pixels; smaller ones stay
     * @param limit bytes of frames that are kept
     */
    public DatasetFrames(Storage storage, Optional<ObjectnessNetwork> objectness, int width, int height, long limit) {
        seen = objectness.map(network -> new DescriptorStore(network, storage.scratch()));
        videos = new LabelledVideos(storage);
        scratch = storage.scratch();
        this.width = width;
        this.height = height;
        frames = Caffeine.newBuilder()
                .maximumWeight(limit)
                .<Key, byte[]>weigher((key, pixels) -> pixels.length)
                .executor(Runnable::run)
                .build();
    }

    /** Width of what is read from a video, in pixels. */
    int width(DatasetVideo video) {
        return Math.min(width, video.width());
    }

    /** Height of what is read from a video, in pixels. */
    int height(DatasetVideo video) {
        return Math.min(height, video.height());
    }

    /**
     * A frame.
     *
     * @return (h, w, 3) unsigned bytes; not to be changed
     * @throws FlowCutException of type BadInput when the video is another than was labelled, or cannot be decoded
     */
    byte[] read(DatasetVideo video, int frame) {
        return frames.get(new Key(video.name(), frame), key -> fromScratch(video, frame));
    }

    private byte[] fromScratch(DatasetVideo video, int frame) {
        String key = StepKey.of("reduced frame", VERSION)
                .input(video.digest())
                .input("frame " + frame + " at " + width(video) + "x" + height(video))
                .hex();
        return scratch.read(key).orElseGet(() -> {
            byte[] pixels = resized(decode(video, frame), width(video), height(video));
            scratch.write(key, out -> out.write(pixels));
            return pixels;
        });
    }

    /** What a frame shows. */
    PatchDescriptors descriptors(DatasetVideo video, int frame) {
        int first = PropagatedFeatures.frame(frame);
        PatchDescriptors descriptors = seen.orElseThrow().read(video, first, index -> decode(video, index));
        return frame == first
                ? descriptors
                : propagation.moved(descriptors, picture(video, first), picture(video, frame));
    }

    private RgbImage picture(DatasetVideo video, int frame) {
        return new RgbImage(width(video), height(video), read(video, frame));
    }

    /**
     * All frames of a segment at exactly the size that frames are reduced to.
     */
    public ClipFrames read(LabelledSegment segment) {
        DatasetVideo video = segment.video();
        ByteArrayOutputStream rgb = new ByteArrayOutputStream();
        ByteArrayOutputStream descriptors = new ByteArrayOutputStream();
        for (int frame : segment.segment().frames()) {
            rgb.writeBytes(resized(picture(video, frame), width, height));
            if (seen.isPresent()) {
                descriptors.writeBytes(PropagatedFeatures.scaled(descriptors(video, frame), width, height));
            }
        }
        return new ClipFrames(rgb.toByteArray(), descriptors.toByteArray());
    }

    private static byte[] resized(RgbImage image, int width, int height) {
        return width == image.width() && height == image.height()
                ? image.pixels()
                : new Resampler(image.width(), image.height(), width, height, 3).process(image.pixels());
    }

    /** A frame at its own size, which is not kept. */
    RgbImage decode(DatasetVideo video, int frame) {
        FrameSource source = Objects.requireNonNullElseGet(open.getIfPresent(video.name()), () -> videos.frames(video));
        try {
            return source.read(frame);
        } finally {
            // Only after its use: the cache may evict and close a new entry at once.
            open.put(video.name(), source);
        }
    }

    /** Bytes of the frames that are kept now. */
    long held() {
        return frames.asMap().values().stream()
                .mapToLong(pixels -> pixels.length)
                .sum();
    }

    @Override
    public void close() {
        propagation.close();
        open.asMap().values().forEach(FrameSource::close);
        open.invalidateAll();
        frames.invalidateAll();
    }
}
