package io.flowcut.activities.training.input;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.mask2former.PropagatedFeatures;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Frames of a dataset's videos, reduced to a size and kept in memory up to a limit. They are kept in the scratch folder as well, because
 * seeking in a video takes longer than a step of training, and so are their patch descriptors. Not thread-safe.
 */
public final class DatasetFrames implements AutoCloseable {
    private static final int VERSION = 1;
    private static final int OPEN_VIDEOS = 8;
    private static final int CORES = Runtime.getRuntime().availableProcessors();

    private final Optional<ObjectnessNetwork> objectness;
    private final Scratch scratch;
    private final PropagatedFeatures propagation = new PropagatedFeatures();
    private final LabelledVideos videos;
    private final int width;
    private final int height;
    private final Cache<String, FrameSource> open = Caffeine.newBuilder()
            .maximumSize(OPEN_VIDEOS)
            .executor(Runnable::run)
            .<String, FrameSource>evictionListener(
                    (name, source, cause) -> Objects.requireNonNull(source).close())
            .build();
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
        videos = new LabelledVideos(storage);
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
        return frames.get(
                new Key(video.name(), frame),
                key -> fromScratch(video, frame, Math.min(width, video.width()), Math.min(height, video.height())));
    }

    /** A frame at its own size, which is not kept in memory. Every leg of a training asks for the same ones. */
    RgbImage whole(DatasetVideo video, int frame) {
        return fromScratch(video, frame, video.width(), video.height());
    }

    private RgbImage fromScratch(DatasetVideo video, int frame, int columns, int rows) {
        String key = StepKey.of("reduced frame", VERSION)
                .input(video.digest())
                .input("frame " + frame + " at " + columns + "x" + rows)
                .hex();
        Optional<byte[]> known = scratch.read(key);
        if (known.isPresent()) {
            return new RgbImage(columns, rows, known.get());
        }
        RgbImage image = Resampler.resize(decode(video, frame), columns, rows);
        scratch.write(key, out -> out.write(image.pixels()));
        return image;
    }

    /** The descriptors of a key frame. When they are not known yet, those that follow are computed with them, one frame a core. */
    private PatchDescriptors descriptors(DatasetVideo video, int first) {
        StepKey key = StepKey.of("look", VERSION)
                .input(video.digest())
                .input(ShippedModel.OBJECTNESS.use().sha256());
        Optional<byte[]> known = scratch.read(key.input("frame " + first).hex());
        if (known.isPresent()) {
            ByteBuffer in = ByteBuffer.wrap(known.get());
            return new PatchDescriptors(
                    in.getInt(), in.getInt(), Arrays.copyOfRange(in.array(), in.position(), in.limit()));
        }
        List<RgbImage> images = new ArrayList<>();
        for (int t = first; t < video.frames() && images.size() < CORES; t += PropagatedFeatures.EVERY) {
            images.add(decode(video, t));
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
    ClipCanvas.Pictures pictures(Example example) {
        DatasetVideo video = example.video();
        List<RgbImage> images = new ArrayList<>();
        List<PatchDescriptors> descriptors = new ArrayList<>();
        for (int frame : example.frames()) {
            RgbImage image = read(video, frame);
            images.add(image);
            if (objectness.isPresent()) {
                int first = PropagatedFeatures.frame(frame);
                PatchDescriptors ofFirst = descriptors(video, first);
                descriptors.add(frame == first ? ofFirst : propagation.moved(ofFirst, read(video, first), image));
            }
        }
        return new ClipCanvas.Pictures(images, descriptors, video.ignored());
    }

    /** The same at exactly the size that frames are reduced to. */
    public ClipFrames clip(Example example) {
        ClipCanvas.Pictures pictures = pictures(example);
        ByteArrayOutputStream rgb = new ByteArrayOutputStream();
        for (RgbImage image : pictures.frames()) {
            rgb.writeBytes(Resampler.resize(image, width, height).pixels());
        }
        ByteArrayOutputStream descriptors = new ByteArrayOutputStream();
        pictures.descriptors().forEach(one -> descriptors.writeBytes(PropagatedFeatures.scaled(one, width, height)));
        return new ClipFrames(rgb.toByteArray(), descriptors.toByteArray());
    }

    private RgbImage decode(DatasetVideo video, int frame) {
        FrameSource source = Objects.requireNonNullElseGet(open.getIfPresent(video.name()), () -> videos.frames(video));
        try {
            return source.read(frame);
        } finally {
            // Only after its use: the cache may evict and close a new entry at once.
            open.put(video.name(), source);
        }
    }

    @Override
    public void close() {
        propagation.close();
        open.asMap().values().forEach(FrameSource::close);
        open.invalidateAll();
        frames.invalidateAll();
    }
}
