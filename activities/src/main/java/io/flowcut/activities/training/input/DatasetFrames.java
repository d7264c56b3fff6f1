package io.flowcut.activities.training.input;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Striped;
import io.flowcut.activities.base.step.DataWait;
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
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;

/**
 * Frames of a dataset's videos, reduced to a size and kept in memory up to a limit. They are kept in the scratch folder as well, because
 * seeking in a video takes longer than a step of training, and so are their patch descriptors. Thread-safe.
 */
public final class DatasetFrames implements AutoCloseable {
    private static final int VERSION = 1;
    private static final int CORES = Runtime.getRuntime().availableProcessors();

    private final Optional<ObjectnessNetwork> objectness;
    private final Scratch scratch;
    private final VideoReaders videos;
    private final int width;
    private final int height;

    /** By the name of a video: one thread computes its descriptors, with all cores. */
    private final Striped<Lock> describing = Striped.lock(64);

    final Cache<Key, RgbImage> frames;

    record Key(String video, int frame) {}

    /**
     * @param objectness gives patch descriptors; empty for a model that needs none
     * @param width with the height, the size in pixels that frames are reduced to; smaller ones stay
     * @param limit bytes of frames that are kept
     */
    public DatasetFrames(Storage storage, Optional<ObjectnessNetwork> objectness, int width, int height, long limit) {
        this.objectness = objectness;
        scratch = storage.scratch();
        videos = new VideoReaders(storage);
        this.width = width;
        this.height = height;
        frames = Caffeine.newBuilder()
                .maximumWeight(limit)
                .<Key, RgbImage>weigher((key, image) -> image.pixels().length)
                .executor(Runnable::run)
                .build();
    }

    /**
     * A frame, whose pixels are not to be changed.
     *
     * @throws FlowCutException of type BadInput when the video is another than was labelled, or cannot be decoded
     */
    RgbImage read(DatasetVideo video, int frame) {
        Key key = new Key(video.name(), frame);
        RgbImage image = frames.getIfPresent(key);
        if (image == null) {
            // Not within the cache, which would make the threads of other frames wait.
            image = fromScratch(video, frame, Math.min(width, video.width()), Math.min(height, video.height()));
            frames.put(key, image);
        }
        return image;
    }

    /** Decodes a frame for a later {@link #read}, unless the scratch folder has it already. Returns whether it had to. */
    boolean prepare(DatasetVideo video, int frame) {
        boolean missing = !scratch.has(
                scratchKey(video, frame, Math.min(width, video.width()), Math.min(height, video.height())));
        if (missing) {
            read(video, frame);
        }
        return missing;
    }

    /** A frame at its own size, which is not kept in memory. Every interval of a training asks for the same ones. */
    RgbImage whole(DatasetVideo video, int frame) {
        return DataWait.during(() -> fromScratch(video, frame, video.width(), video.height()));
    }

    private static String scratchKey(DatasetVideo video, int frame, int columns, int rows) {
        return StepKey.of("reduced frame", VERSION)
                .input(video.digest())
                .input("frame " + frame + " at " + columns + "x" + rows)
                .hex();
    }

    private RgbImage fromScratch(DatasetVideo video, int frame, int columns, int rows) {
        String key = scratchKey(video, frame, columns, rows);
        Optional<byte[]> known = scratch.read(key);
        if (known.isPresent()) {
            return new RgbImage(columns, rows, known.get());
        }
        RgbImage image = Resampler.resize(videos.read(video, frame), columns, rows);
        scratch.write(key, out -> out.write(image.pixels()));
        return image;
    }

    /** The descriptors of any frame, which are those of its key frame, moved along the flow. */
    private PatchDescriptors descriptors(DatasetVideo video, int frame, RgbImage image) {
        int first = PropagatedFeatures.frame(frame);
        PatchDescriptors ofFirst;
        Lock lock = describing.get(video.name());
        lock.lock();
        try {
            ofFirst = ofKeyFrame(video, first);
        } finally {
            lock.unlock();
        }
        if (frame == first) {
            return ofFirst;
        }
        try (PropagatedFeatures propagation = new PropagatedFeatures()) {
            return propagation.moved(ofFirst, read(video, first), image);
        }
    }

    /** When they are not known yet, those of the next key frames are computed with them, one frame a core. */
    private PatchDescriptors ofKeyFrame(DatasetVideo video, int first) {
        StepKey key = StepKey.of("look", VERSION)
                .input(video.digest())
                .input(objectness.orElseThrow().checkpoint());
        Optional<byte[]> known = scratch.read(key.input("frame " + first).hex());
        if (known.isPresent()) {
            ByteBuffer in = ByteBuffer.wrap(known.get());
            return new PatchDescriptors(
                    in.getInt(), in.getInt(), Arrays.copyOfRange(in.array(), in.position(), in.limit()));
        }
        List<RgbImage> images = new ArrayList<>();
        for (int t = first; t < video.frames() && images.size() < CORES; t += PropagatedFeatures.EVERY) {
            images.add(videos.read(video, t));
        }
        List<PatchDescriptors> all = images.parallelStream()
                .map(objectness.orElseThrow()::descriptors)
                .toList();
        for (int i = 0; i < all.size(); i++) {
            PatchDescriptors one = all.get(i);
            byte[] bytes = Bytes.concat(Ints.toByteArray(one.rows()), Ints.toByteArray(one.columns()), one.values());
            int frame = first + i * PropagatedFeatures.EVERY;
            scratch.write(key.input("frame " + frame).hex(), out -> out.write(bytes));
        }
        return all.get(0);
    }

    /** The frames of an example, with their descriptors if the model needs them. */
    ClipCanvas.Images images(Example example) {
        DatasetVideo video = example.video();
        List<RgbImage> images = new ArrayList<>();
        List<PatchDescriptors> descriptors = new ArrayList<>();
        for (int frame : example.frames()) {
            RgbImage image = read(video, frame);
            images.add(image);
            if (objectness.isPresent()) {
                descriptors.add(descriptors(video, frame, image));
            }
        }
        return new ClipCanvas.Images(images, descriptors, video.ignored());
    }

    /** The frames of an example at exactly the size that frames are reduced to. */
    public ClipFrames clip(Example example) {
        ClipCanvas.Images images = images(example);
        ByteArrayOutputStream rgb = new ByteArrayOutputStream();
        for (RgbImage image : images.frames()) {
            rgb.writeBytes(Resampler.resize(image, width, height).pixels());
        }
        ByteArrayOutputStream descriptors = new ByteArrayOutputStream();
        images.descriptors().forEach(one -> descriptors.writeBytes(PropagatedFeatures.scaled(one, width, height)));
        return new ClipFrames(rgb.toByteArray(), descriptors.toByteArray());
    }

    @Override
    public void close() {
        videos.close();
        frames.invalidateAll();
    }
}
