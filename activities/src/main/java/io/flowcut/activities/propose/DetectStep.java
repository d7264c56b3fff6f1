package io.flowcut.activities.propose;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.segment.Tiles;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;

/** What a detector finds in the key frames of a chunk: all classes, down to a low score, so that other choices need no new detection. */
public final class DetectStep implements FrameStep<DetectStep.Input> {
    /** To be raised whenever the same frames and detector give other detections. */
    private static final int VERSION = 2;

    /** Time stamps are rounded, in some containers to milliseconds. */
    private static final double ROUNDING = 0.001;

    private final VideoInfo video;
    private final DetectorConfig config;
    private final IntToDoubleFunction seconds;
    private final FrameSource source;
    private final Detector detector;
    private final KeyFrameCodec codec = new KeyFrameCodec();

    /** @param image empty unless it is a key frame */
    public record Input(int frame, Optional<RgbImage> image) {}

    /**
     * @param seconds the time of each frame
     * @param source closed with this, as is the detector
     */
    public DetectStep(
            VideoInfo video,
            DetectorConfig config,
            IntToDoubleFunction seconds,
            FrameSource source,
            Detector detector) {
        this.video = video;
        this.config = config;
        this.seconds = seconds;
        this.source = source;
        this.detector = detector;
    }

    /** @param detector identity of the network */
    public static StepKey key(VideoInfo video, FrameRange chunk, DetectorConfig config, String detector) {
        return StepKey.of("detect", VERSION)
                .input(video.digest())
                .frames(chunk)
                .input(detector)
                .config(new DetectorConfig("", 0, config.rate(), config.tiles(), false));
    }

    /** The first frame of each period, and the last one of the video. They go by time, so that objects move about as far between any two. */
    private boolean isKeyFrame(int frame) {
        return config.rate() == 0 || frame == 0 || frame == video.frames() - 1 || period(frame) != period(frame - 1);
    }

    private long period(int frame) {
        return (long) Math.floor((seconds.applyAsDouble(frame) + ROUNDING) * config.rate());
    }

    @Override
    public Input read(int frame) {
        return new Input(frame, isKeyFrame(frame) ? Optional.of(source.read(frame)) : Optional.empty());
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream()
                .map(input -> codec.encode(input.image().map(image -> detect(input.frame(), image))))
                .toList();
    }

    private FrameObjects detect(int frame, RgbImage image) {
        List<FrameObject> found = new Tiles(image, config.tiles()).detect(detector::detect);
        return new FrameObjects(frame, image.width(), image.height(), found);
    }

    @Override
    public long bytes() {
        VideoInfo worked = WorkingFrames.of(video);
        // The image, a tile of it, and the input of the network.
        return 6L * worked.width() * worked.height() + (16 << 20);
    }

    @Override
    public int place() {
        return 2;
    }

    @Override
    public void close() {
        source.close();
        detector.close();
    }
}
