package io.flowcut.activities.propose.api;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.detector.FaultyResult;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.segment.Tiles;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/** What a detector finds in the key frames of a chunk, or of a part of a shot. */
public final class DetectStep implements FrameStep<DetectStep.Input> {
    /** To be raised whenever the same frames and detector give other records. */
    private static final int VERSION = 5;

    /** Time stamps are rounded, in some containers to milliseconds. */
    private static final double ROUNDING = 0.001;

    private final Frames frames;
    private final Detector detector;
    private final BatchSize batch;
    private final int tiles;
    private final long bytes;
    private final KeyFrameCodec codec = new KeyFrameCodec();
    private BiFunction<FrameObjects, RgbImage, FrameObjects> finish = (objects, image) -> objects;

    /** @param image empty unless it is a key frame */
    public record Input(int frame, Optional<RgbImage> image) {}

    /**
     * @param source closed with the step
     * @param first the frame of the video that the runner calls 0
     * @param isKey takes the runner's numbers
     * @param together how many are computed together for each image of the detector's batch
     */
    public record Frames(FrameSource source, int first, IntPredicate isKey, int together) {}

    /**
     * @param detector closed with this
     * @param tiles along each side of an image
     * @param bytes the memory that a frame takes
     */
    public DetectStep(Frames frames, Detector detector, int tiles, long bytes) {
        this.frames = frames;
        this.detector = detector;
        batch = detector.batch();
        this.tiles = tiles;
        this.bytes = bytes;
    }

    /** Key frames are the first frame of each period, and the last one of the video. They go by time, so that objects move about as far between any two. A frame that stands for a pause is one too. */
    public static DetectStep of(VideoInfo video, DetectorConfig config, Host host, Detector detector) {
        return of(video, config, host.store(), host.videos().apply(video), detector);
    }

    /** @param source the frames of the video; closed with the step */
    public static DetectStep of(
            VideoInfo video, DetectorConfig config, ArtifactStore store, FrameSource source, Detector detector) {
        IntToDoubleFunction seconds = VideoIndex.seconds(video, store);
        IntToLongFunction period =
                frame -> (long) Math.floor((seconds.applyAsDouble(frame) + ROUNDING) * config.rate());
        IntPredicate isKey = frame -> config.rate() == 0
                || frame == 0
                || frame == video.frames() - 1
                || period.applyAsLong(frame) != period.applyAsLong(frame - 1)
                || period.applyAsLong(frame + 1) > period.applyAsLong(frame) + 1;
        VideoInfo worked = WorkingFrames.of(video);
        // The image, and a tile or a copy of it.
        long bytes = 6L * worked.width() * worked.height() + detector.inputBytes();
        return new DetectStep(new Frames(source, 0, isKey, 1), detector, config.tiles(), bytes);
    }

    /** Has the objects of each key frame changed while its image is at hand. */
    public DetectStep finishing(BiFunction<FrameObjects, RgbImage, FrameObjects> change) {
        finish = change;
        return this;
    }

    /** @param detector identity of the network */
    public static StepKey key(VideoInfo video, FrameRange chunk, DetectorConfig config, String detector) {
        return StepKey.of("detect", VERSION)
                .input(video.digest())
                .frames(chunk)
                .input(detector)
                .config(new DetectorConfig("", 0, config.rate(), config.tiles(), false));
    }

    @Override
    public Input read(int index) {
        int frame = frames.first() + index;
        return new Input(
                frame, frames.isKey().test(index) ? Optional.of(frames.source().read(frame)) : Optional.empty());
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        List<Input> keys =
                inputs.stream().filter(input -> input.image().isPresent()).toList();
        List<RgbImage> images =
                keys.stream().map(input -> input.image().orElseThrow()).toList();
        Iterator<List<FrameObject>> found =
                Tiles.detect(images, tiles, views -> detect(views, keys)).iterator();
        List<byte[]> records = new ArrayList<>();
        for (Input input : inputs) {
            Optional<FrameObjects> objects = input.image()
                    .map(image -> finish.apply(
                            new FrameObjects(input.frame(), image.width(), image.height(), found.next()), image));
            records.add(codec.encodeBinary(objects));
        }
        return records;
    }

    /** @param views the same number for each of the key frames, in their order */
    private List<List<FrameObject>> detect(List<RgbImage> views, List<Input> keys) {
        IntFunction<String> frameOf = view ->
                frames.source().name(keys.get(view * keys.size() / views.size()).frame());
        return batch.run(IntStream.range(0, views.size()).boxed().toList(), slice -> {
            try {
                return detector.detectAll(slice.stream().map(views::get).toList());
            } catch (FlowCutException e) {
                e.rethrowUnless(ErrorType.BAD_MODEL);
                List<Integer> suspects = e instanceof FaultyResult fault ? List.of(slice.get(fault.image())) : slice;
                String first = frameOf.apply(suspects.get(0));
                String last = frameOf.apply(suspects.getLast());
                String where = first.equals(last) ? "frame " + first : "frames " + first + " to " + last;
                throw new FlowCutException(ErrorType.BAD_MODEL, where + ": " + e.getMessage(), e);
            }
        });
    }

    @Override
    public int batch() {
        return frames.together() * Math.min(batch.size(), detector.mostImages(bytes));
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public int place() {
        return 2;
    }

    @Override
    public void close() {
        frames.source().close();
        detector.close();
    }
}
